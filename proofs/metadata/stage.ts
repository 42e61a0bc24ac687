import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { failed, type LocalCluster, type LocalNode } from '@restate-preflight/local-cluster'
import { within } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import type { Etcd } from './etcd.ts'

/** Enough objects that each partition has some, and that some move if a range changes. */
const objects = Array.from({ length: 18 }, (_, index) => `object-${index}`)
/** A healthy cluster answers about 10 s after its start. */
const patienceMs = 30_000

/** The disks of all nodes at one moment, and the value of the counters then. */
export interface Image {
  readonly name: string
  readonly count: number
  readonly restoreEtcd: (() => Promise<void>) | undefined
}

/** A cluster with counters that can go back to an earlier state, which is much faster than provisioning a new cluster. */
export class Stage {
  readonly cluster: LocalCluster
  readonly folder: string
  readonly #etcd: Etcd | undefined
  #count = 0

  constructor(cluster: LocalCluster, folder: string, etcd?: Etcd) {
    this.#etcd = etcd
    this.cluster = cluster
    this.folder = folder
  }

  /** Adds 1 to each counter. Returns what went wrong for the callers; null if nothing did. */
  async call(timeoutMs = patienceMs): Promise<string | null> {
    const { nodes } = this.cluster
    const expected = ++this.#count
    const counts = new Map<string, number>()
    const exited = () => nodes.filter(({ running }) => !running).map(({ name }) => name)
    const callOpen = async (object: string, index: number): Promise<void> => {
      const node = nodes[index % nodes.length]
      const count = node === undefined || counts.has(object) ? null : await add(node, object, expected)
      if (count !== null) counts.set(object, count)
    }
    await within(timeoutMs, async () => {
      await Promise.all(objects.map(callOpen))
      return counts.size === objects.length || exited().length > 0
    })
    const wrong = counts.values().find((count) => count !== expected)
    if (exited().length > 0) return `${exited().join(', ')} exited`
    if (wrong !== undefined) return `a counter is ${wrong} instead of ${expected}`
    return counts.size < objects.length ? `${objects.length - counts.size} calls fail or hang` : null
  }

  /** Calls a cluster that has to be healthy. */
  async mustCall(): Promise<void> {
    const harm = await this.call(4 * patienceMs)
    if (harm !== null) throw new Error(`before any edit, ${harm}`)
  }

  /** Copies the disks as a crash would leave them. The nodes keep their memory. */
  async save(name: string): Promise<Image> {
    const running = this.cluster.nodes.filter((node) => node.running)
    await Promise.all(running.map((node) => node.pause()))
    await Promise.all(this.cluster.nodes.map((node) => copy(diskOf(node), this.#copyOf(node, name))))
    const restoreEtcd = await this.#etcd?.backUp()
    await Promise.all(running.map((node) => node.resume()))
    return { name, count: this.#count, restoreEtcd }
  }

  /** Kills all nodes and starts them again, from an image if one is given. `call` shows whether that worked. */
  async restart(image?: Image): Promise<void> {
    const { nodes } = this.cluster
    await Promise.all(nodes.filter(({ running }) => running).map((node) => node.kill()))
    if (image !== undefined) {
      await Promise.all(nodes.map((node) => copy(this.#copyOf(node, image.name), diskOf(node))))
      await image.restoreEtcd?.()
      this.#count = image.count
    }
    await Promise.allSettled(nodes.map((node) => node.start({ timeoutMs: patienceMs })))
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

/** The idempotency key makes a repeated call count once. */
const add = async ({ ingressUrl }: LocalNode, object: string, round: number): Promise<number | null> => {
  try {
    const response = await fetch(`${ingressUrl}/Counter/${object}/add`, {
      method: 'POST',
      headers: { 'idempotency-key': `round-${round}` },
      signal: AbortSignal.timeout(2_000),
    })
    const text = await response.text()
    return response.ok ? Number(text) : null
  } catch {
    return null
  }
}

const diskOf = ({ name, dataDir }: LocalNode): string => {
  if (dataDir === undefined) throw new Error(`${name} has no data directory on this machine`)
  return dataDir
}

/** `fs.cp` refuses the sockets in a data directory. */
const copy = async (from: string, to: string): Promise<void> => {
  await rm(to, { recursive: true, force: true })
  await execa('cp', ['-a', from, to])
}
