/** What is wrong with a frame, and where. */
export interface FrameDamage {
  readonly offset: number
  readonly reason: string
}

/**
 * Null if the bytes are exactly one complete Zstandard frame (RFC 8878, section 3.1.1), according to its headers. `node:zlib` does not
 * check this: it returns the complete blocks of a frame that is cut off, and ignores the bytes after a frame.
 */
export const findFrameDamage = (frame: Uint8Array): FrameDamage | null => {
  const cutOff = { offset: frame.length, reason: 'the Zstandard frame is cut off' }
  if (frame.length <= magicBytes) return cutOff
  const view = new DataView(frame.buffer, frame.byteOffset, frame.byteLength)
  if (view.getUint32(0, true) !== magicNumber) return { offset: 0, reason: 'not a Zstandard frame' }

  const descriptor = view.getUint8(magicBytes)
  let at = magicBytes + measureHeader(descriptor)
  let isLastBlock = false
  while (!isLastBlock) {
    if (at + blockHeaderBytes > frame.length) return cutOff
    const header = view.getUint16(at, true) | (view.getUint8(at + 2) << 16)
    const type = (header >> 1) & 3
    if (type === blockTypes.reserved) return { offset: at, reason: 'invalid type of a Zstandard block' }
    isLastBlock = (header & 1) === 1
    at += blockHeaderBytes + (type === blockTypes.repeatedByte ? 1 : header >> 3)
  }
  if ((descriptor & flags.checksum) !== 0) at += checksumBytes
  if (at > frame.length) return cutOff
  return at < frame.length ? { offset: at, reason: 'data follows the Zstandard frame' } : null
}

const magicNumber = 0xfd2f_b528
const magicBytes = 4
const blockHeaderBytes = 3
const checksumBytes = 4
const blockTypes = { repeatedByte: 1, reserved: 3 } as const
const flags = { checksum: 0x04, singleSegment: 0x20 } as const

/** The first byte of the header gives the lengths of its other fields. */
const measureHeader = (descriptor: number): number => {
  const isSingleSegment = (descriptor & flags.singleSegment) !== 0
  const windowBytes = isSingleSegment ? 0 : 1
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3] ?? 0
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] ?? 0
  return 1 + windowBytes + dictionaryBytes + sizeBytes
}
