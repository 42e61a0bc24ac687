import type { SelfReport } from '../self-report.ts'
import type { Alert } from './alert.ts'
import { alertBodyOf } from './message.ts'
import type { Outbox } from './outbox.ts'
import type { Receiver } from './receivers.ts'
import { type SendFailure, send, sendTimeoutMs, timeAt } from './send.ts'

interface DeliveryInput {
  readonly receiver: Receiver
  readonly outbox: Outbox
  readonly self: Pick<SelfReport, 'count'>
  readonly log: (line: string) => void
  readonly now: () => number
}

/** A turn starts no further message after this time. */
const turnMs = 10_000
export const deliveryTimeoutMs = turnMs + 4 * sendTimeoutMs

const firstPauseMs = 5_000
const maxPauseMs = 5 * 60_000

/** Sends the alerts that wait for a receiver, in their order. After a failure, all of them wait until it is time to try again. */
export const deliver = async (input: DeliveryInput): Promise<void> => {
  const { receiver, outbox, log, now } = input
  const startedAt = performance.now()
  while (performance.now() - startedAt < turnMs) {
    const waiting = await outbox.waiting(receiver.id)
    const [first] = waiting
    if (first === undefined || now() < (first.failure?.retryAt ?? 0)) return
    const refusal = await sendTo(
      receiver,
      waiting.map(({ alert }) => alert),
      input,
    )
    if (refusal === null) {
      if (first.failure !== null) log(`alerts are sent to ${receiver.host} again`)
      await outbox.settle(receiver.id, waiting, null)
      continue
    }
    if (first.failure?.error !== refusal.reason)
      log(`an alert could not be sent to ${receiver.host}: ${refusal.reason}`)
    const pauseMs = Math.max(Math.min(firstPauseMs * 2 ** first.attempts, maxPauseMs), refusal.retryAfterMs)
    return outbox.settle(receiver.id, waiting, { error: refusal.reason, retryAt: now() + pauseMs })
  }
}

/** Sends one message, and counts it. */
export const sendTo = async (
  { target, headers, format, host }: Receiver,
  alerts: readonly Alert[],
  { self, now }: Pick<DeliveryInput, 'self' | 'now'>,
): Promise<SendFailure | null> => {
  // Alertmanager decides by its own clock whether an alert has ended.
  const time =
    (format === 'alertmanager' ? await timeAt({ url: new URL('status', target), headers }) : null) ?? now()
  const refusal =
    typeof time === 'number'
      ? await send({ url: target, headers, body: alertBodyOf(alerts, format, time) })
      : time
  self.count(refusal === null ? 'alert_messages' : 'alert_failures', host)
  return refusal
}
