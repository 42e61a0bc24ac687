import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { DriverNode } from '../driver.ts'
import { waitForHealth } from '../health.ts'
import type { NodePlan } from '../plan.ts'
import { listServerFlags, type NodeSockets } from '../settings.ts'
import type { StartOptions } from '../types.ts'
import type { RunnableVersion } from '../versions.ts'
import type { Workspace } from '../workspace.ts'
import { textOfFrames, type Container, type Docker } from './docker.ts'
import { cutOffPeers, readmitPeers } from './isolation.ts'
import { startMachine, startServer } from './node-containers.ts'
import type { PrivateNetwork } from './private-network.ts'

export interface ContainerNodeParts {
  readonly plan: NodePlan
  readonly clusterName: string
  readonly docker: Docker
  readonly findImage: (version: RunnableVersion) => Promise<string>
  readonly network: PrivateNetwork
  readonly ip: string
  readonly env: Readonly<Record<string, string>>
  readonly workspace: Workspace
  readonly sockets: NodeSockets & { readonly ingressUrl: string; readonly adminUrl: string }
  readonly startTimeoutMs: number
  readonly signal: AbortSignal
}

/** Only ends a hang. A busy machine may need long. */
const EXIT_TIMEOUT_MS = 60_000

export class ContainerNode implements DriverNode {
  readonly name: string
  readonly address: string
  readonly adminUrl: string
  readonly ingressUrl: string
  readonly hostAddress: string
  readonly dataDir: string
  readonly deferred: boolean
  readonly #parts: ContainerNodeParts
  /** A container for each start of the server. */
  readonly #servers: Container[] = []
  #machine: string | undefined
  #pid = 0
  #version: RunnableVersion
  #env: StartOptions['env']
  #starting: Promise<void> = Promise.resolve()
  /** Resolves when the container exits; undefined if it is not running. */
  #exit: Promise<void> | undefined
  #exitCode: number | undefined
  #paused = false

  constructor(parts: ContainerNodeParts) {
    this.#parts = parts
    this.name = parts.plan.name
    this.#version = parts.plan.version
    this.deferred = parts.plan.deferred ?? false
    this.address = parts.sockets.address
    this.adminUrl = parts.sockets.adminUrl
    this.ingressUrl = parts.sockets.ingressUrl
    this.hostAddress = parts.network.hostAddress
    this.dataDir = join(parts.workspace.directory, this.name)
  }

  get version(): RunnableVersion {
    return this.#version
  }

  get pid(): number | undefined {
    return this.running ? this.#pid : undefined
  }

  get containerId(): string | undefined {
    return this.#servers.at(-1)?.id
  }

  get running(): boolean {
    return this.#exit !== undefined
  }

  get paused(): boolean {
    return this.running && this.#paused
  }

  async start(options: StartOptions = {}): Promise<void> {
    this.#parts.signal.throwIfAborted()
    if (this.running) throw new Error(`node ${this.name} runs already`)
    this.#version = options.version ?? this.#version
    if (options.keepsEnv !== true) this.#env = options.env
    this.#starting = this.#launch()
    await this.#starting
    await waitForHealth({
      node: this.name,
      address: this.address,
      clusterName: this.#parts.plan.env?.['RESTATE_CLUSTER_NAME'] ?? this.#parts.clusterName,
      tls: undefined,
      timeoutMs: options.timeoutMs ?? this.#parts.startTimeoutMs,
      signal: this.#parts.signal,
      gaveUp: () => (this.running ? undefined : `its container exited with ${this.#exitCode}`),
      logs: () => this.logs(),
    })
  }

  async kill(): Promise<void> {
    await this.#end('SIGKILL', EXIT_TIMEOUT_MS)
  }

  async stopGracefully(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    await this.#end('SIGTERM', options.timeoutMs ?? EXIT_TIMEOUT_MS)
  }

  async untilGone(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    await this.#gone(options.timeoutMs ?? EXIT_TIMEOUT_MS, 'waiting for it to exit')
  }

  async pause(): Promise<void> {
    await this.#running().pause()
    this.#paused = true
  }

  async resume(): Promise<void> {
    await this.#running().unpause()
    this.#paused = false
  }

  async isolate(): Promise<void> {
    await cutOffPeers(this.#runningPid(), this.hostAddress)
  }

  async rejoin(): Promise<void> {
    await readmitPeers(this.#runningPid())
  }

  async logs(): Promise<string> {
    const logs = this.#servers.map((server) => server.logs({ stdout: true, stderr: true, follow: false }))
    return textOfFrames(Buffer.concat(await Promise.all(logs)))
  }

  /** Waits until a pending start has created its container or failed. Only then can everything be removed. */
  async settled(): Promise<void> {
    await this.#starting.catch(() => undefined)
  }

  async #launch(): Promise<void> {
    const { docker, findImage, network, ip, workspace } = this.#parts
    const image = await findImage(this.#version)
    this.#machine ??= await startMachine({ name: `${this.name}.machine`, image, workspace, network, ip })
    const id = await startServer({
      name: `${this.name}.${this.#servers.length + 1}`,
      image,
      workspace,
      machine: this.#machine,
      env: { ...this.#parts.env, ...this.#env },
      flags: listServerFlags(this.#version),
    })
    const server = docker.getContainer(id)
    this.#servers.push(server)
    this.#pid = (await server.inspect()).State.Pid
    this.#paused = false
    this.#watch(server)
  }

  #watch(container: Container): void {
    const exit = container.wait().then(
      (end: { readonly StatusCode: number }) => void (this.#exitCode = end.StatusCode),
      // The container was removed, or the engine stopped.
      () => undefined,
    )
    this.#exit = exit.then(() => void (this.#exit = undefined))
  }

  #running(): Container {
    const server = this.#servers.at(-1)
    if (!this.running || server === undefined) throw new Error(`node ${this.name} is not running`)
    return server
  }

  #runningPid(): number {
    if (this.pid === undefined) throw new Error(`node ${this.name} is not running`)
    return this.pid
  }

  async #end(signal: 'SIGKILL' | 'SIGTERM', timeoutMs: number): Promise<void> {
    if (this.#exit === undefined) return
    const container = this.#running()
    await container.kill({ signal })
    // A frozen container does not exit until it is resumed.
    if (this.#paused && signal === 'SIGKILL') await container.unpause().catch(() => undefined)
    await this.#gone(timeoutMs, signal)
  }

  async #gone(timeoutMs: number, after: string): Promise<void> {
    const exit = this.#exit
    if (exit === undefined) return
    const gone = await Promise.race([exit.then(() => true), delay(timeoutMs, false, { ref: false })])
    if (!gone) throw new Error(`node ${this.name} is still running ${timeoutMs} ms after ${after}`)
  }
}
