/**
 * The history of `serve` is a file that other pods cannot open. A ConfigMap passes its last run to the guard, also while `serve` is down.
 * @packageDocumentation
 */

import { gunzipSync, gzipSync } from 'node:zlib'
import type { V1ConfigMap } from '@kubernetes/client-node'
import { PreflightError, type Snapshot } from '@restate-preflight/core'
import { messageOf, serviceFacts } from '@restate-preflight/core/host'
import type { KubernetesApi } from './api.ts'

/** The ConfigMap, which the chart creates. */
export interface LastRunPlace {
  readonly namespace: string
  readonly name: string
}

const key = 'snapshot.json.gz'

/**
 * Replaces the stored run. The facts of services are left out: they are large, and can quote payloads.
 * @throws PreflightError RP2501 to RP2504.
 */
export const writeSharedRun = async (
  api: KubernetesApi,
  place: LastRunPlace,
  snapshot: Snapshot,
): Promise<void> => {
  const shared = {
    ...snapshot,
    facts: dropServices(snapshot.facts),
    previous: dropServices(snapshot.previous ?? {}),
  }
  const binaryData = { [key]: gzipSync(JSON.stringify(shared)).toString('base64') }
  await api.request({ ...place, verb: 'patch', resource: 'configmaps', body: { binaryData } })
}

/**
 * Null until `serve` has recorded a run.
 * @throws PreflightError RP1240, or RP2501 to RP2504.
 */
export const readSharedRun = async (
  api: KubernetesApi,
  place: LastRunPlace,
  signal: AbortSignal,
): Promise<Snapshot | null> => {
  const { binaryData } = await api.request<V1ConfigMap>({
    ...place,
    verb: 'get',
    resource: 'configmaps',
    signal,
  })
  const stored = binaryData?.[key]
  if (stored === undefined) return null
  try {
    return JSON.parse(gunzipSync(Buffer.from(stored, 'base64')).toString()) as Snapshot
  } catch (cause) {
    throw new PreflightError('RP1240', `The ConfigMap ${place.name} is damaged: ${messageOf(cause)}.`, {
      cause,
    })
  }
}

const dropServices = (facts: Snapshot['facts']): Snapshot['facts'] => {
  const ids = new Set<string>(Object.values(serviceFacts).map(({ id }) => id))
  return Object.fromEntries(Object.entries(facts).filter(([id]) => !ids.has(id)))
}
