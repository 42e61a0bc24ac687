import type { Member } from '@restate-preflight/core/model'
import type { Report } from '@restate-preflight/engine'
import type { Family, MetricSample } from './family.ts'

/** The figures of the metadata store, if the run has read them. */
export const storeFamilies = (
  { store, metadata, nodes }: Report['cluster'],
  labels: MetricSample['labels'],
): readonly Family[] => {
  if (store?.members === undefined) return []
  const { members, keys = [], limitBytes, repeatedElections } = store
  const known = (
    value: number | null | undefined,
    more: MetricSample['labels'] = {},
  ): readonly MetricSample[] => (value == null ? [] : [{ labels: { ...labels, ...more }, value }])
  const names = new Map(nodes.map(({ id, name }) => [id, name]))
  const each = (read: (member: Member) => number | null): readonly MetricSample[] =>
    members.flatMap((member) => known(read(member), { node: names.get(member.node) ?? member.node }))
  const seconds = (ms: number | null): number | null => ms && Number((ms / 1_000).toFixed(6))
  const term = metadata?.term == null ? null : Number(metadata.term)
  const families = [
    [
      'member_weak',
      'Whether the node is slow or stuck. Missing if it is down or has no figures.',
      each(({ state }) => weak[state]),
    ],
    [
      'member_leader',
      'Whether the node leads the metadata store.',
      each(({ role }) => (role === 'client' ? null : Number(role === 'leader'))),
    ],
    [
      'member_behind_entries',
      'Committed entries that the member has not applied.',
      each(({ behind }) => behind),
    ],
    [
      'member_fsync_seconds',
      'Mean time of the recent fsyncs of the node.',
      each(({ fsyncMs }) => seconds(fsyncMs)),
    ],
    [
      'member_read_seconds',
      'Mean time of the recent reads of the store by the node.',
      each(({ readMs }) => seconds(readMs)),
    ],
    [
      'member_write_seconds',
      'Mean time of the recent writes to the store by the node.',
      each(({ writeMs }) => seconds(writeMs)),
    ],
    [
      'member_failed_writes',
      'Writes of the node that failed between the last two reads.',
      each(({ failedWrites }) => failedWrites),
    ],
    [
      'member_size_bytes',
      'Size of the data files of the metadata server.',
      each(({ storeBytes }) => storeBytes),
    ],
    ['term', 'Raft term of the metadata store, which rises with each election.', known(term)],
    [
      'repeated_elections',
      'Recent elections that no restart explains. Missing below four in 15 minutes.',
      known(repeatedElections?.count),
    ],
    [
      'value_bytes',
      'Size of the ten largest metadata values.',
      keys.flatMap(({ key, bytes }) => known(bytes, { key })),
    ],
    ['value_limit_bytes', 'Size limit of a metadata value.', known(limitBytes)],
  ] as const
  return families.map(([name, help, samples]) => ({ name: `store_${name}`, help, samples }))
}

const weak: Readonly<Record<Member['state'], number | null>> = {
  sound: 0,
  weak: 1,
  stuck: 1,
  down: null,
  unknown: null,
}
