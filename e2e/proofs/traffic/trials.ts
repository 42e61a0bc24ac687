import type { Snapshot } from '@restate-preflight/core'
import { handlerDoubts, handlerOutages } from '@restate-preflight/core/host'
import { verify, type VerifyReport } from '@restate-preflight/deployments'
import { at, type Behavior, readAt, type Workload } from '@restate-preflight/testkit/traffic'
import { type Random, shuffled } from '../truth/random.ts'

type Calls = Workload['calls']

export interface Alarm {
  readonly at: number
  readonly problem: string
}

/** The beginnings of outages and of medium findings if the calls are read at this interval. While no call begins or ends, only every fifth read is made. */
export const alarmsIn = (
  calls: Calls,
  everySeconds: number,
): Record<'outages' | 'doubts', readonly Alarm[]> => {
  const [from, to] = [calls[0]?.at ?? 0, calls.at(-1)?.at ?? 0]
  const readAfter = (time: number): number => Math.ceil((time - from) / everySeconds)
  const busy = new Set(calls.flatMap((call) => [readAfter(call.at), readAfter(call.at + call.takes)]))
  const reads = Array.from({ length: Math.floor((to - from) / everySeconds) }, (_, index) => index + 1)
    .filter((read) => busy.has(read) || read % 5 === 0)
    .map((read) => {
      const now = from + read * everySeconds
      const snapshot = readAt(calls, now)
      const [doubt] = handlerDoubts(snapshot)
      return { outage: outageAt(calls, now, snapshot), doubt: doubt && { at: now, problem: doubt.because } }
    })
  const beginnings = (kind: 'outage' | 'doubt'): readonly Alarm[] =>
    reads.flatMap((read, index) => (reads[index - 1]?.[kind] === undefined ? (read[kind] ?? []) : []))
  return { outages: beginnings('outage'), doubts: beginnings('doubt') }
}

/** Like `check`, this reads a young outage again after 10 s. */
export const outageAt = (
  calls: Calls,
  now: number,
  snapshot: Snapshot = readAt(calls, now),
): Alarm | undefined => {
  const [first] = handlerOutages(snapshot)
  const outage = first?.hasLasted === false ? handlerOutages(readAt(calls, now + 10))[0] : first
  if (outage?.hasLasted !== true) return undefined
  const { share, seconds, seen } = outage
  return { at: now, problem: `${share?.failed} of ${share?.calls} calls in ${seconds} s: ${seen}` }
}

/** Whether an outage is reported within 30 minutes. */
export const isFound = (calls: Calls, from: number): boolean =>
  [1, 2, 3, 5, 7, 10, 13, 16, 20, 25, 30].some(
    (minutes) => outageAt(calls, from + 60 * minutes) !== undefined,
  )

/** `verify --for 10m` for a release at this time. Its pauses grow, to save time. */
export const verifyAt = (calls: Calls, release: number): Promise<VerifyReport> => {
  const shifted = calls.map((call) => ({ ...call, at: call.at - release }))
  let now = 1
  return verify({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    source: { live: true, collect: async () => readAt(shifted, now) },
    deployment: null,
    forMs: 600_000,
    minCalls: 20,
    signal: new AbortController().signal,
    clock: {
      random: () => 0,
      now: () => Date.parse(at(now)),
      sleep: async () => void (now = Math.min(now + Math.max(1, now / 6), 601)),
    },
  })
}

/** The calls with a fault in a share of them from this time on. */
export const withFault = (
  calls: Calls,
  from: number,
  share: number,
  fault: Behavior,
  random: Random,
): Calls => calls.map((call) => (call.at >= from && random() < share ? { ...call, ...fault } : call))

/** In random order, the minutes with 50 calls in the day before, and `min` calls in the `seconds` after. */
export const busyMoments = (
  calls: Calls,
  seconds: number,
  min: number,
  random: Random,
): readonly number[] => {
  const [from, to] = [(calls[0]?.at ?? 0) + 600, (calls.at(-1)?.at ?? 0) - seconds]
  const moments: number[] = []
  for (let time = from, next = 0; time < to; time += 60) {
    while ((calls[next]?.at ?? Infinity) < time) next++
    const hasPast = (calls[next - 50]?.at ?? -Infinity) >= time - 86_400
    if (hasPast && (calls[next + min - 1]?.at ?? Infinity) < time + seconds) moments.push(time)
  }
  return shuffled(random, moments)
}
