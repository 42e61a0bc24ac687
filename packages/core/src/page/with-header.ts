const title = /^# .*/

/** Replaces the title of a hand-written page, if it has one, with the parts of a header. */
export const withHeader = (header: readonly string[], text: string): string => {
  const body = text.trimStart().replace(title, '').trimStart()
  return [...header, body].join('\n\n')
}
