import { counted, type NameOf } from '../../words/words.ts'
import {
  formatNodeId,
  formatReplication,
  type Json,
  type Log,
  type Loglet,
  type LogProvider,
  type Logs,
  type Segment,
} from '../../model/index.ts'
import { changesOf, sideBySide, type ChangeSubject, type MetadataChange } from '../../model/change.ts'

/** bifrost_config by log and segment. */
export const diffLogs = (
  key: string,
  before: Logs,
  after: Logs,
  nameOf: NameOf,
): readonly MetadataChange[] => [
  ...changesOf(key, { kind: 'cluster', id: 'cluster' }, [
    ['log provider', provider(before.defaultProvider), provider(after.defaultProvider)],
  ]),
  ...sideBySide(before.logs, after.logs, ({ id }) => id).flatMap(([old, now]) =>
    diffLog(key, old, now, nameOf),
  ),
]

const diffLog = (
  key: string,
  before: Log | null,
  after: Log | null,
  nameOf: NameOf,
): readonly MetadataChange[] => {
  const subject = { kind: 'log', id: String(before?.id ?? after?.id) } as const
  if (before === null || after === null) {
    return changesOf(key, subject, [['log', chainText(before, nameOf), chainText(after, nameOf)]])
  }
  return sideBySide(before.chain, after.chain, identity).flatMap(([old, now]) =>
    diffSegment(key, subject, old, now, nameOf),
  )
}

/** A seal marker at the end of a chain has the index of the segment that it seals. */
const identity = ({ index, loglet }: Segment): string =>
  `${index} ${loglet.kind === 'sealed' ? 'sealed' : ''}`

const diffSegment = (
  key: string,
  subject: ChangeSubject,
  before: Segment | null,
  after: Segment | null,
  nameOf: NameOf,
): readonly MetadataChange[] => {
  const segment = before ?? after
  if (segment === null) return []
  const name = segment.loglet.kind === 'sealed' ? 'seal marker' : `segment ${segment.index}`
  if (before === null || after === null) {
    return changesOf(key, subject, [[name, segmentText(before, nameOf), segmentText(after, nameOf)]])
  }
  const old = logletProperties(before.loglet, nameOf)
  const now = logletProperties(after.loglet, nameOf)
  return changesOf(key, subject, [
    [`${name} base LSN`, before.baseLsn, after.baseLsn],
    ...[...new Set([...Object.keys(old), ...Object.keys(now)])].map(
      (what) => [`${name} ${what}`, old[what] ?? 'none', now[what] ?? 'none'] as const,
    ),
  ])
}

const chainText = (log: Log | null, nameOf: NameOf): string | null => {
  if (log === null) return null
  const tail = log.chain.at(-1)
  const count = counted(log.chain.length, 'segment')
  return tail === undefined ? 'no segment' : `${count}, the last ${segmentText(tail, nameOf)}`
}

const segmentText = (segment: Segment | null, nameOf: NameOf): string | null => {
  if (segment === null) return null
  const { kind, ...properties } = logletProperties(segment.loglet, nameOf)
  const details = Object.entries(properties).map(([what, value]) => `, ${what} ${value}`)
  return `from LSN ${segment.baseLsn}, ${kind}${details.join('')}`
}

const logletProperties = (
  loglet: Loglet,
  nameOf: NameOf,
): { readonly kind: string; readonly [what: string]: string } => {
  switch (loglet.kind) {
    case 'replicated':
      return {
        kind: loglet.kind,
        nodeset: loglet.nodeset
          .toSorted((a, b) => a - b)
          .map(nameOf)
          .join(', '),
        sequencer: nameOf(formatNodeId(loglet.sequencer)),
        replication: formatReplication(loglet.replication),
        'loglet id': loglet.logletId,
      }
    case 'local':
    case 'in-memory':
      return { kind: loglet.kind, params: loglet.params }
    case 'sealed':
      return { kind: loglet.permanent ? 'sealed permanently' : 'sealed', params: jsonText(loglet.params) }
    case 'unreadable':
      return { kind: `${loglet.name} (unreadable)`, because: loglet.reason }
  }
}

const jsonText = (value: Json): string => JSON.stringify(value)

const provider = (value: LogProvider): string => {
  if (value.kind === 'unknown') return value.name
  if (value.kind !== 'replicated') return value.kind
  return `replicated ${formatReplication(value.replication)}, nodesets of ${value.targetNodesetSize || 'its choice'}`
}
