/**
 * The interface between the code that reads Restate and the code that talks to Kubernetes.
 * @packageDocumentation
 */

import type { ErrorRecord } from '../model/error-record.ts'
import type { KubernetesPlace } from '../model/index.ts'
import type { Snapshot } from '../snapshot/snapshot.ts'

/**
 * Finds nodes and leads to them, if their advertised addresses are only valid in another network. No method rejects. `Signal` is
 * `AbortSignal`, which this package does not know.
 */
export interface Gateway<Signal> extends AsyncDisposable {
  /** Called before each collection. Returns the addresses to start with, instead of the given ones. */
  find(given: readonly string[], signal: Signal): Promise<readonly string[]>
  /**
   * Opens the way to a port of the node with this fabric address, by default to the fabric port. Undefined if the address is not behind
   * this gateway.
   */
  open(
    url: string,
    port: number | undefined,
    signal: Signal,
  ): Promise<Passage<Signal> | ErrorRecord | undefined>
  /** Adds what the gateway knows about the nodes. */
  describe(snapshot: Snapshot): Promise<Snapshot>
}

/** Where this machine connects to reach a port behind a gateway. */
export interface Passage<Signal> {
  readonly host: string
  readonly port: number
  /** Whether it is a port-forward: each connection takes several round trips to open, and can break while the node works. */
  readonly isForwarded: boolean
  /**
   * The real cause of a connection that closed or stayed silent: the passage itself has failed, or the node has stopped. Undefined if the
   * gateway knows no more than the caller.
   */
  causeOfFailure(signal: Signal): Promise<ErrorRecord | undefined>
}

/** Stands for a cluster in Kubernetes where one address is needed. Its advertised addresses are the same in every namespace. */
export const kubernetesAddress = ({ context, namespace }: Omit<KubernetesPlace, 'statefulSet'>): string =>
  `kubernetes://${encodeURIComponent(context ?? 'in-cluster')}/${namespace}`

/** The address by which a cluster is recognized in later runs; null if there is none. */
export const identifyingAddress = ({
  addresses,
  kubernetes,
}: Pick<Snapshot, 'addresses' | 'kubernetes'>): string | null =>
  kubernetes === undefined ? (addresses[0] ?? null) : kubernetesAddress(kubernetes)
