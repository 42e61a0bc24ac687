import { fitsInMemory, tooLargeForMemory } from '../memory.ts'

/** A complete body, or why it was not read to its end. */
export type Body = { readonly bytes: Buffer; readonly refusal?: undefined } | { readonly refusal: string }

/** The size of all bodies that this process is receiving. They are outside of the heap, but count for the limit of a container. */
let receivedBytes = 0

/** A small response is not refused because of the large ones of another cluster. */
const smallBytes = 2 ** 20

/** Reads a response into memory. A refusal closes the stream. */
export const readBody = async (stream: AsyncIterable<Uint8Array>, maxBytes: number): Promise<Body> => {
  const chunks: Uint8Array[] = []
  let size = 0
  try {
    for await (const chunk of stream) {
      size += chunk.length
      receivedBytes += chunk.length
      if (size > maxBytes) return { refusal: `the response is larger than ${sizeText(maxBytes)}` }
      // The chunks are copied to a buffer, and then to a text.
      if (size > smallBytes && !fitsInMemory(receivedBytes + 2 * size))
        return { refusal: `the response is ${tooLargeForMemory}` }
      chunks.push(chunk)
    }
    return { bytes: Buffer.concat(chunks) }
  } finally {
    receivedBytes -= size
  }
}

const sizeText = (bytes: number): string =>
  bytes > smallBytes && bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20} MiB` : `${bytes} bytes`
