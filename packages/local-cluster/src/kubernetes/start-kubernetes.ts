import { spawn } from 'node:child_process'
import { openSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { clientOf, type KubernetesClient } from './client.ts'
import {
  apiPort,
  type ComponentCommand,
  firstComponents,
  laterComponents,
  writeSettings,
} from './components.ts'
import { pause } from './images.ts'
import { hostAddress, isInOwnNamespaces } from './namespaces.ts'
import { containerdOf, firstWorker, kubeletOf, writeWorkerSettings } from './worker.ts'

/** A real Kubernetes with one node, to which `addMachine` adds another. It has no kube-proxy, so only headless services and the service of the API work. */
export type Kubernetes = KubernetesClient & AsyncDisposable

/** Starts Kubernetes. Call `enterOwnNamespaces` first, which also ends the components when the program ends. */
export const startKubernetes = async ({ hasControllerAccounts = true } = {}): Promise<Kubernetes> => {
  if (!isInOwnNamespaces()) throw new Error('Kubernetes only starts after enterOwnNamespaces()')
  const folder = await mkdtemp(join(tmpdir(), 'preflight-kubernetes-'))
  const client = clientOf(folder)
  const worker = firstWorker(folder)

  await writeSettings(folder)
  await writeWorkerSettings(worker)
  await routeApiService()
  start(containerdOf(worker), worker.folder)
  for (const component of firstComponents(folder)) start(component, folder)
  await client.kubectlUntilItWorks('get', '--raw', '/readyz')
  await client.addImage(pause())
  for (const component of laterComponents(folder, hasControllerAccounts)) start(component, folder)
  start(kubeletOf(worker), worker.folder)
  await client.kubectlUntilItWorks('wait', '--for=condition=Ready', `node/${worker.name}`)
  return {
    ...client,
    [Symbol.asyncDispose]: async () => {
      // The control groups of pods are not part of our namespaces, and only go away with their pods.
      const tolerant = execa({ env: client.env, reject: false, timeout: 60_000 })
      await tolerant`kubectl delete validatingwebhookconfigurations --all`
      await tolerant`kubectl delete statefulsets,deployments --all --all-namespaces --cascade=orphan`
      await tolerant`kubectl delete pods --all --all-namespaces --grace-period=1`
      await tolerant`rm -rf ${worker.folder}/containerd ${folder}/volumes`
    },
  }
}

/** Pods reach the API at the first address of the services. */
const routeApiService = async (): Promise<void> => {
  await execa`iptables -t nat -A PREROUTING -d 10.96.0.1 -p tcp --dport 443 -j DNAT --to-destination ${`${hostAddress}:${apiPort}`}`
}

const start = ([program, ...args]: ComponentCommand, folder: string): void => {
  const log = openSync(join(folder, `${program}.log`), 'a')
  spawn(program, args, { stdio: ['ignore', log, log] }).unref()
}
