/** Each waiver is compared with each check, and most of them have the same few patterns. */
const expressions = new Map<string, RegExp>()

/** Whether a check ID matches an ID or glob. */
export const matchesPattern = (pattern: string, checkId: string): boolean => {
  if (pattern.replaceAll('*', '').length > checkId.length) return false
  return expressions.getOrInsertComputed(pattern, compilePattern).test(checkId)
}

const compilePattern = (pattern: string): RegExp => {
  const [first, ...others] = pattern
    .split(/\*+/)
    .map((part) => part.split('?').map(RegExp.escape).join('[^/]'))
  // A lookahead keeps the first match of a part. Trying all matches would take exponential time in the number of stars.
  const rest = others.map((part, index) =>
    index === others.length - 1 ? `[^/]*${part}` : `(?=(?<p${index}>[^/]*?${part}))\\k<p${index}>`,
  )
  return new RegExp(`^${first}${rest.join('')}$`)
}
