/**
 * The mask for all text that a cluster, an endpoint or a collector supplies. Masking a text again does not change it.
 * @packageDocumentation
 */

import { hasUnencodedPassword } from '../words/without-credentials.ts'
import { maskAssignments } from './assignments.ts'
import { isRandom, maskSegment } from './path-segment.ts'

/** Replaces secrets. Always has the same length. */
export const mask = '***'

/** Hides the credentials in a text that can be recognized by their format, their place in a URL, or a name before them. */
export const maskText = (text: string): string => {
  if (text.length > maxText) return mask
  if (plainWord.test(text)) return text.replaceAll(knownTokens, mask)
  const withoutUrlSecrets = text
    .replaceAll(pemBlock, mask)
    .replaceAll(url, maskLoginAndEnd)
    .replaceAll(path, (_, start: string, segments: string = '') => start + maskPath(start, segments))
    .replaceAll(queryParameter, `$1${mask}`)
  return maskWords(withoutUrlSecrets)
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
  maskText(address.replace(/[?#].*/s, '').replace(/(?<=:\/\/)[^/]*@/, ''))

/** Whether a part of an address is hidden, so that no command can use it. */
export const isMasked = (address: string): boolean => address.includes(mask)

/** Longer texts are hidden completely. No real documentation is this long. */
const maxText = 100_000

/** Most texts are names, IDs and times. */
const plainWord = /^(?:[\w.-]*|[\d:.TZ-]+)$/

// None of these patterns can cause repeated backtracking.
const pemBlock = /-----BEGIN [A-Z0-9 ]{1,40}-----[^]*?(?:-----END [A-Z0-9 ]{1,40}-----|$)/g
/** Without the punctuation that follows it in a sentence. */
const url = /(?<=[a-z0-9]:\/\/)[^\s"]*[^\s'")\]>,.:;]/gi
const queryParameter = /([?&][^=&#\s"'?]{1,100}=)(?:[^&#\s"']*[^&#\s"')\]>,.:;])?/g

/** A path follows a host, or begins a word. In a tunnel of Restate Cloud, it begins with the environment, the tunnel and the host behind it. */
const path =
  /(:\/\/[^\s/"']*(?:(?:\/[\w.-]{1,100}){2}\/https?\/[\w.-]{1,253}\/\d+)?|(?<![^\s"'(<[=])(?:[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){1,9}(?::\d+)?)?)(\/[^\s"'<>?#]*[^\s"'<>?#)\],.:;])?/g

const knownTokens =
  /eyJ[\w.-]{10,}|\b(?:(?:AKIA|ASIA)[A-Z0-9]{8}|(?:AIza|gh[pousr]_|github_pat_|xox[abeoprs]-|[rs]k_(?:live|test)_|whsec_|publickeyv1_|glpat-|sk-(?:proj|ant)-|ya29\.)[\w-]{8}|(?:sk-|npm_|hf_|shpat_)[A-Za-z0-9]{30})[\w-]*/g

/** `Basic` and the others are also ordinary words, and their credentials never are. */
const bearerToken =
  /\b(bearer\s{1,8})(?!(?:tokens?|auth(?:entication|orization)|credentials?|scheme|header|prefix|missing|required|expired|invalid)(?![\w=-])|realm=|error=)[\w.~+/=:-]{6,}/gi
const encodedLogin =
  /\b((?:[Bb]asic|[Dd]igest|[Nn]egotiate|BASIC)\s{1,8})(?![A-Za-z][a-z-]+[.:]?(?![\w+/=])|realm=|sha\d+:)[\w.~+/=:-]{6,}/g

const maskWords = (text: string): string =>
  maskAssignments(
    text
      .replaceAll(bearerToken, `$1${mask}`)
      .replaceAll(encodedLogin, `$1${mask}`)
      .replaceAll(knownTokens, mask),
  )

/** Takes a URL without its scheme. A password that is not encoded can contain `/` or `?`. */
const maskLoginAndEnd = (rest: string): string => {
  const login =
    hasUnencodedPassword(`//${rest}`) || /^[^/]*:[^/]*@[^/]*\/[^/?]+@/.test(rest) ? /^.*@/ : /^[^/?#]*@/
  return rest
    .replace(login, `${mask}@`)
    .replace(/\?[^=#]+(?=#|$)/, `?${mask}`)
    .replace(/#(?!META\d+$|RT\d+$|\/).+/, `#${mask}`)
}

const maskPath = (start: string, segments: string): string => {
  const namedAt = (start + segments).search(placeOfToken)
  return segments.replaceAll(/[^/]+/g, (segment, offset: number) => {
    const isToken = namedAt >= 0 && namedAt < start.length + offset && looksLikeCommit.test(segment)
    return isToken || isRandom(segment) || maskWords(segment) !== segment ? maskSegment(segment) : segment
  })
}

/** Many tokens have 40 hex digits too. Only the host or an earlier segment tells them apart. */
const looksLikeCommit = /^[\da-f]{40}$/
const placeOfToken = /(?:^|\/)(?:(?:web)?hooks?[./]|(?:(?:access|api|auth)[_-]?)?(?:key|secret|token)s?\/)/i
