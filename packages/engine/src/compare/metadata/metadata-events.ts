import { facts, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { isMetadataMember } from '@restate-preflight/core/model'
import type { MetadataEvent } from '../../report/history-report.ts'
import {
  impossibleChanges,
  type MetadataChange,
  type Property,
  subjectText,
} from '@restate-preflight/core/host'
import { diffRegistry } from './diff-registry.ts'
import { diffContents, type MetadataContents } from './diff.ts'
import { contentsOfSnapshot } from './snapshot-contents.ts'

/** What has changed in the metadata between two runs. */
export interface MetadataEvents {
  readonly events: readonly MetadataEvent[]
  /** The number of changes that Restate makes on its own, such as new log segments and leader epochs. */
  readonly routine: number
}

/** The facts that `metadataEvents` compares. */
export const comparedFacts: readonly string[] = [
  facts.stored,
  facts.nodesConfiguration,
  facts.partitionTable,
  facts.logs,
  facts.epoch,
  facts.deployments,
  facts.services,
].map(({ id }) => id)

/** Compares what both snapshots have read. The metadata of another cluster is not compared. */
export const metadataEvents = (before: Snapshot, after: Snapshot): MetadataEvents => {
  const [old, now] = [before, after].map((one) => valueOf(one, facts.nodesConfiguration))
  if (old && now && old.clusterFingerprint !== now.clusterFingerprint) return { events: [], routine: 0 }
  const nameOf = nodeNames([
    ...new Map([...before.nodes, ...after.nodes].map((node) => [node.key, node])).values(),
  ])
  const [from, to] = [contentsOfSnapshot(before), contentsOfSnapshot(after)]
  const eventOf = (key: string, subject: string, [what, earlier, later]: Property): MetadataEvent => ({
    key,
    fromVersion: from.get(key)?.version ?? null,
    toVersion: to.get(key)?.version ?? null,
    subject,
    what,
    before: earlier,
    after: later,
  })
  const changes = diffContents(from, to, nameOf).filter(({ subject }) => subject.kind !== 'metadata-key')
  const edited = new Set(editsBetween(from, to).map(identityOf))
  const isRoutine = (change: MetadataChange): boolean =>
    isOfRestate(change) && !edited.has(identityOf(change))
  const [oldVoters, voters] = [old, now].map((one) =>
    one?.nodes
      .filter(isMetadataMember)
      .map(({ id }) => nameOf(id))
      .join(', '),
  )
  return {
    events: [
      ...changes
        .filter((change) => !isRoutine(change))
        .map((one) => eventOf(one.key, subjectText(one.subject, nameOf), [one.what, one.before, one.after])),
      ...(old && now && oldVoters !== voters
        ? [eventOf('nodes_config', 'cluster', ['voters', oldVoters || null, voters || null])]
        : []),
      ...diffRegistry(before, after).map((change) => eventOf('schema_registry', ...change)),
    ],
    routine: changes.filter(isRoutine).length,
  }
}

/** A lower version can come from the cache of a node while the store does not answer. */
const editsBetween = (from: MetadataContents, to: MetadataContents): readonly MetadataChange[] =>
  [...to].flatMap(([key, after]) => {
    const before = from.get(key)
    if (before?.object == null || after?.object == null) return []
    return (after.bodyVersion ?? 0) > (before.bodyVersion ?? 0)
      ? impossibleChanges(key, before.object, after.object)
      : []
  })

const identityOf = ({ key, subject, what }: MetadataChange): string => `${key} ${subject.id} ${what}`

/** Restarts, versions and voters have events of their own. Operators only set the policies of a partition. */
const isOfRestate = ({ subject, what }: MetadataChange): boolean =>
  subject.kind === 'log' ||
  (subject.kind === 'partition' && !['leadership policy', 'placement policy'].includes(what)) ||
  ['generation', 'registered by version', 'metadata server state'].includes(what)
