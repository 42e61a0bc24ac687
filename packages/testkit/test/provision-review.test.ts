import { errorRecord, facts } from '@restate-preflight/core'
import type { Ident } from '@restate-preflight/core/model'
import { actionText, reviewProvisioning, reviewTopics } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { addressOf, unprovisionedBuilder, type ClusterBuilder } from '../src/index.ts'

/** The proxy of an unprovisioned node reports the address that it asked, in brackets. */
const asking = (builder: ClusterBuilder, id: number, peer: string, status = 'UNAVAILABLE'): ClusterBuilder =>
  builder.lose(
    facts.linearizableRead,
    addressOf(id),
    errorRecord('RP4001', {
      target: addressOf(id),
      layers: [addressOf(id), 'MetadataProxySvc/Get', `gRPC ${status}`, `[${peer}] …`],
      grpcStatus: status,
      peer,
    }),
  )

/** Nodes that look for their metadata on the first one, as 1.7 reports it. */
const waiting = (nodes = 3): ClusterBuilder =>
  Array.from({ length: nodes }, (_, index) => index + 1).reduce(
    (builder, id) => asking(builder, id, addressOf(1)),
    unprovisionedBuilder({ nodes }),
  )

const changing = (builder: ClusterBuilder, id: number, change: Partial<Ident>): ClusterBuilder =>
  builder.change(facts.ident, (ident) => ({ ...ident, ...change }), addressOf(id))

const statuses = (builder: ClusterBuilder) =>
  Object.fromEntries(
    reviewProvisioning(builder.build()).lines.map(({ topic, status }) => [topic, status] as const),
  )

const allWell = Object.fromEntries(reviewTopics.map((topic) => [topic, 'ok']))

describe('the review before provisioning', () => {
  it('uses the singular if one node answers', () => {
    const textOf = (builder: ClusterBuilder) =>
      reviewProvisioning(builder.build()).lines.find(({ topic }) => topic === 'nodes')?.text
    expect(textOf(waiting(1))).toBe('1 node answers')
    expect(textOf(waiting(2).down(addressOf(2)))).toMatch(/^1 node answers; /)
  })

  it('accepts three equal nodes, and gives one command for one node', () => {
    const { lines, plan, nextSteps } = reviewProvisioning(waiting().build())
    expect(Object.fromEntries(lines.map(({ topic, status }) => [topic, status]))).toEqual(allWell)
    expect(plan).toEqual({
      address: addressOf(1),
      logReplication: 2,
      partitionReplication: 2,
      partitions: 24,
      command: `restatectl provision --address ${addressOf(1)} --log-provider replicated --log-replication 2 --partition-replication 2`,
    })
    expect(
      nextSteps
        .map(actionText)
        .join('\n')
        .match(/restatectl provision/g),
    ).toHaveLength(1)
    expect(nextSteps.at(-2)?.command).toBe(
      `restatectl provision --address ${addressOf(1)} --log-provider replicated`,
    )
    expect(nextSteps.at(-1)).toEqual({
      text: 'Then wait:',
      command: `restate-preflight wait --for serving -s ${addressOf(1)}`,
    })
  })

  it.each<readonly [string, ClusterBuilder, object]>([
    ['names that differ', changing(waiting(), 2, { clusterName: 'other' }), { 'cluster name': 'warning' }],
    [
      'no metadata server',
      [1, 2, 3].reduce(
        (all, id) => changing(all, id, { roles: ['worker', 'log-server', 'admin'] }),
        waiting(),
      ),
      { roles: 'warning', replication: 'warning' },
    ],
    [
      'a metadata address of an unknown node',
      asking(waiting(), 3, 'http://10.0.0.9:5122'),
      { 'metadata addresses': 'warning' },
    ],
    ['nodes of 1.6 and of 1.7', asking(waiting(), 3, addressOf(1), 'INTERNAL'), { versions: 'warning' }],
    [
      'an address that does not answer',
      waiting().lose(facts.addressContact, addressOf(2), 'RP2101'),
      { nodes: 'warning' },
    ],
  ])('gives no command to provision with %s', (_, builder, warnings) => {
    const { lines, plan, nextSteps } = reviewProvisioning(builder.build())
    expect(Object.fromEntries(lines.map(({ topic, status }) => [topic, status]))).toEqual({
      ...allWell,
      ...warnings,
    })
    expect(plan).toBeNull()
    expect(nextSteps.map(actionText).join('\n')).not.toContain('restatectl provision')
    expect(nextSteps.length).toBeGreaterThan(1)
  })

  it('accepts an empty external metadata store, and nodes without a metadata server', () => {
    const external = [1, 2, 3].reduce(
      (all, id) =>
        changing(all, id, { roles: ['worker', 'log-server', 'admin'] }).set(
          facts.linearizableRead,
          { version: null, clusterFingerprint: null, tookMs: 1 },
          addressOf(id),
        ),
      unprovisionedBuilder(),
    )
    expect(statuses(external)).toEqual({ ...allWell, versions: 'unknown' })
    expect(reviewProvisioning(external.build()).plan?.address).toBe(addressOf(1))
  })

  it('recognises the advertised address of one of the nodes', () => {
    const advertising = changing(waiting(), 2, { advertisedAddresses: ['http://n2.internal:5122/'] })
    expect(statuses(asking(advertising, 3, 'http://n2.internal:5122'))).toEqual(allWell)
  })

  it.each([
    ['restate-cluster', 3, true],
    ['restate-cluster.shop.svc.cluster.local', 3, true],
    ['restate-cluster.other', 3, false],
    ['other-cluster', 3, false],
    ['restate-cluster', 4, false],
  ])(
    'in Kubernetes, with the metadata address %s and %i pods, gives the command: %s',
    (host, count, isReady) => {
      const state = {
        node: null,
        status: 'Running',
        message: null,
        restarts: 0,
        lastExit: null,
        kubeNode: null,
        zone: null,
      }
      const pods = Array.from({ length: count }, (_, index) => ({ ...state, name: `restate-${index}` }))
      const nodes = [1, 2, 3].reduce((all, id) => {
        const advertisedAddresses = [`http://restate-${id - 1}.restate-cluster:5122/`]
        return asking(changing(all, id, { advertisedAddresses }), id, `http://${host}:5122`)
      }, unprovisionedBuilder())
      const { nextSteps } = reviewProvisioning({
        ...nodes.set(facts.pods, { pods, error: null }).build(),
        kubernetes: { context: 'own', namespace: 'shop', statefulSet: 'restate' },
      })
      expect(nextSteps.map(actionText).join().includes('restatectl provision')).toBe(isReady)
      expect(nextSteps.at(-1)?.command).toBe(`restate-preflight ${isReady ? 'wait --for serving' : 'status'}`)
    },
  )

  it('warns of `cluster.autoProvision` only at an address that the operator uses', () => {
    const plain = JSON.stringify(waiting(1).build())
    const operated = plain.replaceAll(new URL(addressOf(1)).host, 'restate-0.restate-cluster:5122')
    const warns = (snapshot: string): boolean =>
      reviewProvisioning(JSON.parse(snapshot) as ReturnType<ClusterBuilder['build']>).nextSteps.some(
        ({ text }) => text.includes('autoProvision'),
      )
    expect([plain, operated].map(warns)).toEqual([false, true])
  })

  it('reports what it could not read as unknown, not as a problem', () => {
    const { lines, plan } = reviewProvisioning(unprovisionedBuilder().build())
    expect(lines.filter(({ status }) => status === 'unknown').map(({ topic }) => topic)).toEqual([
      'metadata addresses',
      'versions',
    ])
    expect(plan).not.toBeNull()
  })

  it.each([
    [1, 1, 'warning'],
    [2, 2, 'warning'],
    [3, 2, 'ok'],
    [5, 2, 'ok'],
  ] as const)('suggests for %i nodes to keep %i copies', (nodes, copies, status) => {
    const { lines, plan } = reviewProvisioning(waiting(nodes).build())
    expect(plan).toMatchObject({ logReplication: copies, partitionReplication: copies })
    expect(lines.find(({ topic }) => topic === 'replication')?.status).toBe(status)
  })

  it.each(['RP3001', 'RP6003'] as const)('gives no command if the read of the store ends with %s', (code) => {
    const { plan, nextSteps } = reviewProvisioning(
      waiting().lose(facts.linearizableRead, addressOf(2), code).build(),
    )
    expect(plan).toBeNull()
    expect(nextSteps[0]?.text).toContain(`Check that ${addressOf(2)} can reach`)
  })

  it('chooses a node with the metadata-server role', () => {
    const without = changing(waiting(), 1, { roles: ['worker', 'log-server', 'admin'] })
    expect(reviewProvisioning(without.build()).plan?.address).toBe(addressOf(2))
  })
})
