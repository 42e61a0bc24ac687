// @module-tag advice
import { expect, it } from 'vitest'
import { operatorOf } from '../../src/operator.ts'
import { preflight, stepsText } from '../../src/preflight.ts'
import { type Answer, followSteps, startWithCounters } from './removal.ts'

it('lets a node restart after the writes that a refusal prints, and keeps all state', async () => {
  const { cluster, witness } = await startWithCounters({}, { partitions: 1 })
  const { ctl, idOf, replicasOf } = operatorOf(() => cluster)
  const ask = async (...args: readonly string[]) => {
    const { stdout } = await preflight([
      'can-i',
      'restart',
      'n1',
      ...args,
      '-s',
      cluster.node('n1').address,
      '-o',
      'json',
    ])
    return JSON.parse(stdout) as Answer
  }
  const follow = async (write: string) => {
    await cluster.waitUntilServing()
    const refusal = await ask()
    expect(stepsText(refusal.nextSteps), refusal.because).toContain(write)
    await followSteps(refusal)
    await witness.expectCalls()
    expect(await ask('--wait', '2m')).toMatchObject({ answer: 'yes' })
  }
  const own = await idOf('n1')

  await ctl('partitions', 'leadership', 'pin', '--node', own, '0')
  await ctl('partitions', 'placement', 'set', '0', '--replicas', own, '--freeze', 'test')
  await expect.poll(() => replicasOf(0), { timeout: 60_000 }).toEqual([own])
  await follow('placement unfreeze')

  await ctl('config', 'set', '--log-replication', '3')
  await ctl('logs', 'reconfigure', '--log-id', '0', '--replication', '3')
  await follow('config set --log-replication 2')

  await ctl('nodes', 'set-storage-state', '--nodes', own, '--storage-state', 'disabled', '--force')
  await follow('read-write --force')
  await witness.expectCallsAcrossRestart()
})
