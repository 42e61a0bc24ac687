import type { SelfReport } from '../self-report.ts'
import type { Alert } from './alert.ts'
import { alertBodyOf, countFittingAlerts } from './message.ts'
import type { Outbox, Waiting } from './outbox.ts'
import type { Receiver } from './receivers.ts'
import { type SendFailure, send, sendTimeoutMs, statusReason, timeAt } from './send.ts'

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

/** A receiver that answers like this works, but refuses this message, usually for its length. */
const refusalsOfMessage: readonly (string | undefined)[] = [400, 413].map(statusReason)

/** Sends the alerts that wait for a receiver, in their order. After a failure, all of them wait until it is time to try again. */
export const deliver = async (input: DeliveryInput): Promise<void> => {
  const { receiver, outbox, log, now } = input
  const endsAt = performance.now() + turnMs
  while (performance.now() < endsAt) {
    const waiting = await outbox.waiting(receiver.id)
    const [first] = waiting
    if (first === undefined || !isDue(waiting, now())) return
    const result = await sendFirst(waiting, endsAt, input)
    if ('settled' in result) {
      if (first.failure !== null) log(`alerts are sent to ${receiver.host} again`)
      await outbox.settle(receiver.id, result.settled, null)
      continue
    }
    if (first.failure?.error !== result.reason)
      log(`an alert could not be sent to ${receiver.host}: ${result.reason}`)
    const pauseMs = Math.max(Math.min(firstPauseMs * 2 ** first.attempts, maxPauseMs), result.retryAfterMs)
    return outbox.settle(receiver.id, waiting, { error: result.reason, retryAt: now() + pauseMs })
  }
}

/** A new alert does not wait for the next attempt of a message that was refused. */
const isDue = (waiting: readonly Waiting[], now: number): boolean => {
  const failure = waiting[0]?.failure
  if (failure == null || now >= failure.retryAt) return true
  return refusalsOfMessage.includes(failure.error) && waiting.some(({ attempts }) => attempts === 0)
}

/**
 * Sends as many alerts as fit into one message. If that is refused, sends the first one that the receiver accepts alone, if necessary in a short form.
 * Those before it are given up. If the receiver accepts none, it may be misconfigured, so all are kept.
 */
const sendFirst = async (
  waiting: readonly Waiting[],
  endsAt: number,
  input: DeliveryInput,
): Promise<{ readonly settled: readonly Waiting[] } | SendFailure> => {
  const { receiver, log } = input
  const alerts = waiting.map(({ alert }) => alert)
  const count = countFittingAlerts(alerts, receiver.format)
  const refusal = await sendTo(receiver, alerts.slice(0, count), input)
  if (refusal === null) return { settled: waiting.slice(0, count) }
  if (!refusalsOfMessage.includes(refusal.reason)) return refusal
  for (const [index, alert] of alerts.entries()) {
    for (const form of alerts.length === 1 ? [shortened(alert)] : [alert, shortened(alert)]) {
      if (performance.now() >= endsAt) return refusal
      const failure = await sendTo(receiver, [form], input)
      if (failure === null) {
        for (const { id } of alerts.slice(0, index))
          log(`${receiver.host} refuses the alert ${id}, so it is skipped`)
        return { settled: waiting.slice(0, index + 1) }
      }
      if (!refusalsOfMessage.includes(failure.reason)) return failure
    }
  }
  return refusal
}

/** Its title and its link remain. */
const shortened = (alert: Alert): Alert => ({
  ...alert,
  effect: 'The full message was refused. Follow the link for the details.',
  findings: [],
  waivers: [],
  fix: null,
})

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
