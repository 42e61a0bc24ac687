import { settingKinds, settingNames } from '@restate-preflight/core/model'

/**
 * What a text contains, which decides how it is redacted. `keep`: a word of Restate or restate-preflight. `text`: a sentence that may
 * contain names. `opaque`: anything else, replaced by a token.
 */
export type TextKind =
  | 'keep'
  | 'address'
  | 'node-name'
  | 'cluster-name'
  | 'location'
  | 'digest'
  | 'reference'
  | 'text'
  | 'advice'
  | 'opaque'

/** Fields by name; `parent.field` if a name has several meanings. Other fields are `opaque`. */
const kinds: Readonly<Record<string, TextKind>> = {
  address: 'address',
  addresses: 'address',
  adminUrl: 'address',
  advertisedAddresses: 'address',
  controlAddress: 'address',
  clusterName: 'cluster-name',
  location: 'location',
  Location: 'location',
  digest: 'digest',
  // N3, an address, a partition or a metadata key.
  key: 'reference',
  'sightings.keys': 'reference',
  'subject.id': 'reference',
  node: 'reference',
  target: 'reference',
  Node: 'reference',
  peer: 'address',
  grpcStatus: 'keep',
  failedLayer: 'text',
  layers: 'text',
  message: 'text',
  'actions.text': 'advice',
  'actions.command': 'advice',
  brokenReason: 'text',
  path: 'text',
  unknownFields: 'text',
  'failure.reason': 'text',
  'refusal.reason': 'text',
  'loglet.reason': 'text',
  'blockedPartitions.reason': 'text',
  'nodes.name': 'node-name',
  'pods.name': 'node-name',
  kubeNode: 'node-name',
  'pods.zone': 'location',
  'lastExit.reason': 'keep',
  'resources.reason': 'keep',
  'kubernetes.context': 'cluster-name',
  'kubernetes.namespace': 'cluster-name',
  'databases.name': 'keep',
  'memoryPools.name': 'keep',
  'defaultProvider.name': 'keep',
  'loglet.name': 'keep',
  // With one exception, plain settings of a node are numbers, durations and words of Restate.
  ...Object.fromEntries(
    settingNames
      .filter((name) => settingKinds[name] === 'plain')
      .map((name): [string, TextKind] => [`value.${name}`, 'keep']),
  ),
  'value.cluster-name': 'cluster-name',
  // Keys are often numbers.
  lock: 'opaque',
  objectKey: 'opaque',
  step: 'opaque',
  'position.name': 'opaque',
  'holder.name': 'opaque',
  'position.resource': 'keep',
  format: 'keep',
  notUnpacked: 'keep',
  status: 'keep',
  state: 'keep',
  reached: 'keep',
  'witnesses.started': 'keep',
  'noticed.started': 'keep',
  'changes.what': 'keep',
  code: 'keep',
  kind: 'keep',
  effects: 'keep',
  roles: 'keep',
  'nodes.role': 'keep',
  features: 'keep',
  absent: 'keep',
  binaryVersion: 'keep',
  'value.version': 'keep',
  sdk: 'keep',
  idempotencyRetention: 'keep',
  journalRetention: 'keep',
  workflowRetention: 'keep',
  inactivityTimeout: 'keep',
  abortTimeout: 'keep',
  initialInterval: 'keep',
  maxInterval: 'keep',
  onMaxAttempts: 'keep',
  storageState: 'keep',
  metadataServerState: 'keep',
  workerState: 'keep',
  adminStatus: 'keep',
  workerStatus: 'keep',
  logServerStatus: 'keep',
  metadataServerStatus: 'keep',
  plannedMode: 'keep',
  effectiveMode: 'keep',
  replayStatus: 'keep',
}

/** Numbers and timestamps, which do not contain names. */
const plainShape = /^(?:-?\d+(?:\.\d+)?|\d{4}-\d\d-\d\dT[\d:.]+Z|)$/

/** The kind of the text in a field. */
export const kindOf = (field: string, parent: string, text: string): TextKind => {
  const qualified = `${parent}.${field}`
  const kind = Object.hasOwn(kinds, qualified)
    ? kinds[qualified]
    : Object.hasOwn(kinds, field)
      ? kinds[field]
      : undefined
  return kind ?? (plainShape.test(text) ? 'keep' : 'opaque')
}
