import { agree, type NameOf, nodeNames } from '@restate-preflight/core'
import { diffContents, type MetadataContents } from './metadata/diff.ts'
import { isNumberedAddress, isTokenAddress, withoutTokens } from '../redact/tokens.ts'
import { reportSchemaVersion, type Report } from '../report/report.ts'
import { compareReports } from './compare-reports.ts'
import { differenceAreas, type ComparedSide, type Difference, type DiffReport } from './difference.ts'

/** One side of a comparison. */
export interface ComparedRun {
  readonly name: string
  readonly kind: ComparedSide['kind']
  readonly report: Report
  /** The contents of the metadata store; null for a report, which does not contain them. */
  readonly contents: MetadataContents | null
}

/** Further differences are counted, not listed. */
const maxDifferences = 1000

/**
 * Compares two states of a cluster: its lifecycle, nodes, partitions, logs, check results and findings. Times, ages and costs always
 * differ and are ignored.
 */
export const compare = (before: ComparedRun, after: ComparedRun): DiffReport => {
  const named = namesAreComparable(before.report, after.report)
  const hasMetadata = before.contents !== null && after.contents !== null
  const nodes = named ? nodesOf(before, after) : []
  const nameOf = nodeNames(nodes.map(({ id, name }) => ({ key: id, name })))
  const reported = compareReports(before.report, after.report, { named, hasMetadata, nameOf })
  const silent = [before, after].filter(isSilent)
  const differences = [...reported, ...metadataDifferences(before, after, nameOf)]
    .filter((difference) => named || !isOnlyNaming(difference))
    .filter(({ area, what }) => silent.length === 0 || (area === 'cluster' && knownWithoutNodes.has(what)))
    .toSorted((a, b) => rankOf(a) - rankOf(b))
  return {
    schemaVersion: reportSchemaVersion,
    before: sideOf(before),
    after: sideOf(after),
    sameCluster: sameCluster(before.report, after.report),
    nodes,
    differences: differences.slice(0, maxDifferences),
    omitted: Math.max(differences.length - maxDifferences, 0),
    notCompared: [
      ...(named ? [] : ['names and addresses, because they were replaced differently in the captures']),
      ...silent.map(({ name }) => `nodes and their data, because no node of ${name} answered`),
      ...(silent.length > 0 ? [] : withoutMetadata(before, after)),
    ],
  }
}

/** The nodes of both sides. If a node was renamed, the later name is used. */
const nodesOf = (...sides: readonly ComparedRun[]): DiffReport['nodes'] => [
  ...new Map(
    sides
      .flatMap(({ report }) => report.cluster.nodes)
      .map(({ id, name, address }) => [id, { id, name, address }]),
  ).values(),
]

/** If no node answers, missing items are unknown, not removed. */
const isSilent = ({ report: { cluster } }: ComparedRun): boolean => cluster.lifecycle.state === 'no-contact'

/** Properties that are known even if no node answers. */
const knownWithoutNodes: ReadonlySet<string> = new Set(['state', 'verdict'])

const withoutMetadata = (...sides: readonly ComparedRun[]): readonly string[] => {
  const without = sides.filter(({ contents }) => contents === null).map(({ name }) => name)
  return without.length === 0
    ? []
    : [
        `the metadata in detail, because ${without.join(' and ')} ${agree(without.length, 'does', 'do')} not contain it`,
      ]
}

const rankOf = ({ area }: Difference): number => differenceAreas.indexOf(area)

const metadataDifferences = (
  before: ComparedRun,
  after: ComparedRun,
  nameOf: NameOf,
): readonly Difference[] => {
  if (before.contents === null || after.contents === null) return []
  return diffContents(before.contents, after.contents, nameOf).map(
    ({ subject, what, before: old, after: now }) => ({
      area: subject.kind,
      id: subject.id,
      what,
      before: old,
      after: now,
    }),
  )
}

/** Properties whose values are redacted. */
const namingProperties: ReadonlySet<string> = new Set(['name', 'name lookup', 'address', 'location'])

/** Whether redaction alone could explain the difference. */
const isOnlyNaming = ({ what, before, after }: Difference): boolean =>
  namingProperties.has(what) ||
  (before !== null && after !== null && withoutTokens(before) === withoutTokens(after))

/**
 * Tokens can be compared only if both reports were redacted with the same key. In this case, some tokens are equal. With `--redact drop`, names
 * are numbered in each report, so equal tokens mean nothing.
 */
const namesAreComparable = (before: Report, after: Report): boolean => {
  const [old, now] = [addressesIn(before), addressesIn(after)]
  const all = [...old, ...now]
  if (all.some(isNumberedAddress)) return false
  return !all.some(isTokenAddress) || old.some((address) => now.includes(address))
}

const addressesIn = ({ cluster, run }: Report): readonly string[] => [
  ...run.addresses,
  ...cluster.nodes.map(({ address }) => address),
]

const sideOf = ({ name, kind, report }: ComparedRun): ComparedSide => ({
  name,
  kind,
  takenAt: report.run.startedAt,
  cluster: { name: report.cluster.name, fingerprint: report.cluster.fingerprint },
  verdict: report.verdict,
})

const sameCluster = (before: Report, after: Report): boolean | null => {
  const [old, now] = [before.cluster.fingerprint, after.cluster.fingerprint]
  return old === null || now === null ? null : old === now
}
