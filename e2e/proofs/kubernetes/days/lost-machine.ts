/** A machine fails without a sign. Kubernetes must be able to replace its pods, without a denial and without an override. */
import { type CounterService, until } from '@restate-preflight/local-cluster/harness'
import assert from 'node:assert/strict'
import { addMachine, type Machine, restateImage } from '@restate-preflight/local-cluster/kubernetes'
import { seconds } from '../outcome.ts'
import { startRestate, untilSettled } from '../restate.ts'
import { podNames, type Stage } from '../stage.ts'
import {
  assertProtected,
  atOnceMs,
  type Day,
  guardOnly,
  installChartWith,
  recordStops,
  uidsOf,
  untilServing,
} from './day.ts'

const version = '1.8.1'

/** The default of Restate's chart. The node is deleted, as a cloud does, and the garbage collector of pods cleans up. */
export const lostMachineOfOne: Day = async (stage, service) => {
  await using machine = await addMachine(stage.kubernetes, [restateImage(version)])
  await startOn(machine, stage, service, 1)
  const notes = await installGuardNextTo(machine, stage)
  await assertProtected(stage, 'restate-0')
  const figures = await recover(stage, ['restate-0'], async () => {
    await machine.lose()
    await stage.kubectl('delete', 'node', machine.name)
  })
  await assertProtected(stage, 'restate-0')
  assert.match(notes, /WARNING.*guard\.singleNode/s)
  return figures
}

/** Two of the three pods are lost, and the quorum with them. The operator marks the node as out of service, so a taint evicts them. */
export const lostMachineOfThree: Day = async (stage, service) => {
  await using machine = await addMachine(stage.kubernetes, [restateImage(version)])
  await startOn(machine, stage, service, 3)
  await stage.kubectl('cordon', machine.name)
  await stage.kubectl('delete', 'pod', 'restate-0')
  await stage.kubectl('wait', 'pod/restate-0', '--for=create')
  await installGuardNextTo(machine, stage)
  await untilSettled(stage)
  const survivor = await uidsOf(stage, ['restate-0'])
  const figures = await recover(stage, podNames.slice(1), async () => {
    await machine.lose()
    await Promise.all([assertProtected(stage, 'restate-0'), takeOutOfService(machine, stage)])
  })
  assert.deepEqual(await uidsOf(stage, ['restate-0']), survivor)
  return figures
}

/** No node is left that the guard could ask. */
export const lostMachineOfAll: Day = async (stage, service) => {
  await using machine = await addMachine(stage.kubernetes, [restateImage(version)])
  await startOn(machine, stage, service, 3)
  await installGuardNextTo(machine, stage)
  await untilSettled(stage)
  return await recover(stage, podNames, async () => {
    await machine.lose()
    await takeOutOfService(machine, stage)
  })
}

const startOn = async (
  machine: Machine,
  stage: Stage,
  service: CounterService,
  replicas: number,
): Promise<void> => {
  await stage.kubectl('cordon', stage.kubernetes.nodeName)
  try {
    await startRestate(stage, version, service, replicas)
  } finally {
    await stage.kubectl('uncordon', stage.kubernetes.nodeName)
  }
  assert.deepEqual(await machinesOf(stage, podNames.slice(0, replicas)), Array(replicas).fill(machine.name))
}

/** With `Fail`, and on the machine that stays, so that no request passes because the guard is gone. */
const installGuardNextTo = async (machine: Machine, stage: Stage): Promise<string> => {
  await stage.kubectl('cordon', machine.name)
  return installChartWith(stage, guardOnly)
}

/** What the documentation of Kubernetes advises after a shutdown that was not graceful. */
const takeOutOfService = async ({ name }: Machine, stage: Stage): Promise<void> => {
  await stage.kubectl('wait', `node/${name}`, '--for=condition=Ready=Unknown', '--timeout=3m')
  await stage.kubectl('taint', 'node', name, 'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute')
}

/** Follows these pods from the loss until new ones serve, with the old data. */
const recover = async (stage: Stage, lost: readonly string[], lose: () => Promise<void>): Promise<string> => {
  const before = await uidsOf(stage, lost)
  const recorded = await recordStops(stage)
  const cleanUps = async () => (await recorded()).filter(({ user }) => user.startsWith('system:'))
  const beganMs = performance.now()
  await lose()
  await until(
    `${lost.join(', ')} are replaced`,
    async () => {
      const denied = (await cleanUps()).find(({ denial }) => denial !== null)
      assert.ok(denied === undefined, `${denied?.user} may not delete ${denied?.pod}: ${denied?.denial}`)
      const uids = await uidsOf(stage, lost)
      return uids.filter((uid) => !before.includes(uid)).length === lost.length
    },
    { everyMs: 1_000 },
  )
  const replacedMs = performance.now() - beganMs
  await untilServing(lost)
  const requests = await cleanUps()
  assert.deepEqual(new Set(requests.map(({ pod }) => pod)), new Set(lost))
  const slowestMs = Math.max(...requests.map(({ durationMs }) => durationMs))
  assert.ok(slowestMs < atOnceMs, `Kubernetes waited ${seconds(slowestMs)} for the guard`)
  return `${requests.length} deletions by Kubernetes, none denied, the slowest took ${seconds(slowestMs)}; new pods after ${seconds(replacedMs)}, all partitions answered after ${seconds(performance.now() - beganMs)}`
}

const machinesOf = async (stage: Stage, pods: readonly string[]): Promise<readonly string[]> =>
  (await stage.kubectl('get', 'pods', ...pods, '-o', 'jsonpath={..spec.nodeName}')).split(' ')
