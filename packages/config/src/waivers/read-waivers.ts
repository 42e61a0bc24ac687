import { PreflightError } from '@restate-preflight/core'
import { isRecord, refuseUnknownVersion } from '@restate-preflight/core/host'
import type { Waiver, WaiverSet } from '@restate-preflight/engine'
import { withoutExtensions } from '../file/extensions.ts'
import { waiverLimits } from '../file/limits.ts'
import { parseYaml } from '../file/parse-yaml.ts'
import { shown } from '../mistake.ts'
import { firstLines, formatPath } from '../validation/refusal.ts'
import { readBaseline } from './baseline.ts'
import { waiverMistakes, waiverOf, type WaiverContext } from './waiver-entry.ts'
import { type Document, isMap, isNode, isSeq, type LineCounter } from 'yaml'

/** A parsed waiver file, with its text for changes. */
export interface ParsedWaivers extends WaiverSet {
  readonly document: Document
}

/** The version of the file format. */
export const waiversVersion = 1

/** With more waivers, change the settings of the checks instead. */
export const maxWaivers = 1_000

/**
 * Parses a waiver file or a baseline.
 * @throws PreflightError The errors of `readWaivers` and `readBaseline`.
 */
export const readWaiverSet = (text: string, file: string, context: WaiverContext): WaiverSet =>
  readBaseline(text, file) ?? readWaivers(text, file, context)

/**
 * Parses a waiver file.
 * @throws PreflightError RP1014 with the errors in it, RP1026 if it exceeds a limit, RP1225 if its format is newer.
 */
export const readWaivers = (text: string, file: string, context: WaiverContext): ParsedWaivers => {
  if (readBaseline(text, file) !== undefined)
    throw notWaivers(file, 'a baseline cannot be changed; name another file with --waivers')
  const parsed = parseYaml(text, file, waiverLimits)
  if ('reason' in parsed) throw notWaivers(file, parsed.reason, parsed.position?.line)
  const { document, lines } = parsed
  const value = withoutExtensions(parsed.value ?? {})
  if (!isRecord(value)) throw notWaivers(file, 'it does not contain a `waivers` list')
  refuseUnknownVersion(file, value['version'], waiversVersion)
  const stray = Object.keys(value).find((name) => name !== 'waivers' && name !== 'version')
  if (stray !== undefined) throw notWaivers(file, `unknown setting ${shown(stray)}; use waivers`)
  const list: unknown = value['waivers'] ?? []
  if (!Array.isArray(list)) throw notWaivers(file, '`waivers` is not a list')
  if (list.length > maxWaivers) throw notWaivers(file, `it has more than ${maxWaivers} waivers`)
  const waivers = new Map<string, Waiver>()
  const mistakes: string[] = []
  for (const [index, entry] of (list as readonly unknown[]).entries()) {
    const id = isRecord(entry) && typeof entry['id'] === 'string' ? entry['id'] : null
    const own = waiverMistakes(entry, context).map(({ path, reason }) =>
      path.length === 0 ? reason : `${formatPath(path)}: ${reason}`,
    )
    if (id !== null && waivers.has(id)) own.push(`duplicate waiver ID ${id}`)
    if (own.length === 0 && isRecord(entry)) waivers.set(id ?? '', waiverOf(entry))
    const place = `${placeOf(document, index, file, lines)}${id === null ? '' : ` (${id})`}`
    mistakes.push(...own.map((reason) => `${place}: ${reason}`))
  }
  if (mistakes.length > 0) throw new PreflightError('RP1014', firstLines(mistakes), { target: file })
  return { file, waivers: [...waivers.values()], document }
}

const notWaivers = (file: string, reason: string, line?: number): PreflightError =>
  new PreflightError('RP1014', `${file}${line === undefined ? '' : `:${line}`}: ${reason}`, { target: file })

const placeOf = (document: Document, index: number, file: string, lines: LineCounter): string => {
  const list = isMap(document.contents) ? document.get('waivers', true) : undefined
  const entry: unknown = isSeq(list) ? list.items[index] : undefined
  const range = isNode(entry) ? entry.range : undefined
  return range == null ? file : `${file}:${lines.linePos(range[0]).line}`
}
