import { readFileSync } from 'node:fs'
import { parse } from 'yaml'

/** A command line of `fixtures/releases/results.yaml`, with its exit codes. */
export interface Result {
  readonly cluster: string
  readonly run: string
  /** By release. */
  readonly earlier: Readonly<Record<string, number>>
  readonly today: number
  /** The title of its line on the upgrade page, or in `corrected-results.md`. */
  readonly corrected: string | undefined
}

interface Table {
  readonly releases: readonly string[]
  readonly files: Readonly<Record<string, string>>
  readonly clusters: Readonly<Record<string, string>>
}

const table = parse(
  readFileSync(new URL('../../fixtures/releases/results.yaml', import.meta.url), 'utf8'),
) as Table

const resultOf = (cluster: string, line: string): Result => {
  const [numbers = '', run = '', corrected] = line.split(/ {2}(?:# )?/u)
  const codes = numbers.split(' ').map(Number)
  if (codes.length !== table.releases.length + 1) throw new Error(`Wrong number of exit codes: ${line}`)
  const earlier = table.releases
    .map((release, index) => [release, Number(codes[index])] as const)
    .filter(([, code]) => !Number.isNaN(code))
  return { cluster, run, earlier: Object.fromEntries(earlier), today: Number(codes.at(-1)), corrected }
}

/** The files in the working directory of the commands, by name. */
export const resultFiles: Table['files'] = table.files

export const results: readonly Result[] = Object.entries(table.clusters).flatMap(([cluster, lines]) =>
  lines
    .trim()
    .split('\n')
    .map((line) => resultOf(cluster, line)),
)
