/**
 * The only place that builds commands which write to the metadata store. Each names the version that it replaces, so it fails if the key has
 * changed since the check. Each use needs a running process or a log server as the witness of its value, and a case in `proof metadata`.
 * @packageDocumentation
 */

import { type ActionText, type Command, type NodeEntry, preflight, restatectl } from '@restate-preflight/core'
import { type cachedKeys, cachedVersion } from '@restate-preflight/core/helpers'
import { epochKey, type Ident } from '@restate-preflight/core/model'

type CachedKey = (typeof cachedKeys)[number]

export const keepRunning = { text: 'Do not restart any node.', dangerous: true } as const

export const checkAgain = {
  text: 'Check again before any node restarts, also after a version mismatch. A repair can uncover further damage.',
  dangerous: true,
} as const

/** For damage without a tested repair. The page of the check explains how to correct it. */
export const correctByHand = (check: string) =>
  ({ text: 'To learn how to correct the value:', command: preflight('explain', check) }) as const

/** Shows the stored value of `{key}`. restatectl would print the secrets of a registry, and fails if it is compressed. */
export const showKey = preflight('metadata', 'get', '{key}')

/** One step of a JSON patch (RFC 6902). */
export interface PatchOperation {
  readonly op: 'add' | 'remove'
  readonly path: string
  readonly value?: unknown
}

/** JSON in which a `bigint` is an exact number. */
export const toExactJson = (value: unknown): string =>
  JSON.stringify(value, (_, field: unknown) =>
    typeof field === 'bigint' ? JSON.rawJSON(String(field)) : field,
  )

export const patchStep = (
  text: string,
  key: string,
  version: number,
  patch: readonly PatchOperation[],
): ActionText => {
  const command = restatectl(...patchWords(key, String(version), escapePatch(patch)))
  return write(`${text} The command applies the change immediately, even with --dry-run:`, key, command)
}

/** In a patch for `patchEpoch`: a version of the replica set that is higher than the one in the memory of the nodes. */
export const nextMembership = '$((m + 1))'

/** Room for the changes of policies, which no node has counted. */
const spareVersions = 20

/**
 * Patches a `pp_epoch_N`, and raises its version above the lost one. Otherwise, replicas ignore the announcements of later leaders, and calls
 * do not find them (`set_epoch_metadata` in `fsm.rs`). Each leader has added one version, and each new replica set up to two.
 */
export const patchEpoch = (
  text: string,
  {
    partition,
    epoch,
    version,
  }: { readonly partition: number; readonly epoch: bigint; readonly version: number },
  patch: readonly PatchOperation[],
): ActionText => {
  const key = epochKey(partition)
  const query = `select max(membership_version) as m from partition_replica_set where partition_id = ${partition}`
  const json = escapePatch(patch)
    .replace(`"${nextMembership}"`, () => nextMembership)
    .replaceAll('"', '\\"')
  const command = script(
    `m=$(restatectl sql --json "${query}" "$@" | tr -dc 0-9)`,
    'test -n "$m"',
    `restatectl ${patchWords(key, String(version), `"${json}"`).join(' ')} "$@"`,
    `n=$((2 * m + ${epoch + BigInt(spareVersions)}))`,
    // A new leader can write one of these versions first. After any other failure, the last write fails too.
    emptyPatches(key, version + 1, '$n', ' || test $v -lt $n'),
  )
  return write(
    `${text} The command then raises the version of ${key}, so let it run to its end:`,
    key,
    command,
  )
}

/** Gives a key a higher version, and changes nothing else. */
export const raiseVersion = (key: string, from: number, to: number): ActionText =>
  write(`Raise the version of ${key} to ${to}:`, key, script(emptyPatches(key, from, to - 1)))

/** The version of a key in the memory of all nodes; null if they differ, or if one of them did not answer. */
export const agreedVersion = (
  key: CachedKey,
  nodes: readonly NodeEntry[],
  idents: ReadonlyMap<string, Ident>,
): number | null => {
  const versions = nodes
    .filter(({ registered }) => registered)
    .map((node) => idents.get(node.key))
    .map((ident) => (ident === undefined ? 0 : cachedVersion(ident, key)))
  const [first = 0] = versions
  return first > 0 && versions.every((version) => version === first) ? first : null
}

/** Copies a key from the memory of the nodes to the store. Nodes cannot write it until the store has their version. 0 is a missing key. Name a `node` if their copies differ. */
export const writeBack = (key: CachedKey, cached: number, stored: number, node?: string): ActionText => {
  const secrets = key === 'schema_registry' ? ['--no-redact'] : []
  // If this fails, it prints nothing, and restatectl refuses an empty document.
  const input = preflight(
    'metadata',
    'get',
    key,
    '--at',
    'cached',
    ...(node === undefined ? [] : ['--node', node]),
    '-o',
    'restatectl',
    ...secrets,
  )
  const put = ['metadata', 'put', '--key', key, '--version', String(stored), '-']
  const command =
    stored + 1 < cached
      ? script(`restatectl ${put.join(' ')} "$@"`, emptyPatches(key, stored + 1, cached - 1))
      : restatectl(...put)
  return write(`Write ${key} back from the memory of the nodes:`, key, {
    ...command,
    input,
    outputFile: '/dev/null',
  })
}

/** For a registry that cannot be written back. Saves the newest version that a node has. */
export const saveRegistry = (
  nodes: readonly NodeEntry[],
  idents: ReadonlyMap<string, Ident>,
): readonly ActionText[] => {
  const [newest] = [...idents]
    .filter(([node]) => nodes.some(({ key, registered }) => registered && key === node))
    .map(([node, ident]) => ({ node, version: cachedVersion(ident, 'schema_registry') }))
    .toSorted((a, b) => b.version - a.version)
  if (newest === undefined) return []
  const { node, version } = newest
  return [
    saveCachedRegistry(node, version),
    `restatectl cannot write a compressed registry. Ask the Restate team for help to store this file as version ${version}. Until then, do not register or change any service.`,
  ]
}

/** Saves the bytes of the registry that a node has in this version. */
export const saveCachedRegistry = (node: string, version: number): ActionText => {
  const output = ['-o', `raw=schema_registry-${version}.bin`, '--no-redact']
  return {
    text: 'Save schema_registry from the memory of a node. The file contains the credentials of your deployments:',
    command: preflight('metadata', 'get', 'schema_registry', '--at', 'cached', '--node', node, ...output),
  }
}

const write = (text: string, key: string, command: Command): ActionText => ({
  text,
  command,
  dangerous: true,
  writes: key,
})

/** Names are escaped so that neither a message nor a shell takes a part of them for a placeholder or a quote. */
const escapePatch = (patch: readonly PatchOperation[]): string =>
  toExactJson(patch).replaceAll(/['<]|\{(?=[A-Za-z])/g, (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`)

const patchWords = (key: string, version: string, patch: string): readonly string[] => [
  'metadata',
  'patch',
  '--key',
  key,
  '--version',
  version,
  '--patch',
  patch,
]

/** restatectl cannot choose a version: each write adds 1. These replace the versions from `first` to `last`. */
const emptyPatches = (key: string, first: number, last: number | string, onFailure = ''): string =>
  `for v in $(seq ${first} ${last}); do restatectl ${patchWords(key, '$v', '"[]"').join(' ')} "$@"${onFailure}; done`

/**
 * Stops at the first failure, which `xargs` would not. After a failed write, a higher version would hide the damage. Reports append the
 * flags of restatectl, which the lines get as `"$@"`. The output is dropped, because restatectl prints the whole value with its secrets.
 */
const script = (...lines: readonly string[]): Command => ({
  program: 'sh',
  args: ['-ec', lines.join('; '), 'restatectl'],
  outputFile: '/dev/null',
})
