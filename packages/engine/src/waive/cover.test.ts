import type { Severity } from '@restate-preflight/core'
import type { Confirmation } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { coverOf } from './cover.ts'
import { isForCluster, selectCluster } from './waiver-cluster.ts'
import type { Waiver } from './waiver.ts'

const listNodes = (ids: readonly string[]) => ids.map((id) => ({ kind: 'node' as const, id }))

const finding = (
  check: string,
  nodes: readonly string[],
  severity: Severity = 'high',
  confirmation: Confirmation = 'confirmed',
) => ({
  check,
  draft: { message: 'down', key: null, targets: listNodes(nodes), magnitude: 1 },
  severity,
  usualSeverity: severity,
  confirmation,
})

const waiver = (details: Partial<Waiver> = {}): Waiver => ({
  id: 'w',
  check: 'test/alive',
  message: null,
  key: null,
  targets: null,
  reason: 'known',
  owner: null,
  ticket: null,
  createdAt: null,
  expiresAt: '2026-02-01T00:00:00.000Z',
  maxMagnitude: null,
  severity: null,
  cluster: null,
  ...details,
})

const dead = finding('test/alive', ['N3'])
const noCauses = () => []

it.each<[Confirmation, string | undefined]>([
  ['transient', 'w'],
  ['confirmed', undefined],
])('adds up the magnitudes of lasting findings only: a second one that is %s', (confirmation, id) => {
  const second = finding('test/alive', ['N2'], 'high', confirmation)
  expect(coverOf([dead, second], noCauses, [waiver({ maxMagnitude: 1 })]).waiverOf(dead)?.id).toBe(id)
})

it.each<[string, Confirmation, readonly Waiver[], string | undefined]>([
  ['counts', 'confirmed', [], undefined],
  ['was transient', 'transient', [], 'w'],
  ['has its own waiver', 'confirmed', [waiver({ id: 'q', check: 'test/quorum' })], 'w'],
  [
    'has outgrown its own waiver',
    'confirmed',
    [waiver({ id: 'q', check: 'test/quorum', severity: 'low' })],
    undefined,
  ],
])('decides about a finding with a more severe consequence that %s', (_, confirmation, others, id) => {
  const outage = finding('test/quorum', [], 'critical', confirmation)
  const cover = coverOf([dead, outage], (one) => (one === outage ? [dead] : []), [waiver(), ...others])
  expect(cover.waiverOf(dead)?.id).toBe(id)
})

it('prefers the waiver that lasts longest, and then the first ID, in any order', () => {
  const expiresAt = '2026-03-01T00:00:00.000Z'
  const waivers = [waiver({ id: 'a' }), waiver({ id: 'b', expiresAt }), waiver({ id: 'c', expiresAt })]
  const chosen = [waivers, waivers.toReversed()].map(
    (own) => coverOf([dead], noCauses, own).waiverOf(dead)?.id,
  )
  expect(chosen).toEqual(['b', 'b'])
})

it('says why a waiver for one node does not cover a finding about two', () => {
  const forN3 = waiver({ targets: listNodes(['N3']) })
  expect(coverOf([finding('test/alive', ['N2', 'N3'])], noCauses, [forN3]).outgrown(forN3)).toEqual([
    'test/alive affects more targets than the waiver accepts',
  ])
})

it.each([
  [null, true],
  ['42', true],
  ['shop', true],
  ['staging', false],
])('applies a waiver for the cluster %s to "shop" with the fingerprint 42: %s', (cluster, applies) => {
  expect(isForCluster(waiver({ cluster }), { fingerprint: '42', name: 'shop', addresses: [] })).toBe(applies)
})

const production = { fingerprint: '42', name: 'shop', addresses: ['http://n1:5122'] }

it.each<[string, Partial<Waiver>, string | null, boolean]>([
  ['its configured name', { cluster: 'production' }, 'production', true],
  ['another configured name', { cluster: 'staging' }, 'production', false],
  ['another configured cluster that has its name in Restate', { cluster: 'shop' }, 'production', false],
  ['a copy with its fingerprint', { cluster: 'staging', clusterFingerprint: '42' }, 'production', false],
  [
    'an earlier cluster with its configured name',
    { cluster: 'production', clusterFingerprint: '7' },
    'production',
    true,
  ],
  [
    'its fingerprint, if it is read by address',
    { cluster: 'production', clusterFingerprint: '42' },
    null,
    true,
  ],
  ['its address', { cluster: 'http://n1:5122' }, null, true],
  ['another address', { cluster: 'http://n9:5122' }, 'production', false],
  ['no cluster', { cluster: null }, 'production', true],
])('decides about a waiver for %s', (_, fields, cluster, applies) => {
  const clusterNames = ['production', 'staging', 'shop']
  const { waivers } = selectCluster(
    { file: 'waivers.yaml', waivers: [waiver(fields)] },
    { cluster, clusterNames },
  )
  expect(waivers.map((one) => isForCluster(one, production))).toEqual([applies])
})

it('knows a cluster in Kubernetes by its context and namespace, not by the address of a pod', () => {
  const read = { ...production, kubernetes: { context: 'eu', namespace: 'shop', statefulSet: null } }
  const names = ['kubernetes://eu/shop', 'kubernetes://us/shop', 'http://n1:5122']
  expect(names.map((cluster) => isForCluster(waiver({ cluster }), read))).toEqual([true, false, false])
})
