// @module-tag advice
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { preflight } from '../../src/preflight.ts'
import { startWitness } from '../../src/witness.ts'

const rightEnd = 2n ** 63n - 1n
const earlyEnd = 2n ** 62n

const editPartition = (cluster: LocalCluster, field: string, value: bigint) =>
  cluster.patchMetadata(
    'partition_table',
    `[{"op":"add","path":"/partitions/0/1/${field}","value":${value}}]`,
  )

const run = (cluster: LocalCluster, ...args: string[]) => preflight([...args, '-s', cluster.addresses.join()])

/** A cache that lags would forbid restarts by itself. */
const waitForCaches = (cluster: LocalCluster, key = 'partition_table') =>
  expect
    .poll(async () => {
      const { stdout } = await run(cluster, 'metadata', 'versions', key, '-o', 'json')
      return JSON.parse(stdout) as unknown
    }, eventually)
    .toMatchObject({ keys: [{ agrees: true }] })

const env = { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' }

it('forbids restarts without a history until the partition table is corrected, which keeps all state', async () => {
  await using cluster = await startCluster({ nodes: 3, env })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing()
  await using witness = await startWitness(cluster)
  await cluster.waitUntilServing()
  for (const [field, wrong, right, cause] of [
    ['key_range/end', earlyEnd, rightEnd, 'Some keys belong to no partition'],
    ['log_id', 1n, 0n, 'share log 1'],
    ['log_id', 7n, 0n, 'assigned to another log'],
  ] as const) {
    await editPartition(cluster, field, wrong)
    await waitForCaches(cluster)
    const refusal = await run(cluster, 'can-i', 'restart', 'n2')
    expect.soft(refusal.stdout.replaceAll(/\s+/g, ' ')).toContain(cause)
    expect.soft(refusal.exitCode).toBe(5)
    expect.soft((await run(cluster, 'plan', 'rolling-restart')).exitCode).toBe(5)

    await editPartition(cluster, field, right)
    await waitForCaches(cluster)
    // As the page says: Restate reports a lag until the partition has passed the tail of the other log.
    await witness.expectCalls()
    const answer = await run(cluster, 'can-i', 'restart', 'n2', '--wait', '1m')
    expect(answer.exitCode, answer.stdout).toBe(0)
  }
  await witness.expectCallsAcrossRestart()
})

it('needs another restart of a node that has started during a gap, as the page says', async () => {
  await using cluster = await startCluster({ nodes: 1, env })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing()
  await using witness = await startWitness(cluster)
  const restart = async () => {
    await cluster.node('n1').stopGracefully()
    await cluster.node('n1').start()
    await cluster.waitUntilServing()
  }
  await editPartition(cluster, 'key_range/end', earlyEnd)
  await restart()
  await editPartition(cluster, 'key_range/end', rightEnd)
  await waitForCaches(cluster)
  expect(await witness.tally.call(cluster.nodes, 15_000)).toMatch(/calls fail or hang$/)
  await restart()
  await witness.expectCalls()
})

type Segment = [baseLsn: number, { kind: string; params: string }]

/** Each edit gives the position of a segment in its chain, and the wrong value. */
const editsOfSegments: Record<string, (chain: Segment[], other: Segment[]) => [number, Segment]> = {
  'share a loglet': (chain, other) => {
    const id = /"loglet_id":\d+/
    const [[baseLsn, last], [, ofOther]] = [chain.at(-1) as Segment, other.at(-1) as Segment]
    const params = last.params.replace(id, id.exec(ofOther.params)?.[0] ?? '')
    return [chain.length - 1, [baseLsn, { ...last, params }]]
  },
  'LSNs that are out of order': (chain) => {
    const [[baseLsn], [, last]] = chain.slice(-2) as [Segment, Segment]
    return [chain.length - 1, [baseLsn, last]]
  },
  'a seal before the end': (chain) => {
    const [baseLsn, earlier] = chain.at(-2) as Segment
    const params = '{"permanent_seal":false,"sealed_at":1,"context":{}}'
    return [chain.length - 2, [baseLsn, { ...earlier, kind: 'sealed', params }]]
  },
}

it('forbids restarts without a history until the segments of a log are corrected, which keeps all state', async () => {
  await using cluster = await startCluster({ nodes: 3, env })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing()
  await using witness = await startWitness(cluster)
  await cluster.restatectl(['logs', 'seal', '0-1', '--yes'])
  await witness.expectCalls()
  await cluster.waitUntilServing()
  const putSegment = async (position: number, value: Segment) => {
    const patch = [{ op: 'replace', path: `/logs/0/1/chain/${position}`, value }]
    await cluster.patchMetadata('bifrost_config', JSON.stringify(patch))
    await waitForCaches(cluster, 'bifrost_config')
  }
  for (const [cause, edit] of Object.entries(editsOfSegments)) {
    const { stdout } = await cluster.restatectl(['metadata', 'get', '--key', 'bifrost_config'])
    const { logs } = JSON.parse(stdout) as { logs: [number, { chain: Segment[] }][] }
    const [chain = [], other = []] = logs.map(([, log]) => log.chain)
    const [position, wrong] = edit(chain, other)
    await putSegment(position, wrong)
    const [refusal, plan] = await Promise.all([
      run(cluster, 'can-i', 'restart', 'n2'),
      run(cluster, 'plan', 'rolling-restart'),
    ])
    expect.soft(refusal.stdout.replaceAll(/\s+/g, ' ')).toContain(cause)
    expect.soft([refusal.exitCode, plan.exitCode]).toEqual([5, 5])

    await putSegment(position, chain[position] as Segment)
    await witness.expectCalls()
    const answer = await run(cluster, 'can-i', 'restart', 'n2', '--wait', '1m')
    expect(answer.exitCode, answer.stdout).toBe(0)
  }
  await witness.expectCallsAcrossRestart()
})
