/** Control characters and changes of the writing direction. Text from the network must not control the terminal. */
const unprintable = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]+/gu

/**
 * The start of a command for GitHub Actions or Azure Pipelines: `::error::` at the start of a word, which wrapping can move to the start of
 * a line, and `##[error]` anywhere. IPv6 addresses such as `::ffff:a00:1` do not match.
 */
const pipelineCommand = /(?<!\S):(?=:[a-f-]*[g-z])|#(?=#(?:vso)?\[)/giu

/** A copy in which every text is one line that controls neither a terminal nor a pipeline. Every output for people passes through it. */
export const printable = <T>(value: T): T => clean(value) as T

const clean = (value: unknown): unknown => {
  if (typeof value === 'string') return value.replaceAll(unprintable, ' ').replaceAll(pipelineCommand, '$& ')
  if (Array.isArray(value)) return value.map(clean)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, clean(part)]))
}
