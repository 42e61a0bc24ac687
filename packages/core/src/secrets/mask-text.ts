/**
 * The mask for all text that a cluster, an endpoint or a collector supplies. Masking a text again does not change it, and the time is
 * linear in its length: no pattern reads an unbounded part of the text twice.
 * @packageDocumentation
 */

import { findAddressSecrets } from './addresses.ts'
import { findNamedValues } from './named-values.ts'
import { classifyName } from './names.ts'
import { findPathTokens } from './paths.ts'
import { findMatches, hideSpans, mask, type Span } from './span.ts'
import { isSecretValue } from './values.ts'

/** Hides the credentials in a text that can be recognized by their format, their place in an address, or a name before them. */
export const maskText = (text: string): string => maskUntilStable(text, true)

/** The same for a value that has a name, such as an entry of metadata. If the name announces a secret, it is hidden completely. */
export const maskValue = (name: string, value: string): string => {
  const kind = classifyName(name)
  return kind !== null && isSecretValue(kind, value) ? mask : maskText(value)
}

/** Masks each text in plain data. Rows repeat their names and IDs, so each distinct text is masked once. */
export const maskTexts = <T>(data: T): T => {
  const texts = new Map<string, string>()
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return texts.getOrInsertComputed(value, maskText)
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.map(visit)
    const masked: Record<string, unknown> = { ...value }
    for (const name in masked) masked[name] = visit(masked[name])
    return masked
  }
  return visit(data) as T
}

/** The URL or ARN of a deployment as it is stored and shown. Like Restate, it ignores credentials and the query. */
export const maskAddress = (address: string): string =>
  maskUntilStable(address.replace(/[?#].*/s, '').replace(/(?<=:\/\/)[^/]*@/, ''), false)

/** Whether a part of a text is hidden. No command can use such an address. */
export const isMasked = (text: string): boolean => text.includes(mask)

/** Hiding a part can change how its neighbors are read. A text that keeps changing is not one that a program has printed. */
const maskUntilStable = (text: string, mayBeFile: boolean): string => {
  let current = text
  for (let round = 0; round < maxRounds; round++) {
    const spans = findSecrets(current, mayBeFile)
    const masked = spans.length === 0 ? current : hideSpans(current, spans)
    if (masked === current) return current
    current = masked
  }
  return mask
}

const maxRounds = 5

/** Each rule reads the original text, so that none takes away the name or the quote that another one needs. */
const findSecrets = (text: string, mayBeFile: boolean): readonly Span[] => {
  if (plainWord.test(text)) return findMatches(text, knownTokens)
  const spans = findWords(text)
  const inPaths = findPathTokens(text, { hasSecret, mayBeFile })
  // A segment keeps its hash, even if another rule finds the same part.
  return inPaths.concat(spans, /[@?&#]|curl /.test(text) ? findAddressSecrets(text) : [])
}

/** Most texts are names, IDs and times. */
const plainWord = /^(?:[\w.-]*|[\d:.TZ-]+)$/

const hasSecret = (segment: string): boolean => findWords(segment).length > 0

const findWords = (text: string): readonly Span[] =>
  hasFormat.test(text)
    ? formats.flatMap((format) => findMatches(text, format)).concat(findNamedValues(text))
    : findNamedValues(text)

const pemBlock = /-----BEGIN [A-Z0-9 ]{1,40}-----[^]*?(?:-----END [A-Z0-9 ]{1,40}-----|$)/g

const knownTokens =
  /eyJ[\w.-]{10}[\w.-]*|\b(?:(?:AKIA|ASIA)[A-Z0-9]{8}|(?:AIza|gh[pousr]_|github_pat_|xox[abeoprs]-|[rs]k_(?:live|test)_|whsec_|publickeyv1_|glpat-|sk-(?:proj|ant)-|ya29\.)[\w-]{8}|(?:sk-|npm_|hf_|shpat_)[A-Za-z0-9]{30})[\w-]*/g

/** `Basic` and the others are also ordinary words, and their credentials never are. */
const bearerToken =
  /\b(bearer\s{1,8})(?!(?:tokens?|auth(?:entication|orization)|credentials?|scheme|header|prefix|missing|required|expired|invalid)(?![\w=-])|realm=|error=)[\w.~+/=:-]{6}[\w.~+/=:-]*/gi
const encodedLogin =
  /\b((?:[Bb]asic|[Dd]igest|[Nn]egotiate|BASIC)\s{1,8})(?![A-Za-z][a-z-]+[.:]?(?![\w+/=])|realm=|sha\d+:)[\w.~+/=:-]{6}[\w.~+/=:-]*/g

const formats = [knownTokens, pemBlock, bearerToken, encodedLogin]
/** Few texts have any of them, and one search is faster than four. */
const hasFormat = new RegExp(
  formats.map(({ source, ignoreCase }) => (ignoreCase ? `(?i:${source})` : source)).join('|'),
)
