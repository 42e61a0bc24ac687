/** Compares strings by code units, but numbers inside them by value: N2 comes before N10. */
export const compareText = (a: string, b: string): number => {
  for (let at = 0; at < a.length && at < b.length;) {
    const left = slicePart(a, at)
    const right = slicePart(b, at)
    if (left !== right) return comparePart(left, right)
    at += left.length
  }
  return a.length - b.length
}

/** The digits, or the other characters, that follow each other from a position. */
const slicePart = (text: string, from: number): string => {
  const isNumber = hasDigitAt(text, from)
  let end = from + 1
  while (end < text.length && hasDigitAt(text, end) === isNumber) end++
  return text.slice(from, end)
}

const hasDigitAt = (text: string, at: number): boolean => text.charAt(at) >= '0' && text.charAt(at) <= '9'

const comparePart = (a: string, b: string): number => {
  if (hasDigitAt(a, 0) && hasDigitAt(b, 0)) return Number(BigInt(a) - BigInt(b)) || a.length - b.length
  return a < b ? -1 : 1
}
