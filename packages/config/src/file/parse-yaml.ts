import { PreflightError } from '@restate-preflight/core'
import {
  type Alias,
  CST,
  type Document,
  isAlias,
  isCollection,
  isPair,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  parseDocument,
  visit,
} from 'yaml'
import type { ParseFailure } from '../position/parse-failure.ts'
import { type FileLimits, maxDepth, pastLimit } from './limits.ts'

/** A parsed YAML file. */
export interface Yaml {
  readonly value: unknown
  readonly document: Document
  readonly lines: LineCounter
}

/**
 * Parses YAML with anchors, aliases and merge keys (`<<`), or returns why it is invalid. `tags` are accepted in addition to those of YAML.
 * @throws PreflightError RP1026.
 */
export const parseYaml = (
  text: string,
  label: string,
  limits: FileLimits,
  tags: readonly string[] = [],
): Yaml | ParseFailure => {
  refuseManyTokens(text, label, limits)
  const lines = new LineCounter()
  // The parser's own search for duplicate keys takes quadratic time.
  const options = {
    lineCounter: lines,
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'error',
  } as const
  const document = withoutStackTraces(() => parseDocument(text, options))
  const failure = ({ reason, offset }: Problem): ParseFailure => {
    const { line, col } = lines.linePos(offset)
    return {
      reason: `${reason}${hintFor(text.split('\n')[line - 1] ?? '')}`,
      position: { line, column: col },
    }
  }
  if (document.errors.some(({ code }) => code === 'RESOURCE_EXHAUSTION'))
    throw pastLimit(label, limits, maxDepth, 'levels of nesting')
  const error =
    document.errors[0] ??
    document.warnings.find(
      ({ code, pos }) => code === 'TAG_RESOLVE_FAILED' && !tags.includes(text.slice(...pos)),
    )
  if (error !== undefined)
    return failure({ reason: reasons[error.code] ?? error.message, offset: error.pos[0] })
  try {
    refuseLarge(document, new Map(), label, limits)
    const { sources, problems } = inspect(document)
    if (problems[0] !== undefined) return failure(problems[0])
    refuseLarge(document, sources, label, limits)
    return { value: document.toJS({ maxAliasCount: -1 }), document, lines }
  } catch (cause) {
    if (PreflightError.is(cause) || !(cause instanceof Error)) throw cause
    return { reason: cause.message, position: null }
  }
}

interface Problem {
  readonly reason: string
  readonly offset: number
}

/** Replaces messages that address the users of the library. */
const reasons: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'the file contains more than one YAML document; remove this ---',
}

/** The parser creates an error for each invalid token, and their stack traces would take most of its time and memory. */
const withoutStackTraces = <T>(action: () => T): T => {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    return action()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}

const maxLines = 100_000
/** The parser searches all earlier aliases for the anchor of each one. */
const maxAliases = 5_000
/** A key, a colon, a value and a comma. */
const tokensPerValue = 4

/** The parser needs about 1 kB for each token, so they are counted first. */
const refuseManyTokens = (text: string, label: string, limits: FileLimits): void => {
  let [lines, aliases, others] = [0, 0, 0]
  for (const token of new Lexer().lex(text)) {
    const type = CST.tokenType(token)
    if (type === 'newline') lines++
    else if (type === 'alias') aliases++
    else if (type !== 'space' && type !== 'comment' && type !== 'scalar') others++
    if (lines > maxLines) throw pastLimit(label, limits, maxLines, 'lines')
    if (aliases > maxAliases) throw pastLimit(label, limits, maxAliases, 'aliases')
    if (others > limits.values * tokensPerValue) throw pastLimit(label, limits, limits.values, 'values')
  }
}

/** Finds the node that each alias refers to, unknown aliases and duplicate keys. */
const inspect = (
  document: Document,
): { readonly sources: ReadonlyMap<Alias, Node>; readonly problems: readonly Problem[] } => {
  const anchors = new Map<string, Node>()
  const sources = new Map<Alias, Node>()
  const problems: Problem[] = []
  const report = (node: Node, reason: string): void =>
    void problems.push({ reason, offset: node.range?.[0] ?? 0 })
  visit(document, {
    Node: (_, node, parents) => {
      if (isAlias(node)) {
        const source = anchors.get(node.source)
        if (source === undefined)
          report(node, `unknown YAML alias *${node.source}. Put text that starts with * in quotes`)
        else if (parents.includes(source))
          report(node, `the YAML alias *${node.source} is inside its own anchor`)
        else sources.set(node, source)
      } else if (node.anchor !== undefined) anchors.set(node.anchor, node)
      const names = new Set<string>()
      for (const item of isCollection(node) ? node.items : []) {
        if (!isPair(item) || !isScalar(item.key)) continue
        const name = String(item.key.value)
        if (names.has(name)) report(item.key, `duplicate key "${item.key.source ?? name}"`)
        names.add(name)
      }
    },
  })
  return { sources, problems }
}

/** Counts the values as if each alias were a copy, because a few nested aliases can stand for billions of values. */
const refuseLarge = (
  document: Document,
  sources: ReadonlyMap<Alias, Node>,
  label: string,
  limits: FileLimits,
): void => {
  const copies = sources.size === 0 ? '' : ', with aliases expanded'
  let values = 0
  let characters = 0
  const count = (node: unknown, depth: number): void => {
    if (isAlias(node)) return count(sources.get(node), depth)
    if (isPair(node)) {
      // Plain keys do not count as values.
      if (isScalar(node.key)) values--
      count(node.key, depth)
      return count(node.value, depth)
    }
    if (isScalar(node)) characters += node.source?.length ?? 0
    if (characters > limits.bytes) throw pastLimit(label, limits, limits.bytes, `characters${copies}`)
    if (++values > limits.values) throw pastLimit(label, limits, limits.values, `values${copies}`)
    if (!isCollection(node)) return
    if (depth === maxDepth) throw pastLimit(label, limits, maxDepth, 'levels of nesting')
    for (const item of node.items) count(item, depth + 1)
  }
  count(document.contents, 0)
}

/** What text that was copied from a web page often has. A no-break space looks like a space. */
const hintFor = (line: string): string => {
  if (line.startsWith('```')) return '; remove the lines with ```, which belong to Markdown'
  if (/:\s+(?:\*\S* +[\d*]|@[a-z]+ly\b)/u.test(line)) return '; put the cron expression in quotes'
  if (/[[{,]\s*(?:[\w-]+:\s+)?[^\s'"]*\$\{/u.test(line)) return '; put the value with ${…} in quotes'
  return line.includes('\u00A0') ? '; the line contains a no-break space' : ''
}
