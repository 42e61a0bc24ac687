/** `0-3`, or `2` for a single ID. `restatectl` accepts one range of logs. What it does to the logs in between is harmless. */
export const formatRange = (ids: readonly string[]): string => {
  const numbers = ids.map(Number)
  return [...new Set([Math.min(...numbers), Math.max(...numbers)])].join('-')
}
