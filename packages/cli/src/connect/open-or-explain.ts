import type { Settings } from '@restate-preflight/config'
import { clusterSubject, type ErrorRecord, PreflightError, type Snapshot } from '@restate-preflight/core'
import {
  instantOf,
  kubernetesAddress,
  snapshotFormat,
  snapshotSchemaVersion,
  toErrorRecord,
  wellKnownKeys,
  withoutCredentials,
} from '@restate-preflight/core/host'
import type { PlannedCollector } from '@restate-preflight/engine'
import { showProgress } from '../output/progress.ts'
import type { OpenSource } from './disposable-source.ts'
import { openSource } from './source.ts'

/**
 * Opens a cluster. If its settings are unusable, for example because of a missing certificate, its report contains the error, and the
 * other clusters are still read.
 */
export const openOrExplain = async (
  settings: Settings,
  collectors: readonly PlannedCollector[],
  now: () => number = Date.now,
): Promise<OpenSource> => {
  try {
    const silent = showProgress({ isTerminal: false, width: 0, color: false })
    return await openSource(settings, undefined, silent, collectors, now)
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    const record = toErrorRecord(error)
    const { namespace, kubeContext: context } = settings
    const addresses = settings.usesKubernetes
      ? [kubernetesAddress({ context: context ?? 'current', namespace: namespace ?? '' })]
      : settings.addresses.map(withoutCredentials)
    return {
      live: false,
      collect: async ({ needs }) => ({
        ...unreadSnapshot(addresses, [...needs], record, instantOf(now())),
        ...(settings.adminUrl === null ? {} : { adminUrl: withoutCredentials(settings.adminUrl) }),
      }),
      [Symbol.asyncDispose]: async () => {},
    }
  }
}

/** A snapshot in which all facts are unavailable because of the same error. */
const unreadSnapshot = (
  addresses: readonly string[],
  factIds: readonly string[],
  error: ErrorRecord,
  now: string,
): Snapshot => {
  const unread = { status: 'unavailable', error, askedAt: now, gaveUpAt: now } as const
  const subjects = Object.fromEntries(
    [clusterSubject, ...addresses, ...wellKnownKeys].map((subject) => [subject, unread]),
  )
  return {
    format: snapshotFormat,
    schemaVersion: snapshotSchemaVersion,
    takenAt: now,
    endedAt: now,
    addresses,
    nodes: [],
    facts: Object.fromEntries(factIds.map((id) => [id, subjects])),
    cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
  }
}
