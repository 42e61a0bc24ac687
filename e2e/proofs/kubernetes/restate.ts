import assert from 'node:assert/strict'
import type { ServerVersion } from '@restate-preflight/local-cluster'
import { type CounterService, registerService } from '@restate-preflight/local-cluster/harness'
import { hostAddress, installRestate } from '@restate-preflight/local-cluster/kubernetes'
import { preStopPort } from './observer.ts'
import { hostOf, namespace, partitions, podLabel, type Stage } from './stage.ts'

/** Starts an empty cluster whose pods wait for the observer, and registers the service. */
export const startRestate = async (
  stage: Stage,
  version: ServerVersion,
  service: CounterService,
  replicas = 3,
): Promise<void> => {
  await installRestate(stage.kubernetes, { namespace, partitions, version, replicas, preStopPort })
  if (replicas > 1) await untilSettled(stage)
  await register(service)
}

export const register = async (service: CounterService): Promise<void> => {
  const origin = `http://${hostOf('restate-0')}`
  const node = { adminUrl: `${origin}:9070`, ingressUrl: `${origin}:8080` }
  await registerService(node, { uri: service.uri.replace('127.0.0.1', hostAddress) })
}

/** Each step starts with a cluster that could lose a node. */
export const untilSettled = async (stage: Stage): Promise<void> => {
  await stage.kubectl('wait', 'pods', '-l', podLabel, '--for=condition=Ready', '--timeout=5m')
  const { exitCode, all } = await stage.preflight('can-i', 'stop', 'restate-0', '--wait=5m')
  assert.equal(exitCode, 0, all)
  // Otherwise, the guard could deny a pod only because of an approval from the step before.
  await stage.kubernetes.kubectlUntilItWorks(
    'delete',
    'pods',
    '-n',
    namespace,
    'restate-0',
    'restate-1',
    '--dry-run=server',
  )
}
