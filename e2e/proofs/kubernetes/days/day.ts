import { callAll, type CounterService, until } from '@restate-preflight/local-cluster/harness'
import assert from 'node:assert/strict'
import type { StopRequest } from '@restate-preflight/local-cluster/kubernetes'
import { execa } from 'execa'
import { globalKinds } from '../chart.ts'
import { blocksOf, hostOf, namespace, partitions, podNames, type Stage } from '../stage.ts'

/** Starts without the namespace of Restate, and throws if its invariant is broken. Returns a line with its figures. */
export type Day = (stage: Stage, service: CounterService) => Promise<string>

/** The longest wait for the guard that counts as no delay. A read of a cluster without a quorum takes more than 20 s. */
export const atOnceMs = 12_000

/** The values of a day that needs no `serve`. */
export const guardOnly = 'serve.enabled=false'

/** Installs the chart as its guide does, with these values. Returns the notes of the chart. */
export const installChartWith = async (stage: Stage, values: string): Promise<string> => {
  const [install] = await blocksOf('run-in-kubernetes.md', 'Install the chart')
  return (await stage.shell(`${install.trim()} --set ${values}`)).all
}

/** Runs kubectl, and returns the message with which the guard denies the command. Null if the command succeeds. */
export const denialOf = async (stage: Stage, ...args: readonly string[]): Promise<string | null> => {
  const { failed, stderr } = await execa({ env: stage.kubernetes.env, reject: false, timeout: 120_000 })`
    kubectl -n ${namespace} ${args}`
  if (failed) assert.match(stderr, /denied the request/)
  return failed ? stderr : null
}

/** The guard still protects this pod, and names the way out. */
export const assertProtected = async (stage: Stage, pod: string): Promise<void> => {
  const denial = await denialOf(stage, 'delete', 'pod', pod, '--dry-run=server')
  assert.ok(denial !== null, `the guard lets ${pod} stop`)
  assert.match(denial, /allow-stop/, `the denial names no override: ${denial}`)
}

/** Returns a function that lists the requests to stop a pod of Restate since this call. */
export const recordStops = async ({ kubernetes }: Stage): Promise<() => Promise<readonly StopRequest[]>> => {
  const { length } = await kubernetes.stopRequests()
  return async () =>
    (await kubernetes.stopRequests()).slice(length).filter(({ pod }) => podNames.some((name) => name === pod))
}

/** The IDs of these pods; fewer while one is missing. */
export const uidsOf = async (stage: Stage, pods: readonly string[]): Promise<readonly string[]> =>
  (await stage.kubectl('get', 'pods', ...pods, '--ignore-not-found', '-o', 'jsonpath={..metadata.uid}'))
    .split(' ')
    .filter((uid) => uid !== '')

/** Waits until a call on each partition is answered through these pods, without registering the service again. */
export const untilServing = async (pods: readonly string[]): Promise<void> => {
  const ingresses = pods.map((name) => ({ name, ingressUrl: `http://${hostOf(name)}:8080`, running: true }))
  await using callers = callAll(ingresses, partitions)
  const answered = () => callers.calls.filter(({ answeredMs }) => answeredMs !== null)
  await until(
    'all partitions answer',
    () => new Set(answered().map((call) => call.partition)).size === partitions,
  )
}

/** Removes Restate and the chart without waiting for either, however a day has left them. */
export const clearStage = async (stage: Stage): Promise<void> => {
  await stage.kubectl('delete', globalKinds, '-l', 'app.kubernetes.io/name=restate-preflight')
  await stage.kubectl('delete', 'statefulsets,deployments,replicasets', '--all', '--cascade=orphan')
  await stage.kubectl('delete', 'pods', '--all', '--grace-period=1', '--wait=false')
  await stage.kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--timeout=5m')
}
