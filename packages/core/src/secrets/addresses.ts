/**
 * The secrets in addresses: logins, queries and tokens in paths. A slash may be escaped, as in some JSON.
 * @packageDocumentation
 */

import { hasUnencodedPassword } from './without-credentials.ts'
import { findMatches, listMatches, type Span } from './span.ts'

/** The logins, queries and fragments of the addresses in a text. */
export const findAddressSecrets = (text: string): readonly Span[] => [
  ...listMatches(url, text).flatMap(({ 0: whole, 1: rest = '', index }) =>
    findInUrl(rest).map((span) => shift(span, index + whole.length - rest.length)),
  ),
  ...(text.includes('@') ? listMatches(word, text).flatMap(findBareLogin) : []),
  ...findMatches(text, queryParameter),
  ...findMatches(text, loginOfCurl),
]

/** What follows the scheme, up to the next URL. */
const url = /:\\*\/\\*\/([^\s"]*?)(?=[\s"]|$|:\\*\/\\*\/)/g
const word = /[^\s"]+/g
const queryParameter = /([?&][^=&#\s"'?]{1,100}=)(?:[^&#\s"']*[^&#\s"')\]>,.:;\\])?/g
const loginOfCurl = /(\bcurl (?:\S{1,200} ){0,20}?(?:-u|--user) ["']?)(?=[^\s"':]{0,100}:)[^\s"']+/g

const shift = ({ start, end }: Span, by: number): Span => ({ start: start + by, end: end + by })

/** Takes a URL without its scheme. */
const findInUrl = (written: string): readonly Span[] => {
  let length = written.length
  // Without the punctuation that follows it in a sentence.
  while (length > 0 && `')]>,.:;\\`.includes(written.charAt(length - 1))) length--
  const rest = written.slice(0, length)
  const login = measureLogin(rest)
  const hash = rest.indexOf('#', login)
  const queryEnd = hash < 0 ? length : hash
  const query = rest.indexOf('?', Math.max(login, rest.lastIndexOf('=', queryEnd)))
  const spans = [
    { start: 0, end: login },
    { start: query < 0 ? queryEnd : query + 1, end: queryEnd },
    { start: harmlessFragment.test(rest.slice(queryEnd)) ? length : queryEnd + 1, end: length },
  ]
  return spans.filter(({ start, end }) => start < end)
}

const harmlessFragment = /^#(?:META\d+$|RT\d+$|\/)/

/** The length of the login, without its `@`. A password that is not encoded can contain `/` or `?`. */
const measureLogin = (rest: string): number => {
  if (!rest.includes('@')) return 0
  const goesOn = hasUnencodedPassword(`//${rest}`) || /^[^/:]*:[^/@]*@[^/]*\/[^/?]+@/.test(rest)
  return Math.max(0, (goesOn ? rest : rest.replace(/[/?#].*/s, '')).lastIndexOf('@'))
}

/** A login without a scheme, as in `app:password@tcp(db:3306)/shop`. */
const findBareLogin = ({ 0: whole, index }: RegExpExecArray): readonly Span[] => {
  const [text = ''] = whole.split(/:\\*\/\\*\//, 1)
  const at = text.lastIndexOf('@')
  const user = at < 0 ? null : userOfLogin.exec(text.slice(0, at))
  if (user === null || /^[\d:]+$/.test(text.slice(user.index, at))) return []
  const [login, host] = [text.slice(user.index, at), text.slice(at + 1)]
  if (!beginsWithHost.test(host) || (onlyDomain.test(host) && labelledMailbox.test(login))) return []
  return [shift({ start: user.index, end: at }, index)]
}

const userOfLogin = /(?:(?<![\w.%+-])[\w.%+-]+|^):(?=[^'`:<[{])/
/** Not the digest of an image, the version of a package, or the hash code of a Java object. */
const beginsWithHost = /^(?!sha\d+:|v?\d+(?:\.\d+){0,2}(?![\w.])|latest\b|[\da-f]{6,8}(?![\w.:/-]))[\w[(/]/
const onlyDomain = /^[\w-]+\.[\w.-]+(?![\w./-]|:\d)/
/** `mailto:ann` and `user:ann`, before the domain of an email address. */
const labelledMailbox =
  /^(?:(?:mailto|\w*mail|to|from|cc|sips?|serviceAccount|group):[\w.+-]+|(?:user|customer|member|owner|account):[a-z._+-]+)$/i
