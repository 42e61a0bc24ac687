import { type Check, facts, type Snapshot } from '@restate-preflight/core'
import { draftOf } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { segment, withChain } from '../test/chains.ts'
import { findingsIn } from '../test/re-check.ts'
import { runs } from '../test/runs.ts'
import { nodes, shortened, table } from '../test/values.ts'
import { generationCurrent } from './checks/generation-current/generation-current.ts'
import { metadataNotEdited } from './checks/metadata-not-edited/metadata-not-edited.ts'
import type { PatchOperation } from './repairs.ts'

type Tree = Record<string, unknown>

/** Applies the printed patch to a value in the form of `restatectl metadata get`. Long numbers become texts, so that they stay exact. */
const repaired = (check: Check, snapshot: Snapshot, key: string, stored: Tree) => {
  const steps = findingsIn(check, snapshot)
    .flatMap(({ texts }) => texts.fix ?? [])
    .map(draftOf)
  const command = steps.find(({ writes }) => writes === key)?.command
  const args = typeof command === 'object' ? command.args : []
  expect(args.slice(0, -1).join(' ')).toBe(
    `metadata patch --key ${key} --version ${Number(stored['version'])} --patch`,
  )
  const patch = JSON.parse((args.at(-1) ?? '').replaceAll(/\d{16,}/g, '"$&"')) as PatchOperation[]
  for (const { op, path, value } of patch) {
    const names = path.split('/').slice(1)
    const last = names.pop() ?? ''
    const parent = names.reduce((tree, name) => tree[name] as Tree, stored)
    if (!Array.isArray(parent)) parent[last] = value
    else if (op === 'remove') parent.splice(Number(last), 1)
    else parent.splice(last === '-' ? parent.length : Number(last), 0, value)
  }
  return stored
}

/** The builders store nodes and logs in descending order. */
const storedNodes = (name: string, generation: number) => ({
  version: 21,
  nodes: [
    [3, { Node: { name, current_generation: [3, generation] } }],
    [2, { Node: { name: 'n2', current_generation: [2, 1] } }],
    [1, { Node: { name: 'n1', current_generation: [1, 1] } }],
  ],
  name_lookup: { n1: 1, n2: 2, [name]: 3 },
})

const storedLogs = (lsns: readonly number[]) => {
  const params = (index: number) =>
    `{"loglet_id":${index},"sequencer":"N1:1","replication":{"node":2},"nodeset":[1,2,3]}`
  const chain = lsns.map((lsn, index) => [lsn, { index, kind: 'replicated', params: params(index) }])
  return { version: 11, logs: [3, 2, 1, 0].map((id) => [id, { chain: id === 0 ? chain : ['untouched'] }]) }
}

it('gives a node its name back', () => {
  const snapshot = runs(nodes(20, {}), nodes(21, { name: 'n9' }))
  expect(repaired(metadataNotEdited, snapshot, 'nodes_config', storedNodes('n9', 1))).toEqual(
    storedNodes('n3', 1),
  )
})

it('registers the generation that runs', () => {
  const cluster = nodes(21, {}).change(
    facts.ident,
    (ident) => ({ ...ident, nodeId: { id: 3, generation: 4 } }),
    'N3',
  )
  expect(repaired(generationCurrent, cluster.build(), 'nodes_config', storedNodes('n3', 1))).toEqual(
    storedNodes('n3', 4),
  )
})

it.each([[[1]], [[1, 10]], [[1, 5, 20]], [[2, 10, 20]]])('restores a chain that has the LSNs %j', (lsns) => {
  const chainOf = (own: readonly number[]) => own.map((lsn, index) => segment(index, lsn))
  const snapshot = runs(withChain(10, ...chainOf([1, 10, 20])), withChain(11, ...chainOf(lsns)))
  expect(repaired(metadataNotEdited, snapshot, 'bifrost_config', storedLogs(lsns))).toEqual(
    storedLogs([1, 10, 20]),
  )
})

it('restores the exact ranges, and keeps the replication', () => {
  const stored = {
    version: 9,
    replication: 'kept',
    num_partitions: 1,
    partitions: [[0, { key_range: { start: 0, end: 7 } }]],
  }
  expect(repaired(metadataNotEdited, runs(table(8), table(9, shortened)), 'partition_table', stored)).toEqual(
    {
      version: 9,
      replication: 'kept',
      num_partitions: 4,
      partitions: [
        [0, { key_range: { start: 0, end: '4611686018427387903' } }],
        [1, { key_range: { start: '4611686018427387904', end: '9223372036854775807' } }],
        [2, { key_range: { start: '9223372036854775808', end: '13835058055282163711' } }],
        [3, { key_range: { start: '13835058055282163712', end: '18446744073709551615' } }],
      ],
    },
  )
})

it('restores a nodeset, and keeps a later segment', () => {
  const [first, later] = [segment(0, 1), segment(1, 10)]
  const snapshot = runs(withChain(8, first), withChain(11, segment(0, 1, [7]), later))
  const stored = JSON.parse(JSON.stringify(storedLogs([1, 10])).replace('[1,2,3]', '[7]')) as Tree
  expect(repaired(metadataNotEdited, snapshot, 'bifrost_config', stored)).toEqual(storedLogs([1, 10]))
})
