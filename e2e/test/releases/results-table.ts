import { readFileSync } from 'node:fs'
import { parse } from 'yaml'

/** A command line of `fixtures/releases/results.yaml`, with its exit code. */
export interface Result {
  readonly cluster: string
  readonly run: string
  readonly exitCode: number
}

interface Table {
  readonly files: Readonly<Record<string, string>>
  readonly clusters: Readonly<Record<string, string>>
}

const table = parse(
  readFileSync(new URL('../../fixtures/releases/results.yaml', import.meta.url), 'utf8'),
) as Table

const resultOf = (cluster: string, line: string): Result => {
  const [code = '', run = ''] = line.split('  ')
  return { cluster, run, exitCode: Number(code) }
}

/** The files in the working directory of the commands, by name. */
export const resultFiles: Table['files'] = table.files

export const results: readonly Result[] = Object.entries(table.clusters).flatMap(([cluster, lines]) =>
  lines
    .trim()
    .split('\n')
    .map((line) => resultOf(cluster, line)),
)
