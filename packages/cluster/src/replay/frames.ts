import type { StepKind } from '@restate-preflight/core/host'

/** A message of the service protocol. */
export interface Frame {
  readonly type: number
  readonly body: Uint8Array
}

/** The types of frames that are not journal entries. */
export const controlTypes = { start: 0, suspension: 1, error: 2, end: 3, runResult: 5, awaiting: 6 } as const

const commands: readonly (readonly [name: string, offset: number, kind: StepKind])[] = [
  ['Input', 0x00, 'input'],
  ['Output', 0x01, 'output'],
  ['GetLazyState', 0x02, 'get-state'],
  ['SetState', 0x03, 'set-state'],
  ['ClearState', 0x04, 'clear-state'],
  ['ClearAllState', 0x05, 'clear-all-state'],
  ['GetLazyStateKeys', 0x06, 'get-state-keys'],
  ['GetEagerState', 0x07, 'get-state'],
  ['GetEagerStateKeys', 0x08, 'get-state-keys'],
  ['GetPromise', 0x09, 'get-promise'],
  ['PeekPromise', 0x0a, 'peek-promise'],
  ['CompletePromise', 0x0b, 'complete-promise'],
  ['Sleep', 0x0c, 'sleep'],
  ['Call', 0x0d, 'call'],
  ['OneWayCall', 0x0e, 'send'],
  ['SendSignal', 0x10, 'signal'],
  ['Run', 0x11, 'run'],
  ['AttachInvocation', 0x12, 'attach'],
  ['GetInvocationOutput', 0x13, 'get-output'],
  ['CompleteAwakeable', 0x14, 'complete-awakeable'],
]

/** The type of a frame for each `entry_type` in `sys_journal`. A completion has the offset of its command. */
export const entryTypes: ReadonlyMap<string, number> = new Map([
  ...commands.map(([name, offset]) => [`Command: ${name}`, 0x0400 + offset] as const),
  ...commands.map(([name, offset]) => [`Notification: ${name}`, 0x8000 + offset] as const),
  ['Notification: CallInvocationId', 0x800e],
  ['Notification: Signal', 0xfbff],
])

/** The kind of step for each type of frame that is a command. */
export const stepKinds: ReadonlyMap<number, StepKind> = new Map(
  commands.map(([, offset, kind]) => [0x0400 + offset, kind]),
)

/** Type (16 bits), flags (16 bits) and length (32 bits). */
const headerBytes = 8

export const encodeFrames = (frames: readonly Frame[]): Buffer => {
  const bytes = Buffer.alloc(frames.reduce((sum, { body }) => sum + headerBytes + body.length, 0))
  let at = 0
  for (const { type, body } of frames) {
    bytes.writeUInt16BE(type, at)
    bytes.writeUInt32BE(body.length, at + 4)
    bytes.set(body, at + headerBytes)
    at += headerBytes + body.length
  }
  return bytes
}

/** The complete frames at the start of the bytes. */
export function* framesIn(bytes: Buffer): Generator<Frame> {
  for (let at = 0; at + headerBytes <= bytes.length;) {
    const end = at + headerBytes + bytes.readUInt32BE(at + 4)
    if (end > bytes.length) return
    yield { type: bytes.readUInt16BE(at), body: bytes.subarray(at + headerBytes, end) }
    at = end
  }
}
