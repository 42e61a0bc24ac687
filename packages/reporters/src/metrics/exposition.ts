import { compareText } from '@restate-preflight/core'
import { printable } from '../printable.ts'
import type { AllClustersReporter, Reporter } from '../reporter.ts'
import { familiesOf } from './families.ts'
import type { Family, MetricSample } from './family.ts'

const prefix = 'restate_preflight_'

/**
 * Prometheus text format 0.0.4. Samples have no timestamps, because the textfile collector rejects them. The end of the run is a
 * separate gauge.
 */
export const prometheus: Reporter = (report) => exposition(familiesOf(printable(report)))

/** The same for all clusters. All samples of a metric must follow each other. */
export const allPrometheus: AllClustersReporter = ({ reports }) => {
  const families = reports.flatMap((report) => familiesOf(printable(report)))
  return exposition(
    [...Map.groupBy(families, ({ name }) => name).values()].flatMap(([first, ...others]) =>
      first === undefined
        ? []
        : [{ ...first, samples: [first, ...others].flatMap(({ samples }) => samples) }],
    ),
  )
}

const exposition = (families: readonly Family[]): string =>
  families
    .filter(({ samples }) => samples.length > 0)
    .flatMap((family) => [
      ...headLines(family),
      ...family.samples.map((sample) => sampleLine(family, sample)),
    ])
    .map((line) => `${line}\n`)
    .join('')

const headLines = ({ name, help }: Family): readonly string[] => [
  `# HELP ${prefix}${name} ${help}`,
  `# TYPE ${prefix}${name} gauge`,
]

const sampleLine = ({ name }: Family, { labels, value }: MetricSample): string => {
  const pairs = Object.entries(labels)
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([label, text]) => `${label}="${escapeLabel(text)}"`)
  return `${prefix}${name}{${pairs.join(',')}} ${value}`
}

const escapeLabel = (text: string): string =>
  text.toWellFormed().replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
