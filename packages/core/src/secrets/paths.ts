import { isRandom, maskSegment } from './path-segment.ts'
import { listMatches, type Span } from './span.ts'

/** How the segments of a path are judged. */
interface PathRules {
  /** Whether a segment has a secret by another rule, such as a key with a known prefix. */
  readonly hasSecret: (segment: string) => boolean
  /** Whether the last segment can be the name of a file. */
  readonly mayBeFile: boolean
}

/**
 * The tokens in the paths of a text. A random segment can only be a secret if the address can be called. So it stays in the URL of a
 * bucket, in the name of a file, and in a path without a host, unless an earlier word announces it.
 */
export const findPathTokens = (text: string, { hasSecret, mayBeFile }: PathRules): readonly Span[] => {
  if (!mayHaveSecret.test(text)) return []
  const spans: Span[] = []
  for (const { 0: whole, 1: afterScheme, 2: afterHost, index } of listMatches(path, text)) {
    const segments = afterScheme ?? afterHost ?? ''
    const offset = whole.length - segments.length
    const before = text.slice(Math.max(0, index - 10), index)
    const isCallable =
      offset === 0 ? /\burl: $/.test(before) : !(whole.startsWith(':') && storage.test(before))
    const announcedAt = whole.search(placeOfToken)
    for (const { 0: segment, index: own } of listMatches(eachSegment, segments)) {
      const isAnnounced = announcedAt >= 0 && announcedAt < offset + own
      const isFile = mayBeFile && own + segment.length === segments.length && extension.test(segment)
      const isToken = isAnnounced
        ? isRandom(segment) || looksLikeCommit.test(segment)
        : isCallable && !isFile && isRandom(segment)
      if (!isToken && !hasSecret(segment)) continue
      const start = index + offset + own
      spans.push({ start, end: start + segment.length, replacement: maskSegment(segment) })
    }
  }
  return spans
}

/** Saves the search for paths in most texts: a token is long, and a value follows a sign. */
const mayHaveSecret = /(?<!:\/)\/(?:[^\s/]{12}|[^\s/]*[=:(%])/
const eachSegment = /[^/\\]+/g

const segments = String.raw`(\/[^\s"'<>?#]*[^\s"'<>?#)\],.:;\\])`
/** In a tunnel of Restate Cloud, a path begins with the environment, the tunnel and the host behind it. */
const tunnel = String.raw`(?:\/[\w.-]{1,100}){2}\/https?\/[\w.-]{1,253}\/\d+`
const bareHost = String.raw`[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){1,9}(?::\d+)?`

/** A path follows a host, or begins a word. */
const path = new RegExp(
  String.raw`:\\*\/\\*\/[^\s/"']*(?:${tunnel})?${segments}?|(?<![^\s"'(<[=])(?:${bareHost})?${segments}`,
  'g',
)

/** The schemes of buckets and files. */
const storage = /\b(?:s3[an]?|gc?s|az|abfss?|wasbs?|r2|oss|hdfs|file)$/i
const extension = /\.[a-z][a-z\d]{1,6}$/

/** Many tokens have 40 hex digits too. Only the host or an earlier segment tells them apart. */
const looksLikeCommit = /^[\da-f]{40}$/
const placeOfToken =
  /(?:^|\/)(?:(?:web)?hooks?[./\\]|(?:(?:access|api|auth)[_-]?)?(?:key|secret|token)s?\\*\/|services\/T\w{1,20}\/B\w{1,20}\/)/i
