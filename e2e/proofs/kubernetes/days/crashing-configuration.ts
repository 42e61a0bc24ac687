import { until } from '@restate-preflight/local-cluster/harness'
import assert from 'node:assert/strict'
import { observe } from '../observer.ts'
import { summaryOf, violationsOf } from '../outcome.ts'
import { startRestate, untilSettled } from '../restate.ts'
import { podNames } from '../stage.ts'
import { assertProtected, type Day, guardOnly, installChartWith, uidsOf } from './day.ts'

/** The first pod of a rollout crashes at each start. The others stay and are protected, and the rollback needs no override. */
export const crashingConfiguration: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service)
  await installChartWith(stage, guardOnly)
  await untilSettled(stage)
  const others = podNames.slice(0, 2)
  const before = await uidsOf(stage, others)
  const outcome = await observe(stage, async (scene) => {
    await stage.kubectl('set', 'env', 'statefulset/restate', 'RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE=plenty')
    const restarts = ['pod/restate-2', '--ignore-not-found', '-o', 'jsonpath={..restartCount}']
    await until('restate-2 has crashed', async () => Number(await stage.kubectl('get', ...restarts)) > 0, {
      everyMs: 1_000,
    })
    await assertProtected(stage, 'restate-1')
    await stage.kubectl('rollout', 'undo', 'statefulset/restate')
    await scene.untilReplaced(['restate-2'])
    await stage.kubectl('rollout', 'status', 'statefulset/restate', '--timeout=2m')
  })
  assert.deepEqual(violationsOf(outcome), [], summaryOf(outcome))
  assert.deepEqual(
    outcome.handovers.map(({ pod, answer }) => [pod, answer]),
    [
      ['restate-2', 'yes'],
      ['restate-2', null],
    ],
  )
  assert.deepEqual(await uidsOf(stage, others), before)
  return summaryOf(outcome).trim()
}
