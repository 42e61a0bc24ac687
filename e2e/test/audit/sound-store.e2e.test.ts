// @module-tag alone
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'
import { findFreePorts, type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { check, fixture, preflight, problems } from '../../src/preflight.ts'
import { compileReportSchema } from '../../src/schemas.ts'

const delayed = (from: Socket, to: Socket) =>
  from
    .setNoDelay()
    .on('data', (chunk) => setTimeout(() => to.write(chunk), 15))
    .on('error', () => to.destroy())
    // The end must not overtake the data, or the metrics are cut off.
    .on('close', () => setTimeout(() => to.end(), 15))

describe('a sound metadata store with a member that is 15 ms away', () => {
  const running = new AsyncDisposableStack()
  let cluster: LocalCluster

  const findings = async () => {
    const args = [
      'health/members-sound',
      'health/leaders-stay',
      '--record',
      '--history',
      fixture('sound-store.db'),
    ]
    return problems(await check(cluster.node('n1').address, { args }))
  }
  /** For each node, `yes` or the rule that refuses its stop. */
  const answers = async () => {
    const rules = []
    for (const { name } of cluster.nodes) {
      const { stdout } = await preflight([
        'can-i',
        'stop',
        name,
        '-s',
        cluster.node('n1').address,
        '-o',
        'json',
      ])
      const { answer, rule } = JSON.parse(stdout) as { answer: string; rule: string }
      rules.push(answer === 'yes' ? answer : rule)
    }
    return rules
  }

  beforeAll(async () => {
    await compileReportSchema()
    const [port] = await findFreePorts(1)
    cluster = running.use(
      await startCluster({
        driver: 'processes',
        nodes: [{}, {}, { advertisedAddress: `http://127.0.0.1:${port}` }],
      }),
    )
    const link = createServer((near) => {
      const far = connect(Number(new URL(cluster.node('n3').address).port), '127.0.0.1')
      delayed(near, far)
      delayed(far, near)
    })
    await once(link.listen(port, '127.0.0.1'), 'listening')
    running.defer(() => void link.close())
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
  })
  afterAll(() => running.disposeAsync())

  it('has no finding and no refusal while it is idle', async () => {
    expect(await findings()).toEqual([])
    expect(await answers()).toEqual(['yes', 'yes', 'yes'])
  })

  it('has none during a rolling restart with calls', async () => {
    const stopping = new AbortController()
    void running.use(await counterIn(cluster)).callUntil(stopping.signal)
    running.defer(() => stopping.abort())
    for (const node of cluster.nodes) {
      await node.stopGracefully()
      await node.start()
      expect(await findings()).toEqual([])
      // Other rules rightly refuse while the node catches up.
      expect((await answers()).filter((rule) => rule.startsWith('member-'))).toEqual([])
      await cluster.waitUntilServing({ settled: false })
    }
  })

  it('has no refusal while all processors are busy', async () => {
    await cluster.waitUntilServing()
    await using load = new AsyncDisposableStack()
    for (let count = 0; count < availableParallelism(); count++)
      load.use(new Worker('for (;;);', { eval: true }))
    expect(await answers()).toEqual(['yes', 'yes', 'yes'])
  })
})
