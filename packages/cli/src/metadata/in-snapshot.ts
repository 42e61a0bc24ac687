import { codecName } from '@restate-preflight/cluster'
import { errorRecord, factOf, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { keysOf } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import {
  contentsOfSnapshot,
  type MetadataContents,
  type MetadataGetReport,
  type MetadataListReport,
  type MetadataListRow,
  reportSchemaVersion,
} from '@restate-preflight/engine'
import { advised, nodeIn } from './access.ts'
import { absentKey, undecodableKey } from './get.ts'

/** IDs of the facts that a list of all keys needs. The state of the metadata servers decides the advice for errors. */
export const listedFacts: ReadonlySet<string> = new Set(
  [
    facts.stored,
    facts.nodesConfiguration,
    facts.partitionTable,
    facts.logs,
    facts.epoch,
    facts.metadataServer,
  ].map(({ id }) => id),
)

/** The report of all keys in a snapshot. */
export const listReportOf = (snapshot: Snapshot): MetadataListReport => {
  const table = valueOf(snapshot, facts.partitionTable)
  const contents = contentsOfSnapshot(snapshot)
  return {
    schemaVersion: reportSchemaVersion,
    keys: keysOf(table).map((key) => rowOf(key, snapshot, contents)),
    withoutEpochs:
      table === undefined
        ? 'The epoch keys are not listed because the partition table could not be read.'
        : null,
    rpcs: snapshot.cost.rpcs,
  }
}

/** The report of one key in a snapshot. The value has the form that checks see, because snapshots do not contain the stored bytes. */
export const getReportOf = (snapshot: Snapshot, key: string): MetadataGetReport => {
  const contents = contentsOfSnapshot(snapshot)
  const row = rowOf(key, snapshot, contents)
  const report = { schemaVersion: reportSchemaVersion, ...row, redacted: false, value: null, dump: [] }
  const { summary, error } = row
  if (summary === null) return { ...report, error: error ?? absentKey(key) }
  if (summary.failure !== null) return { ...report, error: undecodableKey(key, summary.failure) }
  const object = contents.get(key)?.object
  if (object != null) return { ...report, value: object.value as Json }
  const notSaved = errorRecord('RP6003', {
    target: key,
    message: `the snapshot does not contain the value of ${key}`,
  })
  const actions = [{ text: 'Run the command without --from to read the value from the cluster.' }]
  return { ...report, summary: null, error: { ...notSaved, actions } }
}

const rowOf = (key: string, snapshot: Snapshot, contents: MetadataContents): MetadataListRow => {
  const fact = factOf(snapshot, facts.stored, key)
  const asked = { key, at: 'linearizable', tookMs: null } as const
  if (fact.status === 'unavailable') {
    const reading = { ...asked, node: null, readAt: fact.gaveUpAt }
    return { reading, summary: null, error: advised(fact.error, { snapshot }) }
  }
  const { value, readAt } = fact
  const node = snapshot.nodes.find((one) => one.key === fact.node)
  const summary = value && {
    ...value,
    codecName: value.codec === null ? null : codecName(value.codec),
    // If the stored value is damaged, the snapshot contains a cached one.
    modifiedAt: value.failure === null ? (contents.get(key)?.modifiedAt ?? null) : null,
  }
  return {
    reading: { ...asked, node: node === undefined ? null : nodeIn(node), readAt },
    summary,
    error: null,
  }
}
