import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'

/** Without a checksum, some damage would be read as other text. Higher levels save little and are much slower. */
const params = { [constants.ZSTD_c_checksumFlag]: 1, [constants.ZSTD_c_compressionLevel]: 10 }

/** Compresses a text. With a similar text as the base, the result contains little more than the differences. */
export const packText = (text: string, base?: string): Uint8Array =>
  zstdCompressSync(text, { params, ...dictionaryOf(base) })

/** Compresses a text that is soon replaced, in a quarter of the time. */
export const packQuickly = (text: string): Uint8Array =>
  zstdCompressSync(text, { params: { ...params, [constants.ZSTD_c_compressionLevel]: 1 } })

/** The text that was packed with this base; null if the bytes are damaged. */
export const unpackText = (bytes: Uint8Array, base?: string): string | null => {
  try {
    return zstdDecompressSync(bytes, dictionaryOf(base)).toString() || null
  } catch {
    return null
  }
}

/** The object or list in a JSON text; null if the text is damaged. */
export const parsed = <T extends object>(text: string | null): T | null => {
  try {
    const value: unknown = JSON.parse(text ?? 'null')
    return typeof value === 'object' ? (value as T | null) : null
  } catch {
    return null
  }
}

const dictionaryOf = (base: string | undefined): { readonly dictionary?: Buffer } =>
  base === undefined ? {} : { dictionary: Buffer.from(base) }
