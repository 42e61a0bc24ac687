import { agree, nodeNames } from '@restate-preflight/core'
import { isNumberedAddress, isTokenAddress, withoutTokens } from '../redact/tokens.ts'
import { reportSchemaVersion, type Report } from '../report/report.ts'
import { type Change, countRoutine, rankChanges, toLines } from './change.ts'
import { type ComparedState, compareStates, type RecordedChanges } from './compare-states.ts'
import type { ComparedSide, DiffReport } from './difference.ts'

/** One side of a comparison. */
export interface ComparedRun extends ComparedState {
  readonly name: string
  readonly kind: ComparedSide['kind']
  readonly report: Report
  /** False if the grade of the report is not that of the cluster. Default true. */
  readonly isGraded?: boolean
}

/** Further differences are counted, not listed. */
const maxDifferences = 1000

/** The report of `diff` and `history diff`. `recorded` are the changes that a history has between the two runs. */
export const compare = (before: ComparedRun, after: ComparedRun, recorded?: RecordedChanges): DiffReport => {
  const named = namesAreComparable(before.report, after.report)
  const nodes = named ? nodesOf(before, after) : []
  const nameOf = nodeNames(nodes.map(({ id, name }) => ({ key: id, name })))
  const silent = [before, after].filter(isSilent)
  const isRecorded = new Set([...(recorded?.events ?? []), ...(recorded?.findings ?? [])])
  const changes = compareStates(before, after, { nameOf, recorded })
    .filter((change) => named || !isOnlyNaming(change))
    .filter((change) => silent.length === 0 || change.kind === 'cluster' || isRecorded.has(change))
  const all = rankChanges(changes)
  const listed = all.slice(0, maxDifferences)
  return {
    schemaVersion: reportSchemaVersion,
    before: sideOf(before),
    after: sideOf(after),
    sameCluster: sameCluster(before.report, after.report),
    nodes,
    differences: listed.map(({ kind, area, id, what, before: old, after: now }) => ({
      kind,
      area,
      id,
      what,
      before: old,
      after: now,
    })),
    lines: toLines(listed),
    routineChanges: countRoutine(changes),
    omitted: all.length - listed.length,
    notCompared: [
      ...(named ? [] : ['names and addresses, because they were replaced differently in the captures']),
      ...silent.map(({ name }) => `nodes and their data, because no node of ${name} answered`),
      ...(silent.length > 0 || recorded !== undefined ? [] : withoutMetadata(before, after)),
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

const withoutMetadata = (...sides: readonly ComparedRun[]): readonly string[] => {
  const without = sides.filter(({ contents }) => contents == null).map(({ name }) => name)
  return without.length === 0
    ? []
    : [
        `the metadata in detail, because ${without.join(' and ')} ${agree(without.length, 'does', 'do')} not contain it`,
      ]
}

/** Properties whose values are redacted. */
const namingProperties: ReadonlySet<string> = new Set(['name', 'name lookup', 'address', 'location'])

/** Whether redaction alone could explain the difference. */
const isOnlyNaming = ({ what, before, after }: Change): boolean =>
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

const sideOf = ({ name, kind, report, isGraded = true }: ComparedRun): ComparedSide => ({
  name,
  kind,
  takenAt: report.run.startedAt,
  cluster: { name: report.cluster.name, fingerprint: report.cluster.fingerprint },
  verdict: report.verdict,
  grade: isGraded ? report.grade.letter : null,
})

const sameCluster = (before: Report, after: Report): boolean | null => {
  const [old, now] = [before.cluster.fingerprint, after.cluster.fingerprint]
  return old === null || now === null ? null : old === now
}
