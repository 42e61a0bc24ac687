import type { NameOf } from '@restate-preflight/core'
import { type Property, sideBySide } from '@restate-preflight/core/host'
import type { NodeReport, Report } from '../report/report.ts'
import { type Change, type ChangeKind, listChanges, toRelease } from './change.ts'

/** What two reports show of the cluster, its nodes and its releases. A value that one of them has not read is not a change. */
export const compareOverview = (before: Report, after: Report, nameOf: NameOf): readonly Change[] => {
  const compare = (read: readonly Reading<Report>[]): readonly Property[] => readBoth(read, before, after)
  const cluster = { area: 'cluster', id: 'cluster', subject: 'cluster' } as const
  const readVoters = ({ cluster }: Report): string | undefined =>
    cluster.metadata?.members.map(nameOf).join(', ')
  return [
    ...listChanges({ ...cluster, kind: 'cluster' }, compare(identity)),
    ...listChanges({ ...cluster, kind: 'metadata' }, compare([...layout, ['voters', readVoters]])),
    ...listChanges({ kind: 'tool', area: 'setting', id: 'run', subject: 'run' }, compare(tool)),
    ...compareNodes(before, after, nameOf),
    ...compareReleases(before, after),
  ]
}

/** A property, and how to read it. Null or undefined if it is not known. */
type Reading<Source> = readonly [what: string, read: (source: Source) => string | number | null | undefined]

const readBoth = <Source>(
  all: readonly Reading<Source>[],
  before: Source,
  after: Source,
): readonly Property[] =>
  all.flatMap(([what, read]) => {
    const [old, now] = [read(before), read(after)]
    return old == null || now == null ? [] : [[what, String(old), String(now)] as const]
  })

const identity: readonly Reading<Report>[] = [
  ['state', ({ cluster }) => cluster.lifecycle.state],
  ['name', ({ cluster }) => cluster.name],
  ['fingerprint', ({ cluster }) => cluster.fingerprint],
]

const layout: readonly Reading<Report>[] = [
  ['number of partitions', ({ cluster }) => cluster.partitions?.count],
  [
    'partition replication',
    ({ cluster: { partitions } }) => partitions && (partitions.replication ?? 'everywhere'),
  ],
  ['log provider', ({ cluster: { logs } }) => logs && `${logs.provider} ${logs.replication ?? ''}`.trim()],
]

const tool: readonly Reading<Report>[] = [
  ['restate-preflight', ({ tool: { version } }) => version],
  ['profile', ({ run }) => run.profile],
]

const ofNodes: readonly (readonly [ChangeKind, readonly Reading<NodeReport>[]])[] = [
  ['node', [['state', ({ state }) => state]]],
  ['version', [['Restate', ({ version }) => version]]],
  ['restart', [['generation', ({ generation }) => generation]]],
  [
    'metadata',
    [
      ['name', ({ name }) => name],
      // The address through which a node was read depends on how the user has spelled it.
      ['address', ({ registered }) => registered?.address],
      ['location', ({ registered, location }) => registered && (location || 'none')],
      ['roles', ({ roles }) => roles.join(', ') || null],
      ['storage state', ({ registered }) => registered?.storageState],
      ['worker state', ({ registered }) => registered?.workerState],
    ],
  ],
]

/** Only nodes_config lists all nodes. A run that has not read it knows those at its addresses. */
const compareNodes = (before: Report, after: Report, nameOf: NameOf): readonly Change[] => {
  const listNodes = ({ cluster }: Report): readonly NodeReport[] =>
    cluster.nodes.filter(({ id }) => /^N\d+$/.test(id))
  const areComplete = before.cluster.fingerprint !== null && after.cluster.fingerprint !== null
  return sideBySide(listNodes(before), listNodes(after), ({ id }) => id).flatMap(([old, now]) => {
    const id = (now ?? old)?.id ?? ''
    const about = { area: 'node', id, subject: nameOf(id) } as const
    if (old !== null && now !== null)
      return ofNodes.flatMap(([kind, read]) => listChanges({ ...about, kind }, readBoth(read, old, now)))
    return areComplete
      ? listChanges({ ...about, kind: 'node' }, [['node', old && old.address, now && now.address]])
      : []
  })
}

/** A report lists only the latest registrations, so it cannot show that one was removed. */
const compareReleases = (before: Report, after: Report): readonly Change[] => {
  const [old, now] = [before, after].map(({ cluster }) => cluster.services?.registrations)
  if (old === undefined || now === undefined) return []
  const latest = old[0]?.registeredAt ?? ''
  return now
    .filter(({ registeredAt }) => registeredAt > latest)
    .toReversed()
    .map(toRelease)
}
