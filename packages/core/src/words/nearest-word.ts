/** Comparing two words takes the product of their lengths. */
const longestWord = 100

/** The candidate that the user probably meant; null if none is similar. Ignores case. A swap of two letters counts as one error. */
export const nearestWord = (
  word: string,
  candidates: Iterable<string>,
  maxSlips = Math.max(1, Math.floor(word.length / 3)),
): string | null => {
  if (word.length > longestWord) return null
  let nearest: string | null = null
  let least = maxSlips + 1
  for (const candidate of candidates) {
    if (Math.abs(word.length - candidate.length) >= least) continue
    const slips = slipsBetween(word.toLowerCase(), candidate.toLowerCase())
    if (slips < least) [nearest, least] = [candidate, slips]
  }
  return nearest
}

/** Number of insertions, deletions, replacements and swaps of adjacent letters between two words. */
const slipsBetween = (a: string, b: string): number => {
  let beforeLast: readonly number[] = []
  let last: readonly number[] = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const replaced = (last[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      const swapped =
        a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? (beforeLast[j - 2] ?? Infinity) + 1 : Infinity
      row.push(Math.min(replaced, (last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, swapped))
    }
    beforeLast = last
    last = row
  }
  return last[b.length] ?? 0
}
