import { existsSync } from 'node:fs'
import { profileOf, type Settings } from '@restate-preflight/config'
import { type Config, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { factOf, isDown, neededFacts } from '@restate-preflight/core/host'
import { attachBanHistory, type BanHistory, type Plan, type PlannedCheck } from '@restate-preflight/engine'
import { findComparisonError, listComparingGuards, listGuards } from '@restate-preflight/engine/parts'
import type { OpenSource } from '../connect/disposable-source.ts'
import { historyFileOf } from './history-file.ts'
import type { SharedRun } from './read-last-run.ts'

/** What a command needs to find reasons against restarts in its history. */
export interface BanSearch {
  readonly settings: Settings
  readonly config: Config
  readonly checks: readonly PlannedCheck[]
}

interface SearchOptions {
  /** Reads the history only while a node is down, because the advice would then be to start it. Default false. */
  readonly isOnlyForAdvice?: boolean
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
 * A source whose snapshots carry the last recorded run of their cluster. It never creates the history or writes to it. A saved snapshot, and
 * a cluster without a history, stay as they are.
 */
export const withBanHistory = (
  source: OpenSource,
  { settings, config, checks }: BanSearch,
  {
    isOnlyForAdvice = false,
    timeoutMs = settings.connectTimeoutMs + settings.rpcTimeoutMs,
    location = findHistory(settings),
  }: SearchOptions = {},
): OpenSource => {
  if (!source.live || location === null) return source
  const requireHistory =
    settings.policy.requireHistory || profileOf('maintenance', config).policy?.requireHistory
  const compared = neededFacts(listComparingGuards(checks).map(({ check }) => check))
  // A run with other checks does not read what these compare.
  const added = isOnlyForAdvice ? compared.filter(({ costly }) => costly !== true).map(({ id }) => id) : []
  // The driver loads while the cluster is read.
  if (!isOnlyForAdvice) import('./read-last-run.ts').catch(() => undefined)
  let known: BanHistory | undefined
  return {
    live: true,
    collect: async (request) => {
      const snapshot = await source.collect({ ...request, needs: new Set([...request.needs, ...added]) })
      // A wait can only end if a history that leaves the answer in doubt is tried again.
      const isOpen =
        known === undefined ||
        (!isOnlyForAdvice && findComparisonError(known.comparison, requireHistory) !== null)
      // Only nodes_config shows which cluster this is.
      const isWanted =
        valueOf(snapshot, facts.nodesConfiguration) !== undefined &&
        (!isOnlyForAdvice || hasDownNode(snapshot))
      if (isOpen && isWanted) {
        const { readLastRun } = await import('./read-last-run.ts')
        const needsCounts = compared.includes(facts.history)
        const signal = request.signal
        const read = await readLastRun(location, snapshot, { settings, needsCounts, timeoutMs, signal })
        known = { ...read, requireHistory, isOnlyForAdvice }
      }
      return known === undefined ? snapshot : attachBanHistory(snapshot, known)
    },
    [Symbol.asyncDispose]: () => source[Symbol.asyncDispose](),
  }
}

/** The same for a run whose result must not depend on the history. */
export const withHistoryForAdvice = (
  source: OpenSource,
  settings: Settings,
  { config, plan }: { readonly config: Config; readonly plan: Plan },
): OpenSource =>
  withBanHistory(source, { settings, config, checks: listGuards(plan) }, { isOnlyForAdvice: true })

const hasDownNode = (snapshot: Snapshot): boolean =>
  snapshot.nodes.some(({ key, registered }) => registered && isDown(factOf(snapshot, facts.ident, key)))
