import { spawn } from 'node:child_process'
import { openSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import {
  apiPort,
  type Component,
  firstComponents,
  laterComponents,
  nodeName,
  writeSettings,
} from './components.ts'
import { type Image, importImage, pause } from './images.ts'
import { hostAddress, isInOwnNamespaces } from './namespaces.ts'

/** A real Kubernetes with one node. It has no kube-proxy, so only headless services and the service of the API work. */
export interface Kubernetes extends AsyncDisposable {
  /** Contains the log of each component. */
  readonly folder: string
  readonly nodeName: string
  /** The environment in which kubectl, helm and restate-preflight use this cluster. */
  readonly env: Readonly<Record<string, string>>
  /** Returns stdout. Rejects if kubectl fails. */
  kubectl(...args: readonly string[]): Promise<string>
  /** Repeats the command until it succeeds, for at most three minutes. */
  kubectlUntilItWorks(...args: readonly string[]): Promise<string>
  apply(objects: readonly object[]): Promise<void>
  /** Makes an image available to pods with `imagePullPolicy: Never`. */
  addImage(image: Image): Promise<void>
}

const waitMs = 180_000

/** Starts Kubernetes. Call `enterOwnNamespaces` first, which also ends the components when the program ends. */
export const startKubernetes = async (): Promise<Kubernetes> => {
  if (!isInOwnNamespaces()) throw new Error('Kubernetes only starts after enterOwnNamespaces()')
  const folder = await mkdtemp(join(tmpdir(), 'preflight-kubernetes-'))
  const env = { KUBECONFIG: join(folder, 'kubeconfig'), KUBECACHEDIR: join(folder, 'cache') }
  const run = execa({ env, timeout: 2 * waitMs })
  const kubectl = async (...args: readonly string[]) => (await run`kubectl ${args}`).stdout
  const kubectlUntilItWorks = (...args: readonly string[]) => retried(() => kubectl(...args))

  await writeSettings(folder)
  await routeApiService()
  for (const component of firstComponents(folder)) start(component, folder)
  await kubectlUntilItWorks('get', '--raw', '/readyz')
  await importImage(pause(), folder)
  for (const component of laterComponents(folder)) start(component, folder)
  await kubectlUntilItWorks('wait', '--for=condition=Ready', `node/${nodeName}`)
  return {
    folder,
    nodeName,
    env,
    kubectl,
    kubectlUntilItWorks,
    apply: async (items) => {
      await run({ input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) })`kubectl apply -f -`
    },
    addImage: (image) => importImage(image, folder),
    [Symbol.asyncDispose]: async () => {
      // The control groups of pods are not part of our namespaces, and only go away with their pods.
      const tolerant = run({ reject: false, timeout: 60_000 })
      await tolerant`kubectl delete validatingwebhookconfigurations --all`
      await tolerant`kubectl delete statefulsets,deployments --all --all-namespaces --cascade=orphan`
      await tolerant`kubectl delete pods --all --all-namespaces --grace-period=1`
      await tolerant`rm -rf ${folder}/containerd ${folder}/volumes`
    },
  }
}

/** Pods reach the API at the first address of the services. */
const routeApiService = async (): Promise<void> => {
  await execa`iptables -t nat -A PREROUTING -d 10.96.0.1 -p tcp --dport 443 -j DNAT --to-destination ${`${hostAddress}:${apiPort}`}`
}

const start = ([program, ...args]: Component, folder: string): void => {
  const log = openSync(join(folder, `${program}.log`), 'a')
  spawn(program, args, { stdio: ['ignore', log, log] }).unref()
}

const retried = async <T>(attempt: () => Promise<T>): Promise<T> => {
  const deadlineMs = Date.now() + waitMs
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (Date.now() > deadlineMs) throw error
      await delay(1_000)
    }
  }
}
