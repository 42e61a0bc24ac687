/** A pseudo-random number that depends only on the seed and the given words, from 0 to below 2^32. */
export const seededChoice = (seed: number, ...words: readonly number[]): number =>
  words.reduce(withWord, mixed(seed ^ 0x9e3779b9))

/**
 * The first candidates in an order that is specific to each subject, so that the removal of a candidate does not affect the others.
 * It runs for each partition and node, so it must not allocate memory.
 */
export const ranked = (
  seed: number,
  subject: number,
  candidates: readonly number[],
  count: number,
): readonly number[] => {
  const ofSubject = seededChoice(seed, subject)
  const ids: number[] = []
  const ranks: number[] = []
  for (const id of candidates) {
    const rank = withWord(ofSubject, id)
    if (ids.length === count && rank <= (ranks.at(-1) ?? 0)) continue
    let place = ids.length
    while (place > 0 && rank > (ranks[place - 1] ?? 0)) place -= 1
    ids.splice(place, 0, id)
    ranks.splice(place, 0, rank)
    if (ids.length > count) {
      ids.pop()
      ranks.pop()
    }
  }
  return ids
}

const withWord = (hash: number, word: number): number => mixed(hash ^ Math.imul(word + 1, 0x85ebca6b))

/** The finalizer of MurmurHash3: every bit of the input changes half of the output bits on average. */
const mixed = (value: number): number => {
  let hash = value | 0
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
