/** Replaces secrets. Always has the same length. */
export const mask = '***'

/** A part of a text that is to be hidden. `end` is the position after it. */
export interface Span {
  readonly start: number
  readonly end: number
  /** Default: `mask`. */
  readonly replacement?: string
}

/** Replaces the spans. Those that overlap become one, with the replacement of the first. */
export const hideSpans = (text: string, spans: readonly Span[]): string => {
  let hidden = ''
  let position = 0
  for (const { start, end, replacement = mask } of spans.toSorted(
    (a, b) => a.start - b.start || b.end - a.end,
  )) {
    if (start >= position) hidden += text.slice(position, start) + replacement
    position = Math.max(position, end)
  }
  return hidden + text.slice(position)
}

/** The matches of a global pattern. Its first group, if it has one, begins the match and stays. */
export const findMatches = (text: string, pattern: RegExp): readonly Span[] =>
  listMatches(pattern, text).map(({ 0: match, 1: kept = '', index }) => ({
    start: index + kept.length,
    end: index + match.length,
  }))

/** The matches of a global pattern that is never empty. `matchAll` copies its pattern, which takes longer than searching a short text. */
export const listMatches = (pattern: RegExp, text: string): readonly RegExpExecArray[] => {
  const matches: RegExpExecArray[] = []
  for (let match = matchAt(pattern, text, 0); match !== null; match = pattern.exec(text)) matches.push(match)
  return matches
}

/** The match of a sticky pattern at a position, or the next match of a global one. */
export const matchAt = (pattern: RegExp, text: string, position: number): RegExpExecArray | null => {
  pattern.lastIndex = position
  return pattern.exec(text)
}
