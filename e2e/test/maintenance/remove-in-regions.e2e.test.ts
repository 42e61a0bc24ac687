import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { stepsText } from '../../src/preflight.ts'
import { patientGossip } from '../gate/healthy-setups.ts'
import { planRegions, replicationOverRegions } from '../gate/two-regions.ts'
import { askToRemove, emptyNodes, startWithCounters } from './removal.ts'

it('empties a node without a trim at once if each region has its own bucket', async () => {
  await using buckets = new AsyncDisposableStack()
  const env = { ...patientGossip, RESTATE_WORKER__TRIM_DELAY_INTERVAL: '4s' }
  const { cluster, witness } = await startWithCounters(
    { nodes: await planRegions(5, buckets), env },
    { ...replicationOverRegions, partitions: 2 },
  )
  await cluster.waitUntilServing()
  await operatorOf(() => cluster).ctl('snapshots', 'create')
  // The answer has all steps once the admin nodes know of the snapshots.
  const askForSteps = async (): Promise<string> => stepsText((await askToRemove(cluster, 'n3')).nextSteps)
  await expect.poll(askForSteps, eventually).toContain('set-storage-state')

  const steps = await askForSteps()
  expect(steps).toContain('Wait 4s (`worker.trim-delay-interval`) until Restate trims the logs.')
  expect(steps).not.toContain('--trim-log')
  await emptyNodes(cluster, 'n3')
  await witness.expectCallsAcrossRestart()
})
