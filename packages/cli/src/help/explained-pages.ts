import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import {
  composeErrorPage,
  errorCatalogue,
  isErrorCode,
  statePage,
  clusterStates,
  nodeStates,
} from '@restate-preflight/core/host'

/** The build copies the pages of the reference next to the bundle. Without a build, those of the documentation are used. */
const copies = new URL('./reference/', import.meta.url)
const folder = existsSync(copies) ? copies : new URL('../../../../docs/reference/', import.meta.url)

/** The error codes and states that have a page. */
export const explainedWords: readonly string[] = [
  ...new Set([...Object.keys(errorCatalogue), ...clusterStates, ...nodeStates]),
]

/** The page of an error code or state as Markdown. */
export const explainedPage = async (word: string): Promise<string> =>
  isErrorCode(word)
    ? composeErrorPage(word, await readFile(new URL(`errors/${word}.md`, folder), 'utf8'))
    : statePage(word)

/** The names of the pages of the reference, such as `configuration`. */
export const referenceNames = async (): Promise<readonly string[]> =>
  (await readdir(folder)).flatMap((file) => /^(.+)\.md$/.exec(file)?.[1] ?? []).toSorted()

/** A page of `referenceNames` as Markdown. Outside of tables, a link to another one names the command that prints it. */
export const referencePage = async (name: string): Promise<string> =>
  (await readFile(new URL(`${name}.md`, folder), 'utf8')).replaceAll(/^[^|\n].*/gm, (line) =>
    line.replaceAll(/\]\((?:\.\/)?([\w-]+)\.md[^)]*\)/g, '$& (`explain $1`)'),
  )
