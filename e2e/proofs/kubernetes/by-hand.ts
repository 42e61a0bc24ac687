import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { suggestedRestart } from './advice.ts'
import { blocksOf, type Stage } from './stage.ts'

/** Follows the steps of "Restart or upgrade a cluster" for a Kubernetes without the guard. */
export const restartByHand = async (stage: Stage): Promise<void> => {
  const [restart, hold = '', roll = ''] = await blocksOf(
    'restart-or-upgrade-a-cluster.md',
    'Without the guard',
  )
  const ofPods = async (field: string): Promise<readonly string[]> =>
    (await stage.kubectl('get', 'pods', '-l', 'app=restate', '-o', `jsonpath={.items[*].${field}}`)).split(
      ' ',
    )

  const assertAllPodsRestart = async (commands: string): Promise<void> => {
    const before = new Set(await ofPods('metadata.uid'))
    await stage.shell(commands)
    assert.deepEqual(await ofPods('status.containerStatuses[0].ready'), Array(3).fill('true'))
    assert.ok(before.isDisjointFrom(new Set(await ofPods('metadata.uid'))), 'a pod was not restarted')
  }
  const assertNoPodRestarts = async (variable: string): Promise<void> => {
    const before = await ofPods('metadata.uid')
    await stage.kubectl('set', 'env', 'statefulset/restate', variable)
    await delay(10_000)
    assert.deepEqual(await ofPods('metadata.uid'), before, `${variable} restarted a pod`)
    assert.deepEqual(await ofPods('metadata.deletionTimestamp'), [''])
  }

  await assertAllPodsRestart(restart)
  await assertAllPodsRestart(await suggestedRestart(stage))
  await stage.shell(hold)
  await assertNoPodRestarts('CHANGE=first')
  await assertAllPodsRestart(roll)
  await assertNoPodRestarts('CHANGE=next')
}
