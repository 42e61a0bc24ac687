import {
  composeErrorPage,
  errorCatalogue,
  isErrorCode,
  statePage,
  clusterStates,
  nodeStates,
} from '@restate-preflight/core/host'
import { readManualFile } from './manual.ts'

/** The error codes and states that have a page. */
export const explainedWords: readonly string[] = [
  ...new Set([...Object.keys(errorCatalogue), ...clusterStates, ...nodeStates]),
]

/** The page of an error code or state as Markdown. */
export const explainedPage = async (word: string): Promise<string> =>
  isErrorCode(word)
    ? composeErrorPage(word, await readManualFile(`reference/errors/${word}.md`))
    : statePage(word)
