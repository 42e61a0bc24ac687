/**
 * Tells a secret from what else can follow its name: a state, a count, a method or the rest of an error.
 * @packageDocumentation
 */

import type { NameKind } from './names.ts'
import { isRandom, isReadable } from './path-segment.ts'

/** Whether a value, without its quotes, is a secret under a name of this kind. */
export const isSecretValue = (kind: NameKind, value: string): boolean => {
  if (state.test(value)) return false
  if (kind === 'possible') return looksGenerated(value) || looksLikePassword(value)
  if (kind === 'plural') return !amount.test(value)
  return kind !== 'method' || !plainWords.test(value) || looksGenerated(value)
}

/** Whether the text after `name: ` goes on with the error. In doubt it does not, because a single word can be a password. */
export const continuesError = (kind: NameKind, rest: string): boolean => {
  if (nestedError.test(rest)) return true
  const [, first = '', second] = /^([^\s,;:)]*)(?:[,:]? ([^\s{[][^\s,;:.]*))?/.exec(rest) ?? []
  // A password can be any word or number, and a header can begin with any scheme.
  if (kind === 'password' || kind === 'header') {
    const telling = /^token$/i.test(first) ? second : first
    return /^\d{1,3}$/.test(first) || (second !== undefined && isSentenceWord(telling ?? ''))
  }
  if (/^\d{1,5}$/.test(first) || /^\d+ [<>]/.test(rest) || errorCode.test(first) || isSentenceWord(first))
    return true
  return second !== undefined && ordinaryWord.test(first)
}

/** `invalid_grant` and `status=401`. */
const errorCode =
  /^(?:(?:invalid|expired|unauthorized|unsupported|access)_[a-z_]+$|(?:status|code|error)\w{0,5}=)/i
const ordinaryWord = /^(?:[A-Za-z][a-z'/-]{0,15}|[A-Z]{2,5}|(?:[A-Z][a-z]{2,15}){2,6})$/

/** Whether a word is far more likely to be part of an error than of a password. */
export const isSentenceWord = (word: string): boolean => sentenceWords.has(word.toLowerCase())

/** Whether a bracket begins the details of an error (`[Errno 111]`, `{"error":…}`, `Os { code: 2 }`), or a URL does. */
export const beginsErrorDetails = (rest: string): boolean => errorDetails.test(rest)

const errorDetails =
  /^(?:(?:[A-Z][a-z]+)+ ?)?[[{(<][\s\\"']{0,9}(?:\d{3}\]|(?:urlopen )?[Ee]rr(?:or|no)|[Mm]essage|[Cc]ode|kind|[Ss]tatus)|^https?:\/\//

/** Says that there is no secret, where it is, or how it is used. */
const state =
  /^(?:\W?|\*{3}|arn:aws\S*|\[\]|\{\}|true|false|yes|no|on|off|null|<?nil>?|none|undefined|optional(?:\.empty)?|empty|unset|(?:en|dis)abled|required|missing|(?:in)?valid|expired|revoked|denied|unauthorized|forbidden|timeout|eof|bearer|basic)\.?$/i

const amount = /^\d[\d.,_]{0,14}[kKM]?$/

/** `oauth2`, `api-key`, `mTLS`, `v1.2.3`. */
const plainWords = /^(?:[A-Za-z]{1,15}\d?|v?\d{1,4})(?:[ ,./_-]{1,2}(?:[A-Za-z]{1,15}\d?|\d{1,4})){0,9}$/

/** Has a word that mixes letters and digits or looks random, and is no part of a longer name such as `shop-7d9f8b6c5d`. */
const looksGenerated = (value: string): boolean =>
  (value.match(/[\w+=.~-]{10}[\w+=.~-]*/g) ?? []).some(
    (word) => isRandom(word) || (/^[A-Za-z\d]+[=.]*$/.test(word) && /\d/.test(word) && /[A-Za-z]/.test(word)),
  )

/** Has a word that meets the usual policy for passwords, and does not only join names and numbers, as `Vault/EU-west-1` does. */
const looksLikePassword = (value: string): boolean =>
  (value.match(/[^\s"'\\,;()<>[\]{}]{8}[^\s"'\\,;()<>[\]{}]*/g) ?? []).some(
    (word) =>
      characterKinds.filter((kind) => kind.test(word)).length >= 3 &&
      word.split(/[-_./:=]/).some((part) => /[a-z]/i.test(part) && !isReadable(part)),
  )

/** Without `@`, which an email address has too. */
const characterKinds = [/[a-z]/, /[A-Z]/, /\d/, /[!#$%&*+?^]/]

/** The code, class or package that begins a wrapped error: `NoCredentialProviders: no valid…`, `crypto/bcrypt: …`, `ECONNREFUSED`. */
const nestedError =
  /^(?:(?:[a-z]{1,12}\d{0,3}[./_]){0,6}(?:[a-z]{1,6}|x509|oauth2|(?:[A-Z]{1,4}[a-z]{1,15}){2,8}|[A-Z]{2,15}_[A-Z_]{2,30}): \S|(?:[a-z]{1,15}\.){0,6}(?:[A-Z]{1,4}[a-z]{1,15}){0,8}[A-Z]{0,4}(?:Error|Exception)\b|E(?:CONN|NO|ACCES|PERM|TIMEDOUT|HOST|NET|PIPE|AI_)[A-Z]{0,10}\b)/

const sentenceWords: ReadonlySet<string> = new Set(
  [
    'a an the this that it its is are was were be been has have had does did do will would must should may might can cannot could',
    "can't couldn't doesn't didn't isn't wasn't no not too at by for from in into of on to with without and or but because when while",
    'error failed failure unable invalid incorrect wrong bad missing required expected unexpected unknown unsupported empty expired',
    'rejected refused denied malformed mismatch exceeds timed timeout permission access connection context operation request',
    'open read write dial get post value field length string minimum maximum needs contains user flag option argument',
    'password token authentication authorization',
  ].flatMap((line) => line.split(' ')),
)
