import { setTimeout as delay } from 'node:timers/promises'
import type { DriverNode } from '../driver.ts'
import { waitForHealth } from '../health.ts'
import type { NodePlan } from '../plan.ts'
import type { NodeSockets } from '../settings.ts'
import type { StartOptions } from '../types.ts'
import type { RunnableVersion } from '../versions.ts'
import { textOfFrames, type Container, type Docker } from './docker.ts'
import { cutOffPeers, readmitPeers } from './isolation.ts'
import { type NodeContainers, startContainers } from './node-containers.ts'

export interface ContainerNodeParts extends NodeContainers {
  readonly plan: NodePlan
  readonly clusterName: string
  readonly docker: Docker
  readonly sockets: NodeSockets & { readonly ingressUrl: string; readonly adminUrl: string }
  readonly startTimeoutMs: number
  readonly signal: AbortSignal
}

/** Only ends a hang. A busy machine may need long. */
const EXIT_TIMEOUT_MS = 60_000

export class ContainerNode implements DriverNode {
  readonly name: string
  readonly version: RunnableVersion
  readonly address: string
  readonly adminUrl: string
  readonly ingressUrl: string
  readonly pid = undefined
  readonly dataDir = undefined
  readonly deferred: boolean
  readonly #parts: ContainerNodeParts
  #container: Container | undefined
  #starting: Promise<void> = Promise.resolve()
  /** Resolves when the container exits; undefined if it is not running. */
  #exit: Promise<void> | undefined
  #exitCode: number | undefined
  #paused = false

  constructor(parts: ContainerNodeParts) {
    this.#parts = parts
    this.name = parts.plan.name
    this.version = parts.plan.version
    this.deferred = parts.plan.deferred ?? false
    this.address = parts.sockets.address
    this.adminUrl = parts.sockets.adminUrl
    this.ingressUrl = parts.sockets.ingressUrl
  }

  get containerId(): string | undefined {
    return this.#container?.id
  }

  get running(): boolean {
    return this.#exit !== undefined
  }

  get paused(): boolean {
    return this.running && this.#paused
  }

  async start(options: StartOptions = {}): Promise<void> {
    this.#parts.signal.throwIfAborted()
    if ((options.version ?? this.version) !== this.version || options.env !== undefined) {
      throw new Error('the version and the settings of a node can be changed with the processes driver only')
    }
    if (this.running) throw new Error(`node ${this.name} runs already`)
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
    await cutOffPeers(await this.#pid(), this.#parts.network.hostAddress)
  }

  async rejoin(): Promise<void> {
    await readmitPeers(await this.#pid())
  }

  async logs(): Promise<string> {
    if (this.#container === undefined) return ''
    return textOfFrames(await this.#container.logs({ stdout: true, stderr: true, follow: false }))
  }

  /** Waits until a pending start has created its container or failed. Only then can everything be removed. */
  async settled(): Promise<void> {
    await this.#starting.catch(() => undefined)
  }

  async #launch(): Promise<void> {
    if (this.#container === undefined) {
      this.#container = this.#parts.docker.getContainer(await startContainers(this.#parts))
    } else {
      await this.#container.start()
    }
    this.#paused = false
    this.#watch(this.#container)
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
    if (!this.running || this.#container === undefined) throw new Error(`node ${this.name} is not running`)
    return this.#container
  }

  async #pid(): Promise<number> {
    return (await this.#running().inspect()).State.Pid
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
