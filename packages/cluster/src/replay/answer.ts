import { type ErrorWords, maskText, type ReplayAnswer } from '@restate-preflight/core/host'
import { serviceMessages } from '@restate-preflight/wire'
import { controlTypes, type Frame, framesIn, stepKinds } from './frames.ts'

/** What the body of a response says. The texts of an SDK quote payloads, so only numbers, names and known words are taken from them. */
export const replayAnswerIn = (body: Buffer, words: ErrorWords): ReplayAnswer => {
  for (const { type, body: message } of framesIn(body)) {
    if (type === controlTypes.awaiting) continue
    // Older SDKs suspend where later ones report a mismatch.
    if (type === controlTypes.suspension) return { kind: 'waits' }
    if (type === controlTypes.error) return errorIn(message, words)
    if (type === controlTypes.runResult || stepKinds.has(type)) return { kind: 'left-replay' }
    return unusable(`the response has a message of type ${type}`)
  }
  return unusable('the response ends without a result')
}

const unusable = (reason: string): ReplayAnswer => ({ kind: 'unusable', reason })

const journalMismatch = 570
const protocolViolation = 571
const timedOut = 408

const errorIn = (bytes: Frame['body'], words: ErrorWords): ReplayAnswer => {
  const error = decodeError(bytes)
  if (error === undefined) return unusable('the response is not valid protobuf')
  const { code, message, stacktrace, relatedCommandIndex: index, relatedCommandType: type = 0 } = error
  if (code === protocolViolation) {
    const read = words.stateRead?.exec(message)
    return read
      ? { kind: 'reads-state', isAtEnd: read[1] !== undefined }
      : unusable('the SDK reports a violation of the protocol')
  }
  if (code !== journalMismatch) {
    const errorName = words.className?.exec(stacktrace)?.[1] ?? null
    return { kind: 'throws', errorName, asksForRetry: errorName === words.retryClass }
  }
  if (words.waits.test(message)) return { kind: 'waits' }
  const kind = stepKinds.get(type)
  if (index === undefined || kind === undefined)
    return unusable('the SDK does not name the step that differs')
  const status = kind === 'output' ? words.failure.exec(message)?.[1] : undefined
  return {
    kind: 'differs',
    index,
    now: { kind, name: maskText(error.relatedCommandName ?? '') || null },
    fields: knownFields.filter((field) => message.includes(`\n   ${field}: `)),
    isFailure: status !== undefined,
    ...(Number(status) === timedOut && { isTimeout: true }),
  }
}

/** The fields of an error message; undefined if it is not valid protobuf. */
export const decodeError = (
  bytes: Frame['body'],
): ReturnType<typeof serviceMessages.error.decode> | undefined => {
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
