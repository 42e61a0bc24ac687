import { facts, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import type { MetadataEvent } from '../../report/history-report.ts'
import { countRoutine, rankChanges } from '../change.ts'
import { readRegistry } from '../compare-registry.ts'
import { compareStates } from '../compare-states.ts'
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
  const changes = compareStates(
    { contents: from, registry: readRegistry(before) },
    { contents: to, registry: readRegistry(after) },
    { nameOf },
  )
  return {
    events: rankChanges(changes).map(({ key = '', subject, what, before: earlier, after: later }) => ({
      key,
      fromVersion: from.get(key)?.version ?? null,
      toVersion: to.get(key)?.version ?? null,
      subject,
      what,
      before: earlier,
      after: later,
    })),
    routine: countRoutine(changes),
  }
}
