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
export const longestPauseMs = 1_100
/** Each refusal slows the pace by one step. */
const pausesMs = [150, 550, longestPauseMs]
/** A balancer with a dead backend also lets single probes through, but not several in a row. */
const answersInRow = 4
const maxMs = 15_000

/** nginx refuses with 503 by default, and most other proxies with 429. */
export const mayBeLimit = (response: IngressResponse): boolean =>
  response.kind === 'response' && [429, 503].includes(response.status)

/** Repeats failed probes one at a time. Returns the results that replace theirs, by partition ID. */
export const repeatSlowly = async (
  failed: readonly Probe[],
  probeAfter: (pauseMs: number, id: number) => Promise<Probe>,
): Promise<ReadonlyMap<number, Probe>> => {
  const endMs = performance.now() + maxMs
  const answered: Probe[] = []
  let [refusals, inRow] = [0, 0]
  while (inRow < answersInRow || (answered.length < failed.length && performance.now() < endMs)) {
    const [pauseMs, next] = [pausesMs[refusals], failed[answered.length % failed.length]]
    if (pauseMs === undefined || next === undefined) return new Map()
    const probe = await probeAfter(pauseMs, next.id)
    if (probe.result === 'answered') {
      answered.push(probe)
      inRow += 1
    } else if (mayBeLimit(probe.response)) {
      refusals += 1
      inRow = 0
    } else if (probe.result === 'unanswered') {
      // One timeout shows the outage, and each further one would delay the report.
      return replacing(
        failed.filter(({ response }) => mayBeLimit(response)),
        [...answered, probe],
      )
    } else return new Map()
  }
  return replacing(failed, answered)
}

/** A probe that the limit has stopped shows nothing, unless it was repeated. */
const replacing = (limited: readonly Probe[], repeated: readonly Probe[]): ReadonlyMap<number, Probe> => {
  const unclear = limited.map((probe): Probe => ({ ...probe, result: 'unclear' }))
  return new Map([...unclear, ...repeated].map((probe) => [probe.id, probe]))
}
