import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { failed, type LocalCluster, type LocalNode } from '@restate-preflight/local-cluster'
import {
  type EtcdServer,
  registerService,
  serveCounter,
  snapshotSettings,
  startObjectStore,
  Tally,
} from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

/** Enough objects that each partition has some, and that some move if a range changes. */
const objects = Array.from({ length: 18 }, (_, index) => `object-${index}`)
/** A healthy cluster answers about 10 s after its start. */
const patienceMs = 30_000

/** The disks of all nodes at one moment, and the value of the counters then. */
export interface Image {
  readonly name: string
  readonly counts: ReadonlyMap<string, number>
  readonly restoreEtcd: (() => Promise<void>) | undefined
}

/** A cluster with counters that can go back to an earlier state, which is much faster than provisioning a new cluster. */
export class Stage implements AsyncDisposable {
  readonly cluster: LocalCluster
  readonly folder: string
  readonly #services = new AsyncDisposableStack()
  readonly #etcd: EtcdServer | undefined
  readonly #tally = new Tally(objects)

  constructor(cluster: LocalCluster, folder: string, etcd?: EtcdServer) {
    this.#etcd = etcd
    this.#tally.counts = new Map(objects.map((object) => [object, 0]))
    this.cluster = cluster
    this.folder = folder
  }

  /** Adds 1 to each counter. Returns what went wrong for the callers; null if nothing did. */
  call(timeoutMs = patienceMs): Promise<string | null> {
    return this.#tally.call(this.cluster.nodes, timeoutMs)
  }

  /** Calls a cluster that has to be healthy. */
  async mustCall(): Promise<void> {
    const harm = await this.call(4 * patienceMs)
    if (harm !== null) throw new Error(`on a cluster that should work, ${harm}`)
  }

  /** Copies the disks as a crash would leave them. The nodes keep their memory. */
  async save(name: string): Promise<Image> {
    const running = this.cluster.nodes.filter((node) => node.running)
    await Promise.all(running.map((node) => node.pause()))
    await Promise.all(this.cluster.nodes.map((node) => copy(node.dataDir, this.#copyOf(node, name))))
    const restoreEtcd = await this.#etcd?.backUp()
    await Promise.all(running.map((node) => node.resume()))
    return { name, counts: this.#tally.counts, restoreEtcd }
  }

  /** Kills all nodes and starts them again, from an image if one is given. `call` shows whether that worked. */
  async restart(image?: Image): Promise<void> {
    const { nodes } = this.cluster
    await Promise.all(nodes.filter(({ running }) => running).map((node) => node.kill()))
    if (image !== undefined) {
      await Promise.all(nodes.map((node) => copy(this.#copyOf(node, image.name), node.dataDir)))
      await image.restoreEtcd?.()
      this.#tally.counts = image.counts
    }
    await Promise.allSettled(nodes.map((node) => node.start({ timeoutMs: patienceMs })))
  }

  /** Registers the counter at a new endpoint. */
  async deploy(): Promise<void> {
    await registerService(this.cluster.node('n1'), this.#services.use(await serveCounter()))
  }

  /** Restarts the nodes one at a time with a snapshot destination, which they keep until their next start. */
  async configureSnapshots(): Promise<void> {
    const env = snapshotSettings(this.#services.use(await startObjectStore()))
    for (const node of this.cluster.nodes) {
      await node.stopGracefully()
      await node.start({ env })
      await this.cluster.waitUntilServing()
    }
  }

  /** The IDs of the deployments that the Admin API lists. */
  async deployments(): Promise<string> {
    const response = await fetch(`${this.cluster.node('n1').adminUrl}/deployments`, {
      signal: AbortSignal.timeout(patienceMs),
    })
    const { deployments } = (await response.json()) as { deployments: { id: string }[] }
    return deployments
      .map(({ id }) => id)
      .sort()
      .join()
  }

  /** Provisions the cluster, and makes its first calls. */
  async open(): Promise<void> {
    await this.cluster.provision({ partitions: 2 })
    await this.cluster.waitUntilServing({ settled: false })
    await this.deploy()
    await this.mustCall()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#services.disposeAsync()
  }

  async restatectl(...args: readonly string[]): Promise<string> {
    const result = await this.cluster.restatectl([...args, '--yes'])
    if (failed(result)) throw new Error(`restatectl ${args.join(' ')}: ${result.stderr}${result.stdout}`)
    return result.stdout
  }

  get(key: string): Promise<string> {
    return this.restatectl('metadata', 'get', '--key', key)
  }

  async put(key: string, json: string): Promise<void> {
    const file = join(this.folder, 'edited.json')
    await writeFile(file, json)
    await this.restatectl('metadata', 'put', '--key', key, file)
  }

  #copyOf(node: LocalNode, image: string): string {
    return join(this.folder, 'images', `${image}-${node.name}`)
  }
}

/** `fs.cp` refuses the sockets in a data directory. */
const copy = async (from: string, to: string): Promise<void> => {
  await rm(to, { recursive: true, force: true })
  await execa('cp', ['-a', from, to])
}
