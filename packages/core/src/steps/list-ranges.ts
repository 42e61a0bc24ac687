/** The IDs in the form of `restatectl`, such as `0-3` and `5`. */
export const listRanges = (ids: readonly string[]): readonly string[] => {
  const numbers = ids.map(Number).sort((a, b) => a - b)
  const starts = numbers.filter((number) => !numbers.includes(number - 1))
  const ends = numbers.filter((number) => !numbers.includes(number + 1))
  return starts.map((start, index) => (start === ends[index] ? `${start}` : `${start}-${ends[index]}`))
}
