import { join } from 'node:path'
import { execa } from 'execa'
import { parseAllDocuments } from 'yaml'
import { repository } from './action-runner.ts'
import { program } from './program.ts'

export const chartFolder = join(repository, 'charts/restate-preflight')

/** Why tests of the chart are skipped. */
export const noHelm = program('Helm', 'helm').skip

/** Runs a command of Helm that needs no cluster, and gives it none. Returns stdout. */
export const helm = async (args: readonly string[], input = ''): Promise<string> =>
  (await execa('helm', args, { input, env: { KUBECONFIG: '/dev/null' }, timeout: 60_000 })).stdout

export interface Rendered {
  readonly kind: string
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> }
  readonly data?: Readonly<Record<string, string>>
  readonly spec?: Readonly<Record<string, unknown>>
  readonly [field: string]: unknown
}

/** The objects of a release with these values, and an image. */
export const render = async (
  values: object = {},
  { release = 'restate-preflight', namespace = 'restate' } = {},
): Promise<readonly Rendered[]> => {
  const input = JSON.stringify({ image: { repository: 'registry.example/restate-preflight' }, ...values })
  const text = await helm(['template', release, chartFolder, '-n', namespace, '--values', '-'], input)
  return parseAllDocuments(text, { version: '1.1' }).flatMap((document) => {
    if (document.errors[0] !== undefined) throw document.errors[0]
    return (document.toJS() as Rendered | null) ?? []
  })
}
