import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import {
  type CounterService,
  findKeyIn,
  type ObjectStore,
  startObjectStore,
  Tally,
  untilNoComplaint,
} from '@restate-preflight/local-cluster/harness'
import { hostAddress, provisionRestate } from '@restate-preflight/local-cluster/kubernetes'
import type { CanIReport } from '@restate-preflight/maintenance'
import { register, untilSettled } from '../restate.ts'
import { hostOf, namespace, partitions, type Stage } from '../stage.ts'
import { type Day, guardOnly, installChartWith, uidsOf, untilServing } from './day.ts'
import { createCluster, patchCluster } from './operator-stand-in.ts'

/** A `RestateCluster` shrinks to three pods with the steps of `can-i remove`, and then grows to four again. */
export const operatorScaling: Day = async (stage, service) => {
  await using store = await startObjectStore()
  await startCluster(stage, service, 4, store)
  const last = await emptyPod(stage, 'restate-3')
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

/** A pod that is not the last one is replaced with the steps of `can-i remove`, and each partition keeps its counter. */
export const operatorReplacement: Day = async (stage, service) => {
  await using store = await startObjectStore()
  await startCluster(stage, service, 3, store)
  const tally = new Tally(Array.from({ length: partitions }, (_, id) => findKeyIn(id, partitions, 'witness')))
  const expectCalls = async (pod: string): Promise<void> => {
    const ingress = { name: pod, running: true, ingressUrl: `http://${hostOf(pod)}:8080` }
    assert.equal(await tally.call([ingress], 120_000), null)
  }
  await expectCalls('restate-0')
  const others = await uidsOf(stage, ['restate-0', 'restate-2'])
  assert.match((await askToRemove(stage, 'restate-1')).notes.join(), /can only replace restate-1/)

  const last = await emptyPod(stage, 'restate-1')
  await expectCalls('restate-0')
  await stage.kubernetes.addVolume(randomUUID())
  await follow(stage, last)
  await expectCalls('restate-0')
  await stage.kubectl('wait', 'pod/restate-1', '--for=create')
  await untilSettled(stage)
  await expectCalls('restate-1')
  assert.deepEqual(await uidsOf(stage, ['restate-0', 'restate-2']), others)
  await stage.shell(`restate-preflight check -n ${namespace}`)
  return 'restate-1 has joined as a new node, no other pod has stopped, and each counter is right'
}

const startCluster = async (
  stage: Stage,
  service: CounterService,
  replicas: number,
  store: ObjectStore,
): Promise<void> => {
  await createCluster(stage, replicas, await snapshotSection(stage, store))
  await provisionRestate(stage.kubernetes, { namespace, partitions })
  await installChartWith(stage, guardOnly)
  await untilSettled(stage)
  await register(service)
}

/** Follows the answers until one is yes, and returns the last steps. */
const emptyPod = async (stage: Stage, pod: string): Promise<CanIReport> => {
  await untilNoComplaint(async () => {
    const report = await askToRemove(stage, pod)
    if (report.answer === 'yes') return undefined
    // A step can fail while leaders move. The next answer then repeats it.
    const failure = await follow(stage, report).catch(String)
    return `${report.because}\n${failure ?? ''}`
  })
  return askToRemove(stage, pod)
}

/** Logs can only leave a node if they are trimmed, which needs snapshots. */
const snapshotSection = async ({ kubernetes }: Stage, { settings }: ObjectStore): Promise<string> => {
  await kubernetes.expose(Number(new URL(String(settings['aws-endpoint-url'])).port))
  const lines = Object.entries(settings).map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
  return ['[worker.snapshots]', ...lines].join('\n').replace('127.0.0.1', hostAddress)
}

const askToRemove = async (stage: Stage, pod: string): Promise<CanIReport> => {
  const { stdout } = await stage.shell(
    `restate-preflight can-i remove ${pod} -n ${namespace} --wait 5s -o json || true`,
  )
  return JSON.parse(stdout) as CanIReport
}

/** Confirms each command, and leaves out the one that asks again. */
const follow = async (stage: Stage, { nextSteps }: CanIReport): Promise<void> => {
  for (const { command } of nextSteps)
    if (command !== undefined && !command.includes(' can-i '))
      await stage.shell(`${command.replace(' restatectl ', ' restatectl --yes ')} < /dev/null`)
}
