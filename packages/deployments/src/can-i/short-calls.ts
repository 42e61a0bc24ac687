import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { handlerKey } from '@restate-preflight/core/host'
import { type CallGroup, durationSteps, type OpenCalls } from '@restate-preflight/core/model'

/** A handler is short if most of its successes, and at least `minSuccesses`, took less time. It is one of `durationSteps`. */
export const shortSeconds = 10
const minSuccesses = 3

/** An older call is not short, whatever its handler usually does. */
const maxAgeSeconds = 30

/** Whether `--accept short-calls` covers all of these calls. The age of the `failing` calls does not count. */
export const areShort = (calls: OpenCalls, snapshot: Snapshot, failing: readonly CallGroup[]): boolean => {
  const { handlers = [], groups = [] } = valueOf(snapshot, facts.outcomes) ?? {}
  const key = handlerKey(calls)
  const ended = handlers.filter((one) => handlerKey(one) === key)
  const step = durationSteps.indexOf(shortSeconds)
  const slow = ended.reduce((sum, { slowSuccesses }) => sum + (slowSuccesses[step] ?? 0), 0)
  const quick = ended.reduce((sum, { retained }) => sum + retained.succeeded, 0) - slow
  // `oldestSeconds` includes the delay of a scheduled call. Groups count from when it came due.
  const ages = groups
    .filter((one) => handlerKey(one) === key && one.deployment === calls.deployment)
    .filter((one) => !failing.some(({ example, state }) => example === one.example && state === one.state))
    .flatMap(({ state, started }) => (state === 'succeeded' || state === 'failed' ? [] : started[0]))
  const ageSeconds = Math.min(calls.oldestSeconds, ages.length === 0 ? Infinity : Math.max(...ages))
  return calls.status !== 'paused' && ageSeconds < maxAgeSeconds && quick >= minSuccesses && quick > slow
}
