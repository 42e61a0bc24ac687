import { isToken, type Tokens } from './tokens.ts'

/** Replaces names and addresses in sentences. */
export interface TextRedaction {
  /** For texts of other programs: also replaces quoted words, host names and paths. */
  theirs(text: string): string
  /** For texts of restate-preflight: replaces only addresses and known names. */
  ours(text: string): string
}

/** Names from dedicated fields, with their tokens. */
export type KnownNames = ReadonlyMap<string, string>

const url = String.raw`\b[a-z][a-z0-9+.-]*://(?:\[[^\]\s]*\])?[^\s\]"'\x60<>(),;]*`
const unix = String.raw`\bunix:[^\s\]"'\x60<>(),;]+`
const ipv4 = String.raw`(?<![\w.-])\d{1,3}(?:\.\d{1,3}){3}(?![\w-])`
/** Node.js writes the port directly after the address. After a shortened one, only a port with five digits can be recognized. */
const ipv6 = String.raw`(?<![\w:.])(?:(?:[0-9a-f]{1,4}:){7}[0-9a-f]{1,4}(?=:\d{1,5}(?![\w:])|(?![\w:]))|(?:[0-9a-f]{1,4}(?::[0-9a-f]{1,4})*)?::(?:[0-9a-f]{1,4}(?::[0-9a-f]{1,4})*)?(?=:\d{5}(?![\w:])|(?![\w:])))`
/** Single quotes are also apostrophes, so they can only enclose one word. */
const quoted = String.raw`"[^"\n]+"|\x60[^\x60\n]+\x60|(?<!\w)'[^'\s]+'(?!\w)`
const hostName = String.raw`(?<![\w@/.-])(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+[a-z]{2,}(?![\w-])`
const path = String.raw`(?<![\w:/.])/[\w.@-]+(?:/[\w.@-]+)+/?`

/** Settings and source files of Restate that look like host names. */
const wordsWithDots = /^(?:metadata-client\.|networking\.|[\w.-]+\.(?:rs|json|toml|yaml|yml|md|proto)$)/i

/** Creates the redaction of sentences that may contain these names. */
export const textRedaction = (tokens: Tokens, known: KnownNames): TextRedaction => {
  const names = [...known.keys()]
    .toSorted((a, b) => b.length - a.length)
    // Case-sensitive, because n1 may be the name of N3.
    .map((name) => `(?-i:(?<![\\w-])${RegExp.escape(name)}(?![\\w-]))`)
  const replaced = (found: string): string => {
    const name = known.get(found)
    if (name !== undefined) return name
    if (isToken(found) || wordsWithDots.test(found)) return found
    const [first = ''] = found
    if (`"'\``.includes(first)) {
      const inner = found.slice(1, -1)
      return `${first}${known.get(inner) ?? (isToken(inner) ? inner : tokens.opaque(inner))}${first}`
    }
    if (first === '/') return tokens.opaque(found)
    return /^unix:|:\/\//i.test(found) ? addressIn(found, tokens) : tokens.host(found)
  }
  const replacing = (patterns: readonly string[]) => {
    const pattern = new RegExp(patterns.join('|'), 'gi')
    return (text: string) => text.replace(pattern, replaced)
  }
  return {
    theirs: replacing([url, unix, ...names, quoted, ipv4, ipv6, hostName, path]),
    ours: replacing([url, unix, ...names, ipv4, ipv6]),
  }
}

/** A sentence can continue directly after an address. */
const addressIn = (found: string, tokens: Tokens): string => {
  const [, address = found, rest = ''] = /^(.*?)([.:!?]*)$/s.exec(found) ?? []
  return `${tokens.address(address)}${rest}`
}
