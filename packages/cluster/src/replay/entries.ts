import { type Journal, type JournalRead, type JournalStep, maskText } from '@restate-preflight/core/host'
import { serviceMessages } from '@restate-preflight/wire'
import { entryTypes, type Frame, stepKinds } from './frames.ts'

/** A row of `sys_journal`. `raw` is the body of the frame, in hex. */
export interface EntryRow {
  readonly id: string
  readonly index: number
  readonly entry_type: string
  readonly raw?: string
}

/** The frames of a journal with what can be shown of them, or why they cannot be sent as Restate would. */
export type JournalEntries =
  | ({ readonly kind: 'read'; readonly frames: readonly Frame[] } & Pick<
      Journal,
      'steps' | 'hasFailure' | 'hasFiredTimer'
    >)
  | Exclude<JournalRead, { readonly kind: 'read' }>

export const noJournalsReason = 'Restate shows journals only since 1.7'

/** Converts the rows of one call to the frames that Restate would send to a deployment. */
export const parseJournalRows = (rows: readonly EntryRow[]): JournalEntries => {
  const sorted = rows.toSorted((a, b) => a.index - b.index)
  if (sorted.length === 0 || sorted.some(({ entry_type }) => entry_type === 'Command: Output'))
    return { kind: 'ended' }
  const frames: Frame[] = []
  for (const { index, entry_type: name, raw } of sorted) {
    const type = entryTypes.get(name)
    if (type === undefined) return unreadable(`the journal has an entry of the unknown type "${name}"`)
    if (raw === undefined) return unreadable(noJournalsReason)
    if (index !== frames.length) return unreadable('the journal was not read completely')
    frames.push({ type, body: Buffer.from(raw, 'hex') })
  }
  try {
    return {
      kind: 'read',
      frames,
      steps: frames.flatMap(decodeStep),
      hasFailure: hasFailureAfterLastStep(frames),
      hasFiredTimer: hasTimerAfterLastStep(frames),
    }
  } catch {
    return unreadable('the journal has an entry that is not valid protobuf')
  }
}

const unreadable = (reason: string): JournalEntries => ({ kind: 'unreadable', reason })

/** Empty for a frame that is not a step, such as a notification. */
const decodeStep = ({ type, body }: Frame): readonly JournalStep[] => {
  const kind = stepKinds.get(type)
  if (kind === undefined) return []
  if (kind !== 'call' && kind !== 'send')
    return [{ kind, name: maskText(serviceMessages.namedCommand.decode(body).name) || null }]
  const { serviceName, handlerName } = serviceMessages.callCommand.decode(body)
  return [{ kind, name: `${serviceName}/${handlerName}` }]
}

const findLastStepIndex = (frames: readonly Frame[]): number =>
  frames.findLastIndex(({ type }) => stepKinds.has(type))

const hasTimerAfterLastStep = (frames: readonly Frame[]): boolean =>
  frames.findLastIndex(({ type }) => type === entryTypes.get('Notification: Sleep')) >
  findLastStepIndex(frames)

const cancelSignal = 1

/** The errors that arrive after a cancellation was handled are those of the calls that were canceled with it. */
const hasFailureAfterLastStep = (frames: readonly Frame[]): boolean => {
  const notifications = frames.map(({ type, body }) =>
    stepKinds.has(type) ? undefined : serviceMessages.notification.decode(body),
  )
  const lastCancellation = notifications.findLastIndex((one) => one?.signalId === cancelSignal)
  const lastError = notifications.findLastIndex((one) => one?.failure !== undefined)
  const lastFailure = lastCancellation >= 0 ? lastCancellation : lastError
  return lastFailure > findLastStepIndex(frames)
}
