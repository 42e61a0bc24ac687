import { facts, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { isMetadataMember } from '@restate-preflight/core/model'
import type { MetadataEvent } from '../../report/history-report.ts'
import { type MetadataChange, type Property, subjectText } from './change.ts'
import { diffRegistry } from './diff-registry.ts'
import { diffContents } from './diff.ts'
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

/** Restarts, versions and voters have events of their own. Operators only set the policies of a partition. */
const isRoutine = ({ subject, what }: MetadataChange): boolean =>
  subject.kind === 'log' ||
  (subject.kind === 'partition' && !['leadership policy', 'placement policy'].includes(what)) ||
  ['generation', 'registered by version', 'metadata server state'].includes(what)
