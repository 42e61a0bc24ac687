import type { ReplayAnswer } from '@restate-preflight/core/host'
import { serviceMessages } from '@restate-preflight/wire'
import { controlTypes, type Frame, framesIn, stepKinds } from './frames.ts'
import { stopMessage } from './request.ts'

/** What the body of a response says. The texts of an SDK quote payloads, so only numbers, names and known words are taken from them. */
export const replayAnswerIn = (body: Buffer): ReplayAnswer => {
  for (const { type, body: message } of framesIn(body)) {
    if (type === controlTypes.awaiting) continue
    // SDKs up to 1.9 suspend where later ones report a mismatch.
    if (type === controlTypes.suspension) return { kind: 'waits' }
    if (type === controlTypes.error) return errorIn(message)
    if (type === controlTypes.runResult || stepKinds.has(type)) return { kind: 'left-replay' }
    return unusable(`the response has a message of type ${type}`)
  }
  return unusable('the response ends without a result')
}

const unusable = (reason: string): ReplayAnswer => ({ kind: 'unusable', reason })

const journalMismatch = 570
const protocolViolation = 571

const errorIn = (bytes: Frame['body']): ReplayAnswer => {
  const error = decoded(bytes)
  if (error === undefined) return unusable('the response is not valid protobuf')
  const { code, message, stacktrace, relatedCommandIndex: index, relatedCommandType: type = 0 } = error
  if (code === protocolViolation) return unusable('the SDK reports a violation of the protocol')
  if (code !== journalMismatch) {
    const errorName = /^(?:[A-Z]\w{0,60})?Error\b/.exec(stacktrace)?.[0] ?? null
    return { kind: 'throws', errorName, asksForRetry: errorName === 'RetryableError' }
  }
  // Payloads only come after the second line.
  if (/^.*\n.*await.* could not be replayed/.test(message)) return { kind: 'waits' }
  const kind = stepKinds.get(type)
  if (index === undefined || kind === undefined)
    return unusable('the SDK does not name the step that differs')
  return {
    kind: 'differs',
    index,
    now: { kind, name: error.relatedCommandName || null },
    fields: knownFields.filter((field) => message.includes(`\n   ${field}: `)),
    isFailure: kind === 'output' && message.includes(`${stopMessage}' != error`),
  }
}

const decoded = (bytes: Frame['body']) => {
  try {
    return serviceMessages.error.decode(bytes)
  } catch {
    return undefined
  }
}

const knownFields = [
  'service_name',
  'handler_name',
  'key',
  'parameter',
  'value',
  'result',
  'completion',
  'headers',
  'idempotency_key',
  'scope',
  'limit_key',
  'target',
  'target_invocation_id',
  'signal_id',
  'awakeable_id',
]
