import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'

/** Without a checksum, some damage would be read as other text. Higher levels save little and are much slower. */
const params = { [constants.ZSTD_c_checksumFlag]: 1, [constants.ZSTD_c_compressionLevel]: 10 }

/** Compresses a text. With a similar text as the base, the result contains little more than the differences. */
export const packText = (text: string, base?: Buffer): Uint8Array =>
  zstdCompressSync(text, { params, ...dictionaryOf(base) })

/** Compresses a text that is soon replaced, in a quarter of the time. */
export const packQuickly = (text: string): Uint8Array =>
  zstdCompressSync(text, { params: { ...params, [constants.ZSTD_c_compressionLevel]: 1 } })

/** The text that was packed with this base, in UTF-8; null if the bytes are damaged. */
export const unpackText = (bytes: Uint8Array, base?: Buffer): Buffer | null => {
  try {
    // A text is about as long as its base, and joining small chunks would copy it.
    const chunkSize = constants.Z_DEFAULT_CHUNK + (base?.length ?? 0)
    const text = zstdDecompressSync(bytes, { chunkSize, ...dictionaryOf(base) })
    return text.length === 0 ? null : text
  } catch {
    return null
  }
}

/** The object or list in a JSON text; null if the text is damaged. */
export const parsed = <T extends object>(text: Buffer | string | null): T | null => {
  try {
    const value: unknown = JSON.parse(text?.toString() ?? 'null')
    return typeof value === 'object' ? (value as T | null) : null
  } catch {
    return null
  }
}

const dictionaryOf = (dictionary: Buffer | undefined): { readonly dictionary?: Buffer } =>
  dictionary === undefined ? {} : { dictionary }
