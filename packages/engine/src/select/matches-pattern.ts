/** Whether a check ID matches an ID or glob. */
export const matchesPattern = (pattern: string, checkId: string): boolean => {
  const parts = pattern.split(/\*+/)
  if (parts.join('').length > checkId.length) return false
  const [first, ...others] = parts.map((part) =>
    part.replaceAll(/[\\^$.|+()[\]{}]/g, String.raw`\$&`).replaceAll('?', '[^/]'),
  )
  // A lookahead keeps the first match of a part. Trying all matches would take exponential time in the number of stars.
  const rest = others.map((part, index) =>
    index === others.length - 1 ? `[^/]*${part}` : `(?=(?<p${index}>[^/]*?${part}))\\k<p${index}>`,
  )
  return new RegExp(`^${first}${rest.join('')}$`).test(checkId)
}
