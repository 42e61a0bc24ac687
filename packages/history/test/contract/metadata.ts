import { facts } from '@restate-preflight/core'
import type { RegisteredNode } from '@restate-preflight/core/model'
import { type ClusterBuilder, clusterBuilder, deployment, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { historyReport, metrics, openHistory, trendReport } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, runAt } from '../runs.ts'

const shop = (nodes = 3) =>
  clusterBuilder({ nodes })
    .set(facts.deployments, [deployment({ id: 'dp_1', address: 'http://cart:9080/' })])
    .set(facts.services, [service({ name: 'Cart', idempotencyRetention: '1d' })])
const withN3 = (change: Partial<RegisteredNode>) =>
  shop().change(facts.nodesConfiguration, (own) => ({
    ...own,
    nodes: own.nodes.map((node) => (node.id === 3 ? { ...node, ...change } : node)),
  }))
const retained = () =>
  shop().set(facts.services, [
    service({ name: 'Cart', idempotencyRetention: '3d', metadata: { token: 'secret' } }),
  ])

export const describeMetadata = (backend: TestBackend) =>
  describe('the metadata store', () => {
    const after = async (...clusters: readonly ClusterBuilder[]) => {
      await using history = await openHistory(await backend.newLocation())
      for (const [minute, cluster] of clusters.entries())
        await history.record(await runAt(minute, { cluster }))
      const [cluster = expect.unreachable()] = await history.clusters()
      const trend = async (id: string) => {
        const metric = metrics.find((one) => one.id === id) ?? expect.unreachable()
        return (await trendReport(history, cluster, { metric, node: null, service: null, from: 0 })).series
      }
      const { events, routineChanges } = await historyReport(history, cluster, 0, { onlyMetadata: true })
      return {
        changes: events.map(({ value }) => value),
        routineChanges,
        elections: await trend('elections'),
        errors: await trend('error-codes'),
      }
    }

    it.each([
      [
        'cluster: partition replication {node: 2} → {node: 3}',
        shop().change(facts.partitionTable, (own) => ({ ...own, replication: { node: 3 } })),
      ],
      [
        'partition 1: leadership policy added: {affinity: {Node: 2}}',
        shop().change(
          facts.epoch,
          (own) => own && { ...own, leadershipPolicy: { affinity: { Node: 2 } } },
          '1',
        ),
      ],
      [
        'log 0: log removed',
        shop().change(facts.logs, (own) => ({ ...own, version: own.version + 1, logs: own.logs.slice(1) })),
      ],
      ['n4 (N4) joined the cluster', shop(4)],
      ['removed: n3 (N3:1)', shop(2)],
      [', worker → admin', withN3({ roles: ['admin'] })],
      [
        'cluster: voters n1 (N1), n2 (N2), n3 (N3) → n1 (N1), n2 (N2)',
        withN3({ metadataServerState: 'standby' }),
      ],
      ['dp_1: deployment removed: http://cart:9080/', shop().set(facts.deployments, [])],
    ])('has the event "%s" once', async (text, changed) => {
      const { changes } = await after(shop(), changed, changed)
      expect(changes.filter((change) => change.includes(text))).toHaveLength(1)
    })

    it('dates a release by its registration, as the timeline does', async () => {
      const createdAt = new Date(minute(3)).toISOString()
      const released = shop()
        .set(facts.deployments, [deployment(), deployment({ id: 'dp_2', createdAt })])
        .set(facts.services, [service({ revision: 2, deployment: 'dp_2' })])
      await using history = await openHistory(await backend.newLocation())
      await history.record(await runAt(0, { cluster: shop() }))
      await history.record(await runAt(10, { cluster: released }))
      const [cluster = expect.unreachable()] = await history.clusters()
      for (const onlyMetadata of [true, false]) {
        const { events } = await historyReport(history, cluster, 0, { onlyMetadata })
        const releases = events.filter(
          ({ kind, change }) => kind === 'deployment' || change?.what === 'release',
        )
        expect(releases.map(({ since }) => since)).toEqual([createdAt])
      }
    })

    it('shows a change across runs that could not read it, and no free text', async () => {
      const { changes } = await after(
        shop(),
        shop().lose(facts.services),
        shop().forget(facts.services),
        retained(),
      )
      expect(changes).toEqual(['Cart: idempotency retention 1d → 3d'])
    })

    it('lists the changes since the previous audit in its report, also those that other runs saw first', async () => {
      await using history = await openHistory(await backend.newLocation())
      const audit = async (minute: number, cluster: ClusterBuilder) => {
        const { report, recording } = await runAt(minute, { cluster })
        const run = { ...report.run, profile: 'audit' }
        await history.record({
          recording,
          report: { ...report, run, cluster: { ...report.cluster, store: { nodes: [] } } },
        })
        return (await history.report(run.id))?.cluster.store?.changes?.listed.map(({ text }) => text)
      }
      expect(await audit(0, shop())).toBeUndefined()
      await history.record(await runAt(1, { cluster: retained() }))
      expect(await audit(2, shop())).toEqual([
        'Cart: idempotency retention 1d → 3d',
        'Cart: idempotency retention 3d → 1d',
      ])
      expect(await audit(3, shop())).toEqual([])
    })

    it('lists no setting that only one of two releases of this tool has kept', async () => {
      const { retryPolicy: _policy, enableLazyState: _lazy, ...earlier } = service({ name: 'Cart' })
      const later = { ...earlier, retryPolicy: { maxAttempts: 70 }, enableLazyState: false }
      const runs = [earlier, later, earlier, later, { ...later, retryPolicy: {} }]
      const { changes } = await after(...runs.map((own) => shop().set(facts.services, [own])))
      expect(changes).toEqual(['Cart: max attempts removed: 70'])
    })

    it('counts a new epoch, and does not list it', async () => {
      const moved = shop().change(facts.epoch, (own) => own && { ...own, epoch: '99' }, '0')
      expect(await after(shop(), moved)).toMatchObject({ changes: [], routineChanges: 1 })
    })

    it('counts the elections in the period', async () => {
      const inTerm = (term: string) =>
        shop().change(
          facts.metadataServer,
          (own) => ({ ...own, raft: own.raft && { ...own.raft, term } }),
          'N1',
        )
      expect((await after(inTerm('30'), inTerm('36'), inTerm('40'))).elections).toMatchObject([
        { count: 10, latest: 40 },
      ])
    })

    it('counts errors by node and code', async () => {
      const failing = shop().lose(facts.linearizableRead, 'N2', 'RP3001').lose(facts.metrics, 'N3', 'RP6005')
      expect((await after(failing, shop(), failing)).errors).toMatchObject([
        { name: 'n2', code: 'RP3001', count: 2, samples: [{ value: 1 }, { value: 0 }, { value: 1 }] },
      ])
    })
  })
