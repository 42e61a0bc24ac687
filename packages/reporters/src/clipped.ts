/** A text with at most this many characters, and `…` if it was longer. A command in backticks is never cut, because its rest could mean something else. */
export const clipped = (text: string, maxLength: number): string => {
  if (text.length <= maxLength) return text
  const kept = text.slice(0, maxLength)
  const isInCommand = kept.split('`').length % 2 === 0 && text.includes('`', maxLength)
  return `${isInCommand ? kept.slice(0, kept.lastIndexOf('`')) : kept}…`
}
