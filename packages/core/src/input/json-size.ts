/** How large a JSON text is. */
export interface JsonSize {
  /** Strings, numbers, lists and objects, together. */
  readonly values: number
  readonly depth: number
  /** Of the largest list or object. */
  readonly entries: number
  /** An estimate for the text and its parsed value. */
  readonly memoryBytes: number
}

const bytesPer = { character: 3, container: 128, comma: 40 }

/** The highest `memoryBytes` for each character of a text. */
export const maxJsonBytesPerCharacter = bytesPer.character + bytesPer.container

/** Entries are not counted below this depth. */
const countedDepth = 128

/** Measures JSON without parsing it, because parsing takes up to 30 times the size of the text in memory. */
export const measureJson = (text: string): JsonSize => {
  const commasByDepth = new Uint32Array(countedDepth)
  let [level, depth, commas, mostCommas, containers] = [0, 0, 0, 0, 0]
  let isInString = false
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    if (code === quote) isInString = !isInString
    else if (isInString) index += code === backslash ? 1 : 0
    else if (code === comma) {
      commas++
      const own = (commasByDepth[level] ?? 0) + 1
      commasByDepth[level] = own
      if (own > mostCommas) mostCommas = own
    } else if (code === openBrace || code === openBracket) {
      containers++
      if (++level > depth) depth = level
      commasByDepth[level] = 0
    } else if ((code === closeBrace || code === closeBracket) && level > 0) level--
  }
  const memoryBytes =
    bytesPer.character * text.length + bytesPer.container * containers + bytesPer.comma * commas
  return { values: commas + containers, depth, entries: mostCommas + 1, memoryBytes }
}

const quote = 0x22
const comma = 0x2c
const openBracket = 0x5b
const backslash = 0x5c
const closeBracket = 0x5d
const openBrace = 0x7b
const closeBrace = 0x7d
