import { nearestWord } from '@restate-preflight/config'
import { PreflightError, type Plugin } from '@restate-preflight/core'
import { composeCheckPage, pluginOf, readPage } from '@restate-preflight/core/host'

/** The documentation of a check as Markdown; null if no plugin has this check. */
export const checkPage = async (plugins: readonly Plugin[], id: string): Promise<string | null> => {
  const check = plugins.flatMap(({ checks }) => checks).find((each) => each.id === id)
  if (check === undefined) return null
  const plugin = plugins.find(({ namespace }) => namespace === pluginOf(id))
  const { text = '', missingFile } = await readPage(plugin, id)
  const note = missingFile === undefined ? '' : `\n\nThe page of this check is missing: \`${missingFile}\``
  return readablePage(`${composeCheckPage(check, text).trimEnd()}${note}`)
}

/** The ids of all checks. */
export const checkIds = (plugins: readonly Plugin[]): readonly string[] =>
  plugins.flatMap(({ checks }) => checks.map(({ id }) => id))

/** The error for an unknown check, with a suggestion. */
export const noSuchCheck = (id: string, known: readonly string[]): PreflightError =>
  new PreflightError('RP1002', `There is no check "${id}".${nearestHint(id, known)}`, { target: id })

/** ` Did you mean "health/node-alive"?`, or an empty string. The second part of a check ID is enough for a suggestion. */
export const nearestHint = (word: string, known: readonly string[]): string => {
  const nearest =
    known.find((each) => each.endsWith(`/${word}`)) ??
    nearestWord(word, known) ??
    known.find((each) => each.startsWith(word))
  return nearest === undefined ? '' : ` Did you mean "${nearest}"?`
}

/** Removes comments, which not every viewer hides. */
const readablePage = (page: string): string => `${page.replaceAll(/^<!--.*-->\n+/gm, '').trim()}\n`
