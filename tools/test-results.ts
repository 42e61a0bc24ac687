import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** What `vitest.base.ts` stores for each test file. */
export interface Result {
  readonly file: string
  /** The folder of the package that runs the file. */
  readonly project: string
  /** The command that runs only this file. */
  readonly command: string
  readonly ms: number
  readonly states: readonly string[]
  readonly failures: readonly string[]
  /** The annotations of its tests. */
  readonly notes?: readonly string[]
  /** For each skipped test, its reason, or else its name. */
  readonly skips?: readonly string[]
}

export const resultsFolder: string = join(import.meta.dirname, '../.vitest/results')

/** The results of the test files that have ended, the slowest first. */
export const readResults = (): readonly Result[] =>
  globSync('**/*.json', { cwd: resultsFolder })
    .map((name) => JSON.parse(readFileSync(join(resultsFolder, name), 'utf8')) as Result)
    .toSorted((a, b) => b.ms - a.ms)

/** `12 tests in 3 files (11 passed, 0 failed, 1 skipped)` */
export const describeTotals = (results: readonly Result[]): string => {
  const states = results.flatMap((result) => result.states)
  const counts = ['passed', 'failed', 'skipped'].map(
    (wanted) => `${states.filter((state) => state === wanted).length} ${wanted}`,
  )
  return `${states.length} tests in ${results.length} files (${counts.join(', ')})`
}
