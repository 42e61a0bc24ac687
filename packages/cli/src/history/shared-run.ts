/**
 * In the Helm chart, `serve` shares its last run with the guard.
 * @packageDocumentation
 */

import type { Settings } from '@restate-preflight/config'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import type { History } from '@restate-preflight/history'
import type { KubernetesApi, LastRunPlace } from '@restate-preflight/kubernetes'
import { kubernetesOf } from '../connect/gateway.ts'
import type { SharedRun } from './read-last-run.ts'
import { clusterOf } from './recorder.ts'

/**
 * Passes on what the history now has of the cluster of this snapshot, if that cluster is in the namespace of the guard.
 * @throws PreflightError if the history cannot be read, or Kubernetes refuses the change.
 */
export const shareLastRun = async (
  history: History,
  settings: Settings,
  snapshot: Snapshot,
): Promise<void> => {
  const place = findPlace()
  const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint
  if (place === undefined || place.namespace !== settings.namespace || settings.kubeContext !== null) return
  const cluster = await clusterOf(history, settings.cluster, snapshot)
  const latest = cluster && (await history.latest(cluster.id, { fingerprint: fingerprint ?? null }))
  if (latest == null) return
  const { writeSharedRun } = await import('@restate-preflight/kubernetes')
  await writeSharedRun((await kubernetesOf(settings)).api, place, latest)
}

/** Undefined outside the chart, and if `serve` has a history that the guard can open itself. */
export const findSharedRun = (api: KubernetesApi): SharedRun | undefined => {
  const place = findPlace()
  if (place === undefined) return undefined
  return {
    name: `the ConfigMap ${place.name}`,
    read: async (signal) => (await import('@restate-preflight/kubernetes')).readSharedRun(api, place, signal),
  }
}

const findPlace = (): LastRunPlace | undefined => {
  const [namespace, name] = process.env['RESTATE_PREFLIGHT_LAST_RUN']?.split('/') ?? []
  return namespace === undefined || name === undefined ? undefined : { namespace, name }
}
