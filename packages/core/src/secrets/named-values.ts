/**
 * Reads the names in a text, what joins each to a value, and that value.
 * @packageDocumentation
 */

import { classifyName, type NameKind, stems } from './names.ts'
import { mask, matchAt, type Span } from './span.ts'
import {
  findBlockEnd,
  findElementEnd,
  findLineEnd,
  findPhraseEnd,
  findUnitEnd,
  quote,
  readQuoted,
  space,
} from './units.ts'
import { beginsErrorDetails, continuesError, isSecretValue, isSentenceWord } from './values.ts'

/** The values that follow the name of a secret: `password=…`, `"apiKey": ["…"]`, `<Token>…</Token>`, `--password …`. */
export const findNamedValues = (text: string): readonly Span[] => {
  const spans: Span[] = []
  for (let name = readName(text, 0); name !== null; name = readName(text, name.end)) {
    const joint = name.text.endsWith('.') ? null : readJoint(text, name)
    // A name inside a value can still have its own value after that one.
    if (joint === null || joint.valueAt < (spans.at(-1)?.end ?? 0)) continue
    const kind = judgeName(text, name, joint)
    const span = kind === null ? null : readSecret(text, kind, name, joint)
    if (span !== null) spans.push(span)
  }
  return spans
}

interface Name extends Span {
  readonly text: string
}

const stem = new RegExp(`${stems}|(?<= )(?:id|string|value|hash|header|provided)(?=[:=])`, 'gi')
/** `\n`, `\u003c` and `%22` are no part of the name that follows them. */
const restOfEscape = /(?<=\\)(?:[nr]|t(?!oken)|u[\da-f]{4})|(?<=%)[\dA-F]{2}/y
const restOfName = /[\w.-]*/y

/** The next word that may be the name of a secret. */
const readName = (text: string, from: number): Name | null => {
  const found = matchAt(stem, text, from)
  if (found === null) return null
  let start = found.index
  while (start > from && /[\w.-]/.test(text.charAt(start - 1))) start--
  start += matchAt(restOfEscape, text, start)?.[0].length ?? 0
  const end = found.index + (matchAt(restOfName, text, found.index)?.[0].length ?? 0)
  return { start, end, text: text.slice(start, end) }
}

type JointKind =
  | 'element'
  | 'labelledElement'
  | 'label'
  | 'flag'
  | 'colon'
  | 'assignment'
  | 'pair'
  | 'call'
  | 'fields'
  | 'space'

interface Joint {
  readonly kind: JointKind
  readonly text: string
  readonly valueAt: number
}

const tagEnd = String.raw`(?:>|&gt;|\\{1,255}u003e)`
const assigns = String.raw`(?:[=-]${tagEnd}|:=|\\{0,255}(?:=(?!=+ )|:(?!:|\\*\/\\*\/))|%3[ADad])`
/** Tells an element from a placeholder, as in `login <password> <user>`. */
const hasContent = String.raw`(?=[\w<\n\\]|[^<]{1,200}<\/)`

/** What can join a name to its value: what must come before the name, and what comes after it. The first that fits counts. */
const joints: readonly (readonly [JointKind, before: RegExp | null, after: string])[] = [
  // <Password>…
  [
    'element',
    /(?:<|&lt;|\\u003c)(?:\w+:)?$/,
    String.raw`(?: [\w:]{1,40}=[^<>]{1,200})?(?<!\/)${tagEnd}${hasContent}`,
  ],
  // <entry key="password">…
  ['labelledElement', /(?:key|name)=\\*["']$/, `${quote}${tagEnd}${hasContent}`],
  // { name: 'PASSWORD', value: …
  ['label', null, `${quote}?,?${space}{0,80}${quote}?[Vv]alue${quote}? ?[:=] ?`],
  // password: …
  ['colon', null, ': {1,40}'],
  // password=…, "password": …, 'password' => …, headers["token"] = …
  [
    'assignment',
    null,
    String.raw`(?:${quote}\]?${space}{0,8}${assigns}${space}{0,80}| {1,40}${assigns} {0,40}|${assigns}(?: (?=${quote}))?)`,
  ],
  // --password …, '--password', '…'
  ['flag', null, String.raw`(?<=(?<![\w.-])-[\w.-]{1,100})${quote}?,?${space}{1,80}(?!${quote}?-|\s)`],
  // ('password', '…')
  ['pair', /["'`]$/, `${quote},${space}{0,80}(?=b?${quote})`],
  // Token("…")
  ['call', null, String.raw`\(${space}{0,80}(?=b?${quote})`],
  // Cookie{name=sid, value=…}
  ['fields', null, String.raw` ?(?=[{([][^{}()[\]]{0,100}\b[Vv]alue ?[:=])`],
  // invalid token …
  ['space', null, String.raw` (?:is |was )?(?=\\{0,255}["']|[\w+=.~-]{10})`],
]

const jointPatterns = joints.map(([kind, before, after]) => ({ kind, before, after: new RegExp(after, 'y') }))

const readJoint = (text: string, name: Name): Joint | null => {
  for (const { kind, before, after } of jointPatterns) {
    const [found] = matchAt(after, text, name.end) ?? []
    if (found !== undefined && before?.test(readBefore(text, name)) !== false)
      return { kind, text: found, valueAt: name.end + found.length }
  }
  return null
}

/** How much of a text decides about a name or a value. The limit keeps the time linear. */
const maxContextLength = 120

const readBefore = (text: string, { start }: Name): string =>
  text.slice(Math.max(0, start - maxContextLength), start)

/** What a name says about its value in this place; null if nothing. */
const judgeName = (text: string, name: Name, joint: Joint): NameKind | null => {
  const before = readBefore(text, name)
  const kind = classifyName(name.text) ?? classifyWords(before, name)
  if (kind === null) return null
  // The colon in an address or an ARN assigns nothing.
  if (joint.text === ':' && /:\\*\/\\*\/$|@$|\barn:aws[^\s,;"']*$/.test(before)) return null
  if (joint.text.includes(':') && inPath.test(before)) return 'possible'
  if (joint.kind === 'space') return judgeSpace(text, kind, joint)
  const isHeader = kind === 'token' && /^x-/i.test(name.text)
  // A list of names looks like a pair, unless it is a tuple or the item of another list.
  if (joint.kind === 'pair' && kind !== 'possible' && !isHeader && !beginsPair.test(before)) return 'method'
  return joint.kind === 'colon' && isHeader ? 'header' : kind
}

const inPath = /(?:^|[^\w.-]|\/[\w.-]+)\/$/
const beginsPair = new RegExp(String.raw`(?:\(|[[,]${space}{0,40}\[)${space}{0,40}b?${quote}$`)

/** A name of several words, such as `API key` or `Authorization header`. */
const classifyWords = (before: string, name: Name): NameKind | null => {
  if (!before.endsWith(' ') || !/^(?:keys?|id|string|value|hash|header|provided)$/i.test(name.text))
    return null
  const kind = classifyName(
    `${before
      .trimEnd()
      .split(/[^\w -]/)
      .at(-1)} ${name.text}`,
  )
  return kind === 'possible' ? null : kind
}

/** In a sentence, most words after a name are no secret. */
const judgeSpace = (text: string, kind: NameKind, { valueAt }: Joint): NameKind | null => {
  if (kind === 'password' && /["']/.test(text.charAt(valueAt))) return kind
  return kind === 'password' || kind === 'token' ? 'possible' : null
}

const readSecret = (text: string, kind: NameKind, name: Name, joint: Joint): Span | null => {
  const rest = text.slice(joint.valueAt, joint.valueAt + maxContextLength)
  if (isNoValue(rest, kind, joint, readBefore(text, name))) return null
  const read = (within: string, start: number): Span => readValue(within, start, kind, name, joint)
  const { start, end } = read(rest, 0)
  if (!isSecretValue(kind, rest.slice(start, end))) return null
  // A segment of a path is hidden alone, so that the rest of the address stays.
  const slash = inPath.test(readBefore(text, name)) ? rest.indexOf('/', start) : -1
  if (slash < 0) return read(text, joint.valueAt)
  return slash === start ? null : { start: joint.valueAt + start, end: joint.valueAt + Math.min(end, slash) }
}

const isNoValue = (rest: string, kind: NameKind, joint: Joint, before: string): boolean => {
  switch (joint.kind) {
    case 'colon':
      // Go prints an empty field as `{User:app Password: Port:1}`.
      if (/(?:\{|\w:\S+ )$/.test(before) && /^[A-Z]\w*:/.test(rest)) return true
      return continuesError(kind, rest) || (/[a-z] $/i.test(before) && beginsErrorDetails(rest))
    case 'call':
      return continuesError(kind, rest.replace(/^\\*["']/, ''))
    case 'flag':
      return isSentenceWord(/^[a-z]+(?= )/.exec(rest)?.[0] ?? '')
    case 'space':
      return !/^\\*["']?\w/.test(rest) || /^\w+[=:(]\S/.test(rest)
    default:
      // A host with its port, or a file with a line.
      return joint.text === ':' && kind !== 'password' && /^\d{1,5}(?![\w-])/.test(rest)
  }
}

const readValue = (text: string, start: number, kind: NameKind, name: Name, joint: Joint): Span => {
  if (joint.kind === 'element') return { start, end: findElementEnd(text, start, name.text) }
  if (joint.kind === 'labelledElement') return { start, end: findElementEnd(text, start, '') }
  const quoted = readQuoted(text, start)
  if (quoted !== null) return quoted
  const end = findBlockEnd(text, start) ?? findUnitEnd(text, start)
  // What follows a mask was judged before, except for further cookies.
  if (text.slice(start, end) === mask && text[end] !== ';') return { start, end }
  if (end === start || joint.kind === 'flag' || /[)\]}]/.test(text.charAt(end - 1))) return { start, end }
  if (kind === 'header') return { start, end: Math.max(end, findLineEnd(text, start)) }
  if (kind !== 'password') return { start, end }
  return { start, end: findPhraseEnd(text, end, joint.text.endsWith(' ')) }
}
