/** Commands up to this length stay on one line. */
const maxLength = 100
/** Leaves room for the indentation on a screen. */
const usualWidth = 86

/**
 * A long command as lines that do the same in a POSIX shell, however they are indented. Quoted values are never split. A command with
 * syntax that is not known here, such as a comment, stays on one line. `room` is the number of columns on a narrow screen.
 */
export const commandLines = (command: string, room = maxLength): readonly string[] => {
  const words = command.length > room ? (command.match(word) ?? []) : []
  if (words.length === 0 || words.join('') !== command) return [command]
  return runsOf(words, (before) => /^\| $|[^\\]; $/.test(before)).flatMap((stage, index) =>
    stageLines(stage, Math.min(usualWidth, room - (index === 0 ? 3 : 5))).map((line) =>
      index === 0 ? line : `  ${line}`,
    ),
  )
}

/** A word with the space after it. */
const word = /(?:'[^']*'|"(?:\$\([^"()`\\#]*\)|\$\w|[^"$`\\])*"|\\.|[^\s'"\\`#$])+(?: |$)/gy

const stageLines = (words: readonly string[], width: number): readonly string[] => {
  // A flag stays with its value, a redirection with its file, a shell with its script, and a pipe with the word before it.
  const parts = runsOf(
    words,
    (before, next) =>
      next !== '| ' && !/^(?:[<>]|sh) $/.test(before) && (!/^--?\w/.test(before) || next.startsWith('-')),
  )
  return filled(
    parts.map((part) => part.map((one) => withBreaks(one, words.includes('sql '), width)).join('')),
    '\\\n',
    width,
  )
    .split('\n')
    .map((line, index) => `${index === 0 ? '' : '  '}${line.replace(/(?<!\\) $/, '')}`)
}

/** Inside of double quotes, only a query and a pipeline may continue on the next line. */
const withBreaks = (text: string, isSql: boolean, width: number): string => {
  const words = text.match(/(?:'[^']*'|[^ ])+ */g) ?? []
  const split = (isBreak: Boundary) => runsOf(words, isBreak)
  if (/^\w+="\$\([^"()]*\)";? $/.test(text))
    return split((before) => before === '| ')
      .map((stage) => stage.join(''))
      .join('\n')
  if (!isSql || !/^"select [^"$]*" ?$/i.test(text) || text.includes('--')) return text
  const clauses = split(
    (before, next) => /^(?:LEFT|JOIN|WHERE|AND|OR|FILTER|GROUP|HAVING) $/.test(next) && before !== 'LEFT ',
  )
  return clauses.map((clause) => filled(clause, '\n', width)).join('\n')
}

type Boundary = (before: string, next: string) => boolean

const runsOf = (words: readonly string[], isBoundary: Boundary): readonly (readonly string[])[] => {
  const starts = [...words.keys()].filter(
    (at) => at === 0 || isBoundary(words[at - 1] ?? '', words[at] ?? ''),
  )
  return starts.map((start, index) => words.slice(start, starts[index + 1]))
}

const filled = (parts: readonly string[], lineBreak: string, width: number): string =>
  parts.reduce((text, part) => {
    const length = text.length - text.lastIndexOf('\n') + `${part}\n`.indexOf('\n') - 1
    return `${text}${length > width ? lineBreak : ''}${part}`
  })
