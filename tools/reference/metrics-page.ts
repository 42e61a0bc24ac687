import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { markdownTable } from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'

interface Family {
  readonly name: string
  readonly help: string
  readonly samples: readonly { readonly labels: object }[]
}

/** Their packages do not export these functions. */
interface Sources {
  readonly familiesOf: (report: unknown) => readonly Family[]
  readonly selfReport: () => unknown
  readonly createMetricsRenderer: (live: object, self: unknown) => Promise<() => Promise<string>>
}

/** A real audit that has figures of the metadata store and of handlers. */
const audit = 'e2e/fixtures/releases/fc05c720/report-failing.json.gz'
const commonLabels = ['cluster', 'address', 'profile', 'node']

/** `docs/reference/metrics.md`: the metrics of `check -o prometheus` and `serve`. */
export const metricsPage = async (root: string): Promise<string> => {
  const load = (file: string): Promise<Sources> => import(pathToFileURL(join(root, 'packages', file)).href)
  const { familiesOf } = await load('reporters/src/metrics/families.ts')
  const { selfReport } = await load('server/src/self-report.ts')
  const { createMetricsRenderer } = await load('server/src/http/metrics.ts')
  const families = familiesOf(JSON.parse(gunzipSync(readFileSync(join(root, audit))).toString()))
  const scrape = await createMetricsRenderer({ all: () => [] }, selfReport())
  const ofServe = (await scrape()).matchAll(/^# HELP restate_preflight_(\w+) (.+)$/gmu)
  return referencePage(
    { title: 'Metrics', from: 'packages/reporters/src/metrics/families.ts' },
    'All names start with `restate_preflight_`. A value that could not be read has no sample. See [how to scrape them](../how-to/use-prometheus.md). [The guard](guard.md) has its own metrics.',
    '## Results of a check',
    '`check -o prometheus` and `serve` publish these gauges. Each has the labels `cluster`, `address` and `profile`, and each `store_member_…` also has `node`. The metrics `store_…` need `serve` or an audit.',
    markdownTable(
      ['name', 'more labels', 'meaning'],
      families.map((family) => [code(family.name), listLabels(family), family.help]),
    ),
    '## Only in `serve`',
    markdownTable(
      ['name', 'meaning'],
      Array.from(ofServe, ([, name = '', help = '']) => [code(name), help]),
    ),
  )
}

const listLabels = ({ samples }: Family): string =>
  Object.keys(samples[0]?.labels ?? {})
    .filter((label) => !commonLabels.includes(label))
    .map(code)
    .join(', ')
