import { PreflightError } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import { mebibyte, pastLimit, waiverLimits } from '../file/limits.ts'
import { formatPath } from '../validation/refusal.ts'
import { maxWaivers, readWaivers, waiversVersion } from './read-waivers.ts'
import { waiverMistakes, type WaiverContext } from './waiver-entry.ts'
import { type Alias, type Document, isSeq, type Node, visit, type YAMLSeq } from 'yaml'

/** An entry of the waiver file. */
export type WaiverFields = Readonly<Record<string, unknown>> & { readonly id: string }

/**
 * Appends waivers to the text of a waiver file. Comments and the order are kept.
 * @throws PreflightError RP1014 if the file is invalid, RP1015 if an entry is invalid or its ID already exists, RP1026 if the file
 * would exceed a limit.
 */
export const withWaivers = (
  text: string,
  file: string,
  entries: readonly WaiverFields[],
  context: WaiverContext,
): string => {
  const { document, waivers } = readWaivers(text, file, context)
  if (waivers.length + entries.length > maxWaivers)
    throw refuseChange(pastLimit(file, waiverLimits, maxWaivers, 'waivers'))
  const taken = new Set(waivers.map(({ id }) => id))
  const mistakes = entries.flatMap((entry) => {
    const own = waiverMistakes(entry, context).map(({ path, reason }) =>
      path.length === 0 ? reason : `${formatPath(path)}: ${reason}`,
    )
    return taken.has(entry.id) ? [...own, `${file} already has a waiver with the ID ${entry.id}`] : own
  })
  if (mistakes.length > 0) throw new PreflightError('RP1015', mistakes.join('\n'), { target: file })
  if (document.contents === null) document.set('version', waiversVersion)
  if (waivers.length === 0) document.set('waivers', document.createNode(entries))
  else for (const entry of entries) listIn(document, file).add(document.createNode(entry))
  return verifyReadable(printed(document, text), file, context)
}

/**
 * Removes waivers, and the comments directly above them.
 * @throws PreflightError RP1014 if the file is invalid, RP1016 if there is no such waiver.
 */
export const withoutWaivers = (
  text: string,
  file: string,
  ids: ReadonlySet<string>,
  context: WaiverContext,
): string => {
  const { document, waivers } = readWaivers(text, file, context)
  const unknown = [...ids].find((id) => !waivers.some((waiver) => waiver.id === id))
  if (unknown !== undefined)
    throw new PreflightError('RP1016', `${file} has no waiver "${unknown}".`, { target: unknown })
  const sources = new Map<Alias, Node | undefined>()
  visit(document, { Alias: (_, alias) => void sources.set(alias, alias.resolve(document)) })
  const list = listIn(document, file)
  list.items = list.items.filter((_, index) => !ids.has(waivers[index]?.id ?? ''))
  // An anchor in a removed waiver moves to the first alias that needs it.
  visit(document, {
    Alias: (_, alias) => (alias.resolve(document) === sources.get(alias) ? undefined : sources.get(alias)),
  })
  return verifyReadable(printed(document, text), file, context)
}

/** The list that is written under `waivers`. */
const listIn = (document: Document, file: string): YAMLSeq => {
  const list = document.get('waivers')
  if (isSeq(list)) return list
  throw new PreflightError('RP1014', `${file}: \`waivers\` is a YAML alias. Write the list in its place.`, {
    target: file,
  })
}

/** Reasons are sentences and should stay on one line. The file keeps its line endings. */
const printed = (document: Document, original: string): string =>
  document.toString({ lineWidth: 0 }).replaceAll(/\r?\n/g, original.includes('\r\n') ? '\r\n' : '\n')

/** A file that we have written must never be refused, because no command could then change it back. */
const verifyReadable = (text: string, file: string, context: WaiverContext): string => {
  try {
    if (Buffer.byteLength(text) > waiverLimits.bytes)
      throw pastLimit(file, waiverLimits, waiverLimits.bytes / mebibyte, 'MiB')
    readWaivers(text, file, context)
    return text
  } catch (error) {
    throw PreflightError.is(error) && error.code === errorCodes.fileTooLarge ? refuseChange(error) : error
  }
}

const refuseChange = ({ message, target }: PreflightError): PreflightError =>
  new PreflightError('RP1026', `After this change, ${message} The file is unchanged.`, {
    ...(target !== null && { target }),
    fix: 'Accept a check with many findings as a whole, with `restate-preflight waiver add --check CHECK`. Then add the others.',
  })
