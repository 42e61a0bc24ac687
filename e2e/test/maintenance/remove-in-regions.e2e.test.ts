// @module-tag depth
import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { stepsText } from '../../src/preflight.ts'
import { patientGossip } from '../gate/healthy-setups.ts'
import { planRegions, replicationOverRegions } from '../gate/two-regions.ts'
import { askToRemove, followSteps, startWithCounters } from './removal.ts'

it('empties a node without a trim at once if each region has its own bucket', async () => {
  await using buckets = new AsyncDisposableStack()
  const env = { ...patientGossip, RESTATE_WORKER__TRIM_DELAY_INTERVAL: '4s' }
  const { cluster, witness } = await startWithCounters(
    { nodes: await planRegions(5, buckets), env },
    { ...replicationOverRegions, partitions: 8 },
  )
  await cluster.waitUntilServing()
  const { ctl, idOf } = operatorOf(() => cluster)
  // The nodes that take over keep an old copy, and load no snapshot later. An idle partition can then stay untrimmed.
  for (const state of ['draining', 'active']) {
    await ctl('nodes', 'set-worker-state', '--nodes', await idOf('n3'), '--worker-state', state, '--force')
    await delay(5_000)
  }
  await witness.expectCalls()
  await ctl('snapshots', 'create')
  // The answer has all steps once the admin nodes know of the snapshots.
  const askForSteps = async (): Promise<string> => stepsText((await askToRemove(cluster, 'n3')).nextSteps)
  await expect.poll(askForSteps, eventually).toContain('set-storage-state')

  // The first snapshots precede the end of the old segments, so a second round may be needed. A third is for idle partitions.
  let last = await askToRemove(cluster, 'n3')
  for (let round = 0; round < 3 && last.answer !== 'yes'; round++) {
    const steps = stepsText(last.nextSteps)
    expect(steps).toContain('Wait 4s (`worker.trim-delay-interval`) until Restate trims the logs.')
    expect(steps).not.toContain('--trim-log')
    expect(steps).toContain('--wait 1m')
    expect(steps).toContain('an idle partition until it gets a call')
    console.log(`round ${round + 1}: ${last.because}`)
    if (round === 2) await witness.expectCalls()
    await followSteps(last)
    // A leader first trims 60 to 78 s after its election, and then every 30 to 45 s (Restate 1.8.1).
    await delay(4_000)
    last = await askToRemove(cluster, 'n3', '--wait', '1m')
  }
  expect(last).toMatchObject({ answer: 'yes', because: expect.stringMatching(/^nothing is left on /) })
  await witness.expectCallsAcrossRestart()
})
