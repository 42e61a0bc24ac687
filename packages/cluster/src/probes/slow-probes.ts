/**
 * A proxy with a rate limit refuses or delays a burst of probes, and lets slow ones through. An outage does not depend on the pace.
 * @packageDocumentation
 */

import type { IngressResponse } from './ingress-client.ts'

/** What a probe shows about its partition. */
export type Result = 'answered' | 'unanswered' | 'unclear'

export interface Probe {
  readonly id: number
  readonly response: IngressResponse
  readonly result: Result
}

/** A limit of one request a second has room again after this time. */
export const rateLimitPauseMs = 1_100
/** Each refusal slows the pace by one step. */
const pausesMs = [150, 550, rateLimitPauseMs]
/** A balancer with a dead backend also lets single probes through, but not several in a row. */
const answersInRow = 4
/** One more rules out a proxy that refuses every fifth request. */
const answersToConfirm = 5
/** A proxy that refuses a fifth of all requests at random answers this many in a row in 1 % of the cases. */
const answersAfterScatter = 20
const maxMs = 15_000

/** nginx refuses with 503 by default, and most other proxies with 429. */
export const mayBeLimit = (response: IngressResponse): boolean =>
  response.kind === 'response' && [429, 503].includes(response.status)

/** Only 429 proves a limit. */
export const isLimit = (response: IngressResponse): boolean =>
  response.kind === 'response' && response.status === 429

/** The results of a burst after the repetitions. */
export interface Repeated {
  readonly probes: readonly Probe[]
  /** Set if answers and refusals with this status alternate at the slowest pace too. */
  readonly refusedWith?: number
}

/** Repeats the probes of a burst that a proxy may have stopped, one at a time. After `confirmMs`, `answersInRow` are enough. */
export const repeatSlowly = async (
  burst: readonly Probe[],
  probeAfter: (pauseMs: number, id: number) => Promise<Probe>,
  confirmMs = Infinity,
): Promise<Repeated> => {
  const hasAnswer = burst.some(isAnswered)
  const failed = burst.filter(
    ({ response }) => mayBeLimit(response) || (hasAnswer && response.kind === 'silent'),
  )
  // Behind a proven limit, one answer shows that the ingress works. Waiting for more would use up the deadline of the run.
  const isLimited = failed.every(({ response }) => isLimit(response))
  if (isLimited && hasAnswer) return { probes: burst }

  const wantedInRow = isScattered(burst) ? answersAfterScatter : answersToConfirm
  const startMs = performance.now()
  const answered: Probe[] = []
  let [refusals, inRow] = [0, 0]
  const isDone = (): boolean => {
    const spentMs = performance.now() - startMs
    if (inRow < (spentMs < confirmMs ? wantedInRow : answersInRow)) return false
    return answered.length >= failed.length || spentMs >= maxMs
  }
  while (!isDone()) {
    const [pauseMs, next] = [pausesMs[refusals], failed[answered.length % failed.length]]
    if (pauseMs === undefined || next === undefined) return { probes: burst }
    const probe = await probeAfter(pauseMs, next.id)
    const { response } = probe
    if (isAnswered(probe)) {
      answered.push(probe)
      if (isLimited) break
      inRow += 1
    } else if (response.kind === 'response' && mayBeLimit(response)) {
      refusals += 1
      inRow = 0
      if (refusals === pausesMs.length && answered.length > 0)
        return { probes: burst, refusedWith: response.status }
    } else if (probe.result === 'unanswered') {
      // One timeout shows the outage, and each further one would delay the report.
      const refused = failed.filter((one) => mayBeLimit(one.response))
      return replacing(burst, refused, [...answered, probe])
    } else return { probes: burst }
  }
  return replacing(burst, failed, answered)
}

const isAnswered = ({ result }: Probe): boolean => result === 'answered'

/** A rate limit refuses the end of a burst, apart from a few probes that overtake others. A fault goes on answering most of them. */
const isScattered = (burst: readonly Probe[]): boolean => {
  const first = burst.findIndex(({ response }) => mayBeLimit(response))
  const later = first < 0 ? [] : burst.slice(first)
  return later.filter(isAnswered).length >= Math.max(answersToConfirm, later.length / 2)
}

/** A probe that the limit has stopped shows nothing, unless it was repeated. */
const replacing = (
  burst: readonly Probe[],
  limited: readonly Probe[],
  repeated: readonly Probe[],
): Repeated => {
  const unclear = limited.map((probe): Probe => ({ ...probe, result: 'unclear' }))
  const latest = new Map([...unclear, ...repeated].map((probe) => [probe.id, probe]))
  return { probes: burst.map((first) => latest.get(first.id) ?? first) }
}
