import { Malformed, TooLarge } from './flex-bytes.ts'

/** Whether a decoded value may take this many bytes. */
export type FitsInMemory = (bytes: number) => boolean

/** Maximum number of values in a tree. A table with 65,535 partitions has 0.7 million. */
const maxValues = 10_000_000

/**
 * Maximum size of all texts and blobs in a tree. Together with the limit for values, it keeps the canonical JSON, including escapes,
 * below the maximum string length.
 */
const maxTextBytes = 48 << 20

/** Limits the time and the memory for decoding one flexbuffer. Shared values and texts could otherwise expand without limit. */
export class FlexBudget {
  /** Each unshared value takes at least one byte, so what Restate writes cannot reach this limit. */
  private valuesLeft: number
  private textLeft: number
  private readonly fits: FitsInMemory
  /** `memory` is an estimate for the tree, and for the typed value and the canonical text that are made from it. */
  private held = { values: 0, text: 0, memory: 0 }

  constructor(inputBytes: number, fits: FitsInMemory = () => true) {
    this.fits = fits
    this.valuesLeft = inputBytes
    this.textLeft = 65_536 + inputBytes * 64
  }

  spendValues(at: number, count: number): void {
    this.valuesLeft -= count
    if (this.valuesLeft < 0) throw new Malformed(at, 'more values than bytes')
    this.held.values += count
    if (this.held.values > maxValues) throw new TooLarge(at, 'more than 10 million values')
  }

  spendText(at: number, length: number): void {
    this.textLeft -= length
    this.held.text += length
    if (this.textLeft < 0 || this.held.text > maxTextBytes)
      throw new TooLarge(at, 'too much text, or text shared too often')
    this.spendMemory(at, length * 4)
  }

  spendMemory(at: number, bytes: number): void {
    this.held.memory += bytes
    if (!this.fits(this.held.memory)) throw new TooLarge(at, 'too large for the memory of this process')
  }

  /** Reads a part that is not kept, so its memory is free again afterwards. */
  lend(read: () => void): void {
    const before = { ...this.held }
    read()
    this.held = before
  }
}
