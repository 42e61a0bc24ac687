import { once } from 'node:events'
import { chmod, mkdir } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { readStopRequests, type StopRequest } from './audit.ts'
import { type Image, importImage } from './images.ts'
import { hostAddress } from './namespaces.ts'
import { ctrOf, firstWorker } from './worker.ts'

/** Works with the Kubernetes that `startKubernetes` has started. */
export interface KubernetesClient {
  /** Contains the log of each component. */
  readonly folder: string
  /** The first machine. Images, volumes and signals only concern this one. */
  readonly nodeName: string
  /** The environment in which kubectl, helm and restate-preflight use this cluster. */
  readonly env: Readonly<Record<string, string>>
  /** Returns stdout. Rejects if kubectl fails. */
  kubectl(...args: readonly string[]): Promise<string>
  /** Repeats the command until it succeeds, for at most three minutes. */
  kubectlUntilItWorks(...args: readonly string[]): Promise<string>
  apply(objects: readonly object[]): Promise<void>
  /** Makes an image available to pods that do not always pull. */
  addImage(image: Image): Promise<void>
  /** Adds a volume of 1 GiB for a claim without a storage class. Only root may write to it, as to a new disk. */
  addVolume(name: string): Promise<void>
  /** Lets pods reach a port of 127.0.0.1 at `hostAddress`, until this process ends. */
  expose(port: number): Promise<void>
  /** Sends a signal to the containers of the pods that the arguments of `kubectl get pods` select. Kubernetes is not asked. */
  signal(signal: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL', ...selection: readonly string[]): Promise<void>
  /** All deletions and evictions of pods that the API server has answered, from its audit log. */
  stopRequests(): Promise<readonly StopRequest[]>
}

const waitMs = 180_000

/** The client of the cluster whose settings are in this folder. */
export const clientOf = (folder: string): KubernetesClient => {
  const env = { KUBECONFIG: join(folder, 'kubeconfig'), KUBECACHEDIR: join(folder, 'cache') }
  const worker = firstWorker(folder)
  const run = execa({ env, timeout: 2 * waitMs })
  const kubectl = async (...args: readonly string[]) => (await run`kubectl ${args}`).stdout
  const apply = async (items: readonly object[]) => {
    await run({ input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) })`kubectl apply -f -`
  }
  return {
    folder,
    nodeName: worker.name,
    env,
    kubectl,
    kubectlUntilItWorks: (...args) => retried(() => kubectl(...args)),
    apply,
    addImage: (image) => importImage(image, worker),
    addVolume: async (name) => {
      const path = join(folder, 'volumes', name)
      await mkdir(path, { recursive: true })
      await chmod(path, 0o755)
      await apply([volume(name, path, worker.name)])
    },
    expose,
    stopRequests: () => readStopRequests(join(folder, 'audit.log')),
    signal: async (signal, ...selection) => {
      const ids = await kubectl(
        'get',
        'pods',
        ...selection,
        '-o',
        'jsonpath={..containerStatuses[*].containerID}',
      )
      await Promise.all(
        ids
          .split(' ')
          .map((id) => run`${ctrOf(worker)} tasks kill -s ${signal} ${id.replace('containerd://', '')}`),
      )
    },
  }
}

/** Unlike `hostPath`, a local volume gets the `fsGroup` of its pod. */
const volume = (name: string, path: string, nodeName: string): object => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name },
  spec: {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    local: { path },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [nodeName] }] },
        ],
      },
    },
  },
})

const expose = async (port: number): Promise<void> => {
  const relay = createServer({ noDelay: true }, (socket) => {
    // Either side may end the connection at any time.
    pipeline(socket, connect({ host: '127.0.0.1', port, noDelay: true }), socket, () => undefined)
  })
  await once(relay.listen(port, hostAddress).unref(), 'listening')
}

/** Repeats an attempt until it succeeds, for at most three minutes. */
export const retried = async <T>(attempt: () => Promise<T>): Promise<T> => {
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
