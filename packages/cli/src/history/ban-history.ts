import { existsSync } from 'node:fs'
import { profileOf, type Settings } from '@restate-preflight/config'
import { type Config, facts, valueOf } from '@restate-preflight/core'
import { neededFacts } from '@restate-preflight/core/host'
import type {
  BanHistory,
  BanHistorySource,
  Plan,
  PlannedCheck,
  SnapshotSource,
} from '@restate-preflight/engine'
import { findComparisonError, listComparingBanChecks, listBanChecks } from '@restate-preflight/engine/parts'
import { historyFileOf } from './history-file.ts'
import type { SharedRun } from './read-last-run.ts'

/** What a command needs to find reasons against restarts in its history. */
export interface BanHistoryInput {
  readonly settings: Settings
  readonly config: Config
  readonly checks: readonly PlannedCheck[]
}

interface SearchOptions {
  /** Default: as long as for a connection and a request to a node. */
  readonly timeoutMs?: number
  /** Default: the history in the settings. */
  readonly location?: string | SharedRun | null
}

/** The history that is named, or the default file if it exists; otherwise null. */
export const findHistory = (settings: Settings): string | null => {
  const location = historyFileOf(settings, process.env)
  return settings.history !== null || existsSync(location) ? location : null
}

/**
 * Finds the last recorded run of the cluster of a source. It never creates the history or writes to it. Undefined for a saved snapshot, and
 * without a history.
 */
export const openBanHistory = (
  { live }: Pick<SnapshotSource, 'live'>,
  { settings, config, checks }: BanHistoryInput,
  {
    timeoutMs = settings.connectTimeoutMs + settings.rpcTimeoutMs,
    location = findHistory(settings),
  }: SearchOptions = {},
): BanHistorySource | undefined => {
  if (!live || location === null) return undefined
  const requireHistory =
    settings.gate === 'maintenance'
      ? settings.policy.requireHistory
      : settings.policy.requireHistory || profileOf('maintenance', config).policy?.requireHistory
  const needsCounts = neededFacts(listComparingBanChecks(checks).map(({ check }) => check)).includes(
    facts.history,
  )
  let known: BanHistory | undefined
  return {
    prepare: () => void import('./read-last-run.ts').catch(() => undefined),
    read: async (snapshot, signal) => {
      // A wait can only end if a history that leaves the answer unknown is tried again.
      const isOpen = known === undefined || findComparisonError(known.comparison, requireHistory) !== null
      // Only nodes_config shows which cluster this is.
      if (isOpen && valueOf(snapshot, facts.nodesConfiguration) !== undefined) {
        const { readLastRun } = await import('./read-last-run.ts')
        const read = await readLastRun(location, snapshot, { settings, needsCounts, timeoutMs, signal })
        known = { ...read, requireHistory }
      }
      return known
    },
  }
}

/** The same for a run of these checks. */
export const openHistoryOfRun = (
  source: Pick<SnapshotSource, 'live'>,
  settings: Settings,
  { config, plan }: { readonly config: Config; readonly plan: Plan },
): BanHistorySource | undefined => openBanHistory(source, { settings, config, checks: listBanChecks(plan) })
