/** Hides the value in `password=…`, `token: …` and `"apiKey": "…"`, and the latter also in an escaped JSON text. */
export const maskAssignments = (text: string): string => {
  let masked = ''
  let position = 0
  for (const match of text.matchAll(assignment)) {
    if (match.index < position) continue
    const [, name = '', separator = ''] = match
    const start = match.index + match[0].length
    const value = findValue(name, separator, text.slice(start, start + maxValue))
    if (value === undefined) continue
    masked += text.slice(position, start) + value.replace(/^(\\{0,3}["']|)[^]*/, '$1***$1')
    position = start + value.length
  }
  return masked + text.slice(position)
}

const maxValue = 20_000

/** Their values can have spaces. */
const phrases = 'authorization|passw(?:or)?d|passphrase|passcode|pwd|cookie'
const words = 'secret|token|credential|(?:api|access|private|identity|signing|encryption|account)[_ -]?key'
const phraseName = new RegExp(`^(?:${phrases})`, 'i')

/** The colon in a host, an ARN, a line of a stack trace or after the name of an error does not assign a value. */
const notAssigning = String.raw`(?<=(?::\/\/[\w.-]{1,253}|\barn:aws[^\s,;"']{1,300}|error|exception)):|(?<!${phrases}|${words}):\d{1,5}\b`
const assignment = new RegExp(
  String.raw`((?:${phrases}|${words})[\w.-]{0,40})(?!${notAssigning})(\\{0,3}["']?\s{0,8}[=:]\s{0,8})`,
  'gi',
)

const quoted = /^(?:\\{1,3}"[^"]*"?|"(?:[^"\\]|\\[^])*"?|'(?:[^'\\]|\\[^])*'?)/
const oneWord = /^[^\s"'&,;\\]+/
const restOfItem = /^[^\s"'&,;\\][^\r\n"'&,;\\]*/
/** `Password=two words;` in a connection string. */
const connectionSetting = /^[^\s"';=][^\r\n"';=]*(?=;)/
/** `could not get the token: connection refused`. */
const sentence = /^[A-Za-z][a-z]{0,13}[,:]? \S/

const findValue = (name: string, separator: string, rest: string): string | undefined => {
  const [inQuotes] = quoted.exec(rest) ?? []
  if (inQuotes !== undefined) return inQuotes
  if (separator === '=' && !/^(?:authorization|cookie|passphrase)/i.test(name))
    return (connectionSetting.exec(rest) ?? oneWord.exec(rest))?.[0]
  if (phraseName.test(name)) return restOfItem.exec(rest)?.[0]
  return separator === ': ' && sentence.test(rest) ? undefined : oneWord.exec(rest)?.[0]
}
