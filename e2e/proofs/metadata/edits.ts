import type { StoredValue } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import type { Stage } from './stage.ts'

/** The keys that `metadata get -o restatectl` prints, in a cluster with two partitions. */
export const keys = [
  'nodes_config',
  'partition_table',
  'bifrost_config',
  'schema_registry',
  'pp_epoch_0',
  'pp_epoch_1',
] as const

type Key = (typeof keys)[number]

/** The values from before a restart and some calls: as restatectl prints them, and as they were stored. */
export type Backup = Readonly<Record<Key, { readonly json: string; readonly stored: StoredValue }>>

type Make = (stage: Stage, backup: Backup) => Promise<unknown>

export interface Edit {
  /** Runs before the first audit, and returns the backup for `make`. */
  readonly prepare?: (stage: Stage, backup: Backup) => Promise<Backup>
  readonly make: Make
  /** What a finding has to contain to name the cause. Without it, the edit is meant to be harmless, and must not be critical. */
  readonly cause?: RegExp
  /** Whether the audit has to print a repair. */
  readonly isRepairable?: true
  /** Whether the cluster stores its metadata in etcd. */
  readonly isInEtcd?: true
  /** Whether the edit comes before the first recorded audit. */
  readonly hasNoHistory?: true
  /** What the advice asks a person to do before its commands. */
  readonly byHand?: Make
  /** Another write between the audit and its repair. */
  readonly interfere?: Make
  /** The nodes that restart between the edit and the audit. */
  readonly restarted?: 'one' | 'all'
}

/** With a new version, as restatectl writes it. */
const writeBack =
  (key: Key): Make =>
  (stage, backup) =>
    stage.put(key, backup[key].json)

/** With the old versions, as in a restored store. */
const restore =
  (...some: readonly Key[]): Make =>
  async ({ cluster }, backup) => {
    for (const key of some) await cluster.putMetadata(key, backup[key].stored)
  }

const remove =
  (key: Key): Make =>
  ({ cluster }) =>
    cluster.deleteMetadata(key)

const garble =
  (key: string): Make =>
  async ({ cluster }) => {
    const version = ((await cluster.getMetadata(key))?.version ?? 0) + 1
    await cluster.putMetadata(key, { version, bytes: Uint8Array.of(2, 9, 0, 0, 0, 1) })
  }

const set =
  (key: Key, path: string, value: unknown): Make =>
  ({ cluster }) =>
    cluster.patchMetadata(key, JSON.stringify([{ op: 'add', path, value }]))

const unset =
  (key: Key, path: string): Make =>
  ({ cluster }) =>
    cluster.patchMetadata(key, JSON.stringify([{ op: 'remove', path }]))

/** Edits the text, which keeps 64-bit numbers exact. */
const replace =
  (key: Key, pattern: RegExp, by: (found: string) => string): Make =>
  async (stage) => {
    const text = await stage.get(key)
    const edited = text.replace(pattern, by)
    if (edited === text) throw new Error(`${key} does not contain ${pattern}`)
    await stage.put(key, edited)
  }

const command =
  (line: string): Make =>
  (stage) =>
    stage.restatectl(...line.split(' '))

const roundTrip: Make = async (stage) => {
  for (const key of keys) {
    const args = ['metadata', 'get', key, '-o', 'restatectl', '--no-redact']
    const { stdout, stderr, exitCode } = await runCli([...args, '-s', stage.cluster.addresses.join()])
    if (exitCode !== 0) throw new Error(stderr)
    await stage.put(key, stdout)
  }
}

const repartition: Make = async (stage) =>
  stage.put('partition_table', await stage.restatectl('partitions', 'generate-metadata', '-n', '4'))

/** The saved segments have the sequencers that run. With those from before a restart, Restate soon adds segments of its own. */
const saveThenSeal: Edit['prepare'] = async (stage, backup) => {
  const sealAndCall = async (): Promise<void> => {
    await stage.restatectl('logs', 'seal', '0-1')
    await stage.mustCall()
  }
  const json = await stage.get('bifrost_config')
  await sealAndCall()
  await sealAndCall()
  return { ...backup, bifrost_config: { ...backup.bifrost_config, json } }
}

const sealBelowTail: Make = async (stage) => {
  const { logs } = JSON.parse(await stage.get('bifrost_config')) as {
    logs: [number, { chain: [number][] }][]
  }
  const [baseLsn = 1] = new Map(logs).get(0)?.chain.at(-1) ?? []
  await stage.restatectl('logs', 'forced-seal', '0', String(baseLsn + 2))
}

/** Restate replaces a segment in this way only if it is empty. */
const replaceLastSegment: Make = async (stage) => {
  const { logs } = JSON.parse(await stage.get('bifrost_config')) as {
    logs: [number, { chain: [number, { index: number; params: string }][] }][]
  }
  const chain = logs[0]?.[1].chain ?? []
  const [, last = { index: 0, params: '' }] = chain.at(-1) ?? []
  const params = last.params.replace(/(?<="loglet_id":)\d+/, (id) => String(BigInt(id) + 1n))
  const value = { ...last, index: last.index + 1, params }
  const path = `/logs/0/1/chain/${chain.length - 1}/1`
  await stage.cluster.patchMetadata('bifrost_config', JSON.stringify([{ op: 'replace', path, value }]))
}

const deployThrice: Edit['prepare'] = async (stage, backup) => {
  for (let count = 0; count < 3; count++) await stage.deploy()
  return backup
}

const isRepairable = true
const lostSegment = /bifrost_config.*segment/
const undecodable = /pp_epoch_0 in the metadata store cannot be read/

/** The edits by name. */
export const edits: Readonly<Record<string, Edit>> = {
  'older-logs': {
    prepare: saveThenSeal,
    make: writeBack('bifrost_config'),
    cause: lostSegment,
    isRepairable,
  },
  'older-nodes': { make: writeBack('nodes_config'), cause: /nodes_config has an old entry/, isRepairable },
  'deleted-logs': {
    make: remove('bifrost_config'),
    cause: /store has lost changes of.*bifrost_config/,
    isRepairable,
  },
  'restored-etcd': { isInEtcd: true, make: restore(...keys), cause: /store has lost changes/, isRepairable },

  'logs-from-before-restart': { make: writeBack('bifrost_config'), cause: lostSegment },
  'older-logs-no-history': {
    prepare: saveThenSeal,
    make: writeBack('bifrost_config'),
    cause: lostSegment,
    hasNoHistory: true,
  },
  'forced-seal': { make: sealBelowTail, cause: lostSegment },
  'replaced-segment': { make: replaceLastSegment, cause: lostSegment },
  'logs-in-memory': {
    make: set('bifrost_config', '/config/default_provider', 'in-memory'),
    cause: /only in memory/,
    isRepairable,
  },
  'removed-log': { make: unset('bifrost_config', '/logs/0'), cause: /bifrost_config.*log \d/ },
  'moved-segment': {
    make: ({ cluster }) =>
      cluster.patchMetadata('bifrost_config', '[{"op":"replace","path":"/logs/0/1/chain/1/0","value":2}]'),
    cause: /base LSN/,
  },
  'removed-first-segment': {
    make: unset('bifrost_config', '/logs/0/1/chain/0'),
    cause: /trimmed/,
    byHand: (stage) => stage.configureSnapshots(),
  },
  'other-nodeset': {
    make: replace('bifrost_config', /nodeset\\":\[[\d,]+\]/g, () => String.raw`nodeset\":[7,8,9]`),
    cause: /nodeset/,
    isRepairable,
  },
  'zones-without-locations': { make: command('config set --log-replication {zone:2}'), cause: /no zone/ },

  'deleted-nodes': { make: remove('nodes_config'), cause: /store has lost changes of.*nodes_config/ },
  'renamed-node': {
    make: replace('nodes_config', /"n3"/g, () => '"n9"'),
    cause: /name n3 → n9/,
    isRepairable,
  },
  'renamed-cluster': { make: set('nodes_config', '/cluster_name', 'other'), cause: /name|another cluster/ },
  'swapped-names': {
    make: replace('nodes_config', /"n[12]":/g, (name) => (name === '"n1":' ? '"n2":' : '"n1":')),
    cause: /maps node names/,
  },
  'rounded-fingerprint': {
    make: replace('nodes_config', /(?<="cluster_fingerprint": )\d+/, (all) => `${all.slice(0, -5)}00000`),
    cause: /fingerprint/,
  },
  'disabled-log-server': {
    make: command('nodes set-storage-state --nodes 3 --storage-state disabled --force'),
    cause: /disabled/,
    isRepairable,
  },

  repartitioned: { make: repartition, cause: /partition_table.*range/, isRepairable },
  'moved-boundary': {
    make: replace('partition_table', /922337203685477580[78]/g, (key) => `2${key.slice(1)}`),
    cause: /partition_table.*range/,
    isRepairable,
  },
  'other-log': {
    make: set('partition_table', '/partitions/0/1/log_id', 7),
    cause: /log 0 → 7/,
    isRepairable,
  },
  'refused-table': {
    make: unset('partition_table', '/num_partitions'),
    cause: /accepts.*partition_table/,
    isRepairable,
  },
  'deleted-table': {
    make: remove('partition_table'),
    cause: /store has lost changes of.*partition_table/,
    isRepairable,
  },

  'older-epoch': { make: writeBack('pp_epoch_0'), cause: /lost the leader epoch/, isRepairable },
  'deleted-epoch': { make: remove('pp_epoch_0'), cause: /pp_epoch_0/, isRepairable },
  'epoch-without-context': { make: unset('pp_epoch_0', '/current/context'), cause: undecodable },
  'freeze-without-reason': {
    make: set('pp_epoch_0', '/leadership_policy', { freeze: {} }),
    cause: undecodable,
  },
  'frozen-placement': {
    make: command('partitions placement set 0 --replicas 1 --freeze migration'),
    cause: /frozen/,
    isRepairable,
  },

  'deleted-registry': {
    make: remove('schema_registry'),
    cause: /store has lost changes of.*schema_registry/,
    isRepairable,
  },
  'garbled-rules': { make: garble('rule_book'), cause: /rule_book/ },

  'registry-written-meanwhile': {
    prepare: deployThrice,
    make: remove('schema_registry'),
    interfere: writeBack('schema_registry'),
    cause: /store has lost changes of.*schema_registry/,
    isRepairable,
  },
  'table-written-meanwhile': {
    make: set('partition_table', '/partitions/0/1/log_id', 7),
    interfere: set('partition_table', '/note', 'edited'),
    cause: /log 0 → 7/,
    isRepairable,
  },
  'repartitioned-and-restarted': { make: repartition, restarted: 'all', cause: /partition_table.*range/ },
  'repartitioned-and-one-restarted': { make: repartition, restarted: 'one', cause: /partition_table.*range/ },

  'round-trip': { make: roundTrip },
  'unknown-field-in-nodes': { make: set('nodes_config', '/note', 'edited') },
  'unknown-field-in-logs': { make: set('bifrost_config', '/logs/0/1/note', 'edited') },
  'unknown-field-in-epoch': { make: set('pp_epoch_0', '/current/note', 'edited') },
  'raised-epoch': { make: set('pp_epoch_1', '/epoch', 100) },
  'sealed-logs': { make: command('logs seal 0-1') },
}
