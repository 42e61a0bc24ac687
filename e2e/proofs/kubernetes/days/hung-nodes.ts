import assert from 'node:assert/strict'
import { seconds } from '../outcome.ts'
import { startRestate, untilSettled } from '../restate.ts'
import { namespace, podNames } from '../stage.ts'
import {
  assertProtected,
  atOnceMs,
  type Day,
  denialOf,
  guardOnly,
  installChartWith,
  recordStops,
  untilServing,
} from './day.ts'

/** Two of three nodes hang. Each may be deleted at once and at the first attempt, while the one that works stays protected. */
export const hungNodes: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service)
  await installChartWith(stage, guardOnly)
  await untilSettled(stage)
  const hung = podNames.slice(1)
  await stage.kubernetes.signal('SIGSTOP', '-n', namespace, ...hung)
  await assertProtected(stage, 'restate-0')

  const recorded = await recordStops(stage)
  const beganMs = performance.now()
  // A process that hangs ignores SIGTERM, and would use up the minute of the pod.
  for (const pod of hung)
    assert.equal(await denialOf(stage, 'delete', 'pod', pod, '--grace-period=1', '--wait=false'), null)
  const slowestMs = Math.max(...(await recorded()).map(({ durationMs }) => durationMs))
  assert.ok(slowestMs < atOnceMs, `a deletion waited ${seconds(slowestMs)} for the guard`)
  await untilServing(hung)
  return `both deletions allowed, the slower after ${seconds(slowestMs)}; all partitions answered ${seconds(performance.now() - beganMs)} after the first was sent`
}
