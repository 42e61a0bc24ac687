import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import {
  composeErrorPage,
  errorCatalogue,
  isErrorCode,
  statePage,
  clusterStates,
  nodeStates,
} from '@restate-preflight/core/host'

/** The build copies the pages of the error codes next to the bundle. Without a build, those of the documentation are used. */
const copies = new URL('./errors/', import.meta.url)
const folder = existsSync(copies) ? copies : new URL('../../../../docs/reference/errors/', import.meta.url)

/** The error codes and states that have a page. */
export const explainedWords: readonly string[] = [
  ...new Set([...Object.keys(errorCatalogue), ...clusterStates, ...nodeStates]),
]

/** The page of an error code or state as Markdown. */
export const explainedPage = async (word: string): Promise<string> =>
  isErrorCode(word)
    ? composeErrorPage(word, await readFile(new URL(`${word}.md`, folder), 'utf8'))
    : statePage(word)
