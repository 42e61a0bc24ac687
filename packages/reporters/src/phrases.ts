import type { Grade, Report, Verdict } from '@restate-preflight/engine'
import { agree, type Target } from '@restate-preflight/core'
import { nameClusterNodes } from './node-names.ts'
import { listed } from './screen/layout.ts'

/** The name in the configuration, because many clusters keep Restate's default name. Otherwise the cluster's own name, or its address. */
export const clusterTitle = ({ cluster, run }: Pick<Report, 'cluster' | 'run'>): string => {
  const configured = run.isFromFile === true ? null : run.cluster
  return configured ?? cluster.name ?? `Restate at ${run.addresses[0] ?? 'no address'}`
}

/** What the gate has decided with each verdict. */
export const decisionWords: Readonly<Record<Verdict, string>> = {
  ok: 'passed',
  degraded: 'passed',
  failing: 'failed',
  inconclusive: 'inconclusive',
}

export const gradeText = ({ letter, score, wouldBe }: Grade): string => {
  if (letter !== null) return `grade ${letter} ${score}`
  return wouldBe === null ? 'grade withheld' : `grade withheld (at best ${wouldBe.letter} ${wouldBe.score})`
}

/** The symbols of the verdicts. */
export const verdictGlyphs: Readonly<Record<Verdict, string>> = {
  ok: '✓',
  degraded: '▲',
  failing: '✗',
  inconclusive: '?',
}

/** The colors of the verdicts. */
export const verdictTones: Readonly<Record<Verdict, 'good' | 'warning' | 'bad'>> = {
  ok: 'good',
  degraded: 'warning',
  failing: 'bad',
  inconclusive: 'warning',
}

/** `nodes n1 (N2), n3 (N3); partition 4`. The target `cluster` is not shown. */
export const targetText = (targets: readonly Target[], report: Pick<Report, 'cluster'>): string => {
  const name = nameClusterNodes(report)
  return [...Map.groupBy(targets, ({ kind }) => kind)]
    .filter(([kind]) => kind !== 'cluster')
    .map(([kind, own]) => {
      const ids = own.map(({ id }) => (kind === 'node' ? name(id) : id))
      return `${agree(own.length, ...nouns[kind])} ${listed(ids)}`
    })
    .join('; ')
}

const nouns: Readonly<Record<Target['kind'], readonly [string, string]>> = {
  cluster: ['cluster', 'clusters'],
  address: ['address', 'addresses'],
  node: ['node', 'nodes'],
  partition: ['partition', 'partitions'],
  log: ['log', 'logs'],
  'metadata-key': ['metadata key', 'metadata keys'],
}
