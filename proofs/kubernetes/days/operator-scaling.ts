import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import {
  type ObjectStore,
  startObjectStore,
  untilNoComplaint,
} from '@restate-preflight/local-cluster/harness'
import { hostAddress, provisionRestate } from '@restate-preflight/local-cluster/kubernetes'
import type { CanIReport } from '@restate-preflight/maintenance'
import { register, untilSettled } from '../restate.ts'
import { namespace, partitions, type Stage } from '../stage.ts'
import { type Day, guardOnly, installChartWith, untilServing } from './day.ts'
import { createCluster, patchCluster } from './operator-stand-in.ts'

/** A `RestateCluster` shrinks to three pods with the steps of `can-i remove`, and then grows to four again. */
export const operatorScaling: Day = async (stage, service) => {
  await using store = await startObjectStore()
  await createCluster(stage, 4, await snapshotSection(stage, store))
  await provisionRestate(stage.kubernetes, { namespace, partitions })
  await installChartWith(stage, guardOnly)
  await untilSettled(stage)
  await register(service)

  await untilNoComplaint(async () => {
    const report = await askToRemove(stage)
    if (report.answer === 'yes') return undefined
    // A step can fail while leaders move. The next answer then repeats it.
    const failure = await follow(stage, report).catch(String)
    return `${report.because}\n${failure ?? ''}`
  })
  const last = await askToRemove(stage)
  const { status, message } = await patchCluster(stage, { compute: { replicas: 3 } })
  assert.notEqual(status, 'Unknown', message)
  await stage.kubectl('wait', 'pod/restate-3', '--for=delete', '--timeout=2m')
  const claim = (): Promise<string> => stage.kubectl('get', 'pvc/storage-restate-3', '--ignore-not-found')
  assert.notEqual(await claim(), '')
  await follow(stage, last)
  assert.equal(await claim(), '')

  await stage.kubernetes.addVolume(randomUUID())
  await patchCluster(stage, { compute: { replicas: 4 } })
  await stage.kubectl('wait', 'pod/restate-3', '--for=create')
  await untilSettled(stage)
  await untilServing(['restate-3'])
  assert.equal(await stage.kubectl('get', 'pod/restate-3', '-o', 'jsonpath={..restartCount}'), '0')
  return 'restate-3 has left, and has joined again without a crash'
}

/** Logs can only leave a node if they are trimmed, which needs snapshots. */
const snapshotSection = async ({ kubernetes }: Stage, { settings }: ObjectStore): Promise<string> => {
  await kubernetes.expose(Number(new URL(String(settings['aws-endpoint-url'])).port))
  const lines = Object.entries(settings).map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
  return ['[worker.snapshots]', ...lines].join('\n').replace('127.0.0.1', hostAddress)
}

const askToRemove = async (stage: Stage): Promise<CanIReport> => {
  const { stdout } = await stage.shell(
    `restate-preflight can-i remove restate-3 -n ${namespace} --wait 5s -o json || true`,
  )
  return JSON.parse(stdout) as CanIReport
}

/** Confirms each command, and leaves out the one that asks again. */
const follow = async (stage: Stage, { nextSteps }: CanIReport): Promise<void> => {
  for (const { command } of nextSteps)
    if (command !== undefined && !command.includes(' can-i '))
      await stage.shell(`${command.replace(' restatectl ', ' restatectl --yes ')} < /dev/null`)
}
