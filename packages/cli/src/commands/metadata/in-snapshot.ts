import { codecName } from '@restate-preflight/cluster'
import { errorRecord, type ErrorRecord, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { errorCodes, factOf, listMetadataKeys, lifecycleOf } from '@restate-preflight/core/host'
import { codecs, type Json } from '@restate-preflight/core/model'
import {
  contentsOfSnapshot,
  type MetadataContents,
  type MetadataGetReport,
  type MetadataListReport,
  type MetadataListRow,
  reportSchemaVersion,
  type SnapshotSource,
} from '@restate-preflight/engine'
import { everyRunReads } from '@restate-preflight/engine/parts'
import { advised, describeNode } from './access.ts'
import { absentKey, undecodableKey } from './get.ts'

/** IDs of the facts needed to list all keys. The advice for errors depends on the state of the metadata servers. */
const listedFacts: ReadonlySet<string> = new Set(
  [
    facts.stored,
    facts.nodesConfiguration,
    facts.partitionTable,
    facts.logs,
    facts.epoch,
    facts.metadataServer,
    facts.ident,
  ].map(({ id }) => id),
)

/** Reads all keys. Before provisioning, it also reads what `status` does, because the advice depends on the other nodes. */
export const readForList = async (source: SnapshotSource, signal: AbortSignal): Promise<Snapshot> => {
  const snapshot = await source.collect({ needs: listedFacts, signal })
  if (!source.live || lifecycleOf(snapshot).state !== 'unprovisioned') return snapshot
  return source.collect({ needs: new Set([...listedFacts, ...everyRunReads.map(({ id }) => id)]), signal })
}

/** The report of all keys in a snapshot. */
export const listReportOf = (snapshot: Snapshot): MetadataListReport => {
  // Without the store, a cached table would only add an unread key for each partition.
  const isStoreRead = factOf(snapshot, facts.stored, 'partition_table').status === 'collected'
  const table = isStoreRead ? valueOf(snapshot, facts.partitionTable) : undefined
  const contents = contentsOfSnapshot(snapshot)
  const { state, because, nextSteps } = lifecycleOf(snapshot)
  return {
    schemaVersion: reportSchemaVersion,
    ...(state === 'unprovisioned' && { beforeProvisioning: { because, nextSteps } }),
    keys: listMetadataKeys(table).map((key) => rowOf(key, snapshot, contents)),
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
  if (error?.code === errorCodes.notInSnapshot) return { ...report, error: notSaved(key) }
  if (summary === null) return { ...report, error: error ?? absentKey(key) }
  if (summary.failure !== null) return { ...report, error: undecodableKey(key, summary.failure) }
  if (summary.codec === codecs.zstdBilrost) return report
  const object = contents.get(key)?.object
  if (object != null) return { ...report, value: object.value as Json }
  return { ...report, summary: null, error: notSaved(key) }
}

const notSaved = (key: string): ErrorRecord => ({
  ...errorRecord('RP6003', { target: key, message: `the snapshot does not contain the value of ${key}` }),
  actions: [{ text: 'Run the command without --from to read the value from the cluster.' }],
})

const rowOf = (key: string, snapshot: Snapshot, contents: MetadataContents): MetadataListRow => {
  const fact = factOf(snapshot, facts.stored, key)
  const asked = { key, at: 'linearizable', tookMs: null } as const
  if (fact.status === 'unavailable') {
    const reading = { ...asked, node: null, readAt: fact.gaveUpAt }
    return { reading, summary: null, error: advised(noContact(snapshot) ?? fact.error, { snapshot }) }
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
    reading: { ...asked, node: node === undefined ? null : describeNode(node), readAt },
    summary,
    error: value?.notUnpacked === 'too-large' ? errorRecord('RP5010', { target: key }) : null,
  }
}

/** Why the cluster could not be reached; undefined if one of the given addresses answered. */
const noContact = (snapshot: Snapshot): ErrorRecord | undefined => {
  const contacts = snapshot.addresses.map((address) => factOf(snapshot, facts.addressContact, address))
  return contacts.every((contact) => contact.status === 'unavailable') ? contacts[0]?.error : undefined
}
