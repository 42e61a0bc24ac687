import { counted } from '@restate-preflight/core'
import type { Retries, ServiceContract } from '@restate-preflight/core/host'
import { handlerPairs, type Pair } from './changes.ts'
import type { Objection } from './ruling.ts'

/** The handlers whose failing calls the new retry policy would kill sooner. If a change of the service causes it, that is named once. */
export const killedCalls = (service: Pair<ServiceContract>): readonly Objection[] => {
  const { name, before: old, after: next } = service
  if (old === undefined || next === undefined) return []
  const objections = handlerPairs(service).flatMap(({ name: target, before, after }) => {
    if (before === undefined || after === undefined) return []
    const [from, to] = [applied(before.retries, old.retries), applied(after.retries, next.retries)]
    if (!killsSooner(from, to)) return []
    const isOwn = [before, after].some(
      ({ retries }) => (retries.maxAttempts ?? retries.onMaxAttempts) !== undefined,
    )
    return objectionTo(isOwn ? target : name, from, to)
  })
  return [...new Map(objections.map((one) => [one.consequence, one])).values()]
}

const applied = (ofHandler: Retries, ofService: Retries): Retries => ({
  maxAttempts: ofHandler.maxAttempts ?? ofService.maxAttempts,
  onMaxAttempts: ofHandler.onMaxAttempts ?? ofService.onMaxAttempts,
})

/** What a manifest leaves to the server is assumed to be the built-in policy, which pauses after a limited number of attempts. */
const kills = ({ maxAttempts, onMaxAttempts }: Retries): boolean =>
  onMaxAttempts === 'kill' && maxAttempts !== Infinity

const killsSooner = (from: Retries, to: Retries): boolean =>
  kills(to) && (!kills(from) || (to.maxAttempts ?? Infinity) < (from.maxAttempts ?? 0))

const objectionTo = (subject: string, from: Retries, to: Retries): Objection => ({
  reason: `failing calls of ${subject} would be ${fateOf(to)}`,
  details: [`Today, they are ${fateOf(from)}. A killed call cannot be resumed, and runs no compensation.`],
  consequence: `kill:${subject}`,
  steps: [`Keep the retry policy of ${subject}, or set onMaxAttempts to "pause" in its code.`],
})

const fateOf = ({ maxAttempts, onMaxAttempts }: Retries): string => {
  if (maxAttempts === Infinity) return 'retried without a limit'
  const attempts = maxAttempts === undefined ? 'their last attempt' : counted(maxAttempts, 'attempt')
  return `${onMaxAttempts === 'kill' ? 'killed' : 'paused'} after ${attempts}`
}
