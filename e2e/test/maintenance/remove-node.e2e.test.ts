// @module-tag depth
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import {
  type ObjectStore,
  snapshotSettings,
  startObjectStore,
} from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { check, problems } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import { startWitness, type Witness } from '../../src/witness.ts'
import { type Answer, emptyNodes, followSteps } from './removal.ts'

/** The steps build on each other. */
describe('removing a node with the commands of can-i remove', () => {
  stopAfterFailure()
  let store: ObjectStore
  let cluster: LocalCluster
  let last: Answer
  let witness: Witness

  beforeAll(async () => {
    store = await startObjectStore()
    cluster = await startCluster({ driver: 'processes', nodes: 4, env: snapshotSettings(store) })
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
    witness = await startWitness(cluster)
  })
  afterAll(async () => {
    await witness[Symbol.asyncDispose]()
    await cluster.stop()
    await store[Symbol.asyncDispose]()
  })

  /** Other nodes than the one that leaves. */
  const address = () => cluster.addresses.slice(0, 3).join(',')

  it('says yes after they have run in their order', async () => {
    last = await emptyNodes(cluster, 'n4')
  })

  it('does not advise adding the node again', async () => {
    expect(problems(await check(address()))).toEqual([])
    await cluster.node('n4').stopGracefully()
    const { findings } = await check(address())
    const commands = findings.flatMap(({ actions }) => actions.flatMap(({ command }) => command ?? []))
    expect(commands).toContainEqual(expect.stringMatching(/^restate-preflight can-i remove N\d -s http:\S+$/))
    expect(commands.join('\n')).not.toMatch(/ add-node | active\b| read-write\b/)
  })

  it('leaves a cluster without findings', async () => {
    await followSteps(last)
    expect((await cluster.nodeIds()).has('n4')).toBe(false)
    expect(problems(await check(address()))).toEqual([])
    await witness.expectCallsAcrossRestart()
  })
})
