/** Compares strings by code units, but numbers inside them by value: N2 comes before N10. */
export const compareText = (a: string, b: string): number => {
  const left = a.match(/\d+|\D+/g) ?? []
  const right = b.match(/\d+|\D+/g) ?? []
  for (let i = 0; i < Math.min(left.length, right.length); i++) {
    const difference = comparePart(left[i] ?? '', right[i] ?? '')
    if (difference !== 0) return difference
  }
  return left.length - right.length
}

const comparePart = (a: string, b: string): number => {
  if (/^\d/.test(a) && /^\d/.test(b)) return Number(BigInt(a) - BigInt(b)) || a.length - b.length
  return a < b ? -1 : a > b ? 1 : 0
}
