import { type Behavior, calls } from '@restate-preflight/engine/test/traffic'
import type { Scene } from '../releases.ts'

/** A name, the calls, the outage or doubt that `check` has, and the rule of `verify`. By default, the release is 60 s old. */
export type Case = readonly [string, Scene['calls'], string, string, Partial<Scene>?]

export const error = { error: '[500] no price' }
export const invalid = { error: '[400] invalid' }
export const timeout = { error: '[408] timeout', takes: 20 }
export const hang = { takes: Infinity }
export const retry: Behavior = { takes: Infinity, open: 'retrying' }
export const poll: Behavior = { takes: 20, open: 'retrying' }
export const wait: Behavior = { takes: Infinity, open: 'waiting' }
export const queue =
  (step: number) =>
  (index: number): Behavior => ({ takes: 0.5 + index * step, open: 'behind-call' })
export const varied =
  (word: string) =>
  (index: number): Behavior =>
    index % 5 === 0 ? { error: `[500] ${word} ${index}` } : {}
/** Calls from two hours after the release on, and a read two minutes later. */
export const later: typeof calls = (count, [from, to], how) => calls(count, [7_200 + from, 7_200 + to], how)
export const hoursOld = { ageSeconds: 7_320 }
export const limited = (limit: object) => ({ limits: [{ service: 'Cart', handler: null, ...limit }] })
