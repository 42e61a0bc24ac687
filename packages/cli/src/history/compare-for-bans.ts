import { existsSync } from 'node:fs'
import { profileOf, type Settings } from '@restate-preflight/config'
import { type Config, facts, PreflightError, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  looksLikeDatabase,
  neededFacts,
  toErrorRecord,
  withoutCredentials,
} from '@restate-preflight/core/host'
import { attachBanHistory, type BanHistory, type PlannedCheck } from '@restate-preflight/engine'
import { guardsAmong } from '@restate-preflight/engine/parts'
import type { OpenSource } from '../connect/disposable-source.ts'
import { historyFileOf } from './history-file.ts'

/** What a command that stops nodes needs to find its history. */
export interface BanSearch {
  readonly settings: Settings
  readonly config: Config
  readonly checks: readonly PlannedCheck[]
}

/** The guard has only seconds for an answer, and a restart is often urgent. */
const maxWaitMs = 2_000

/**
 * A source whose snapshots are compared with the last recorded run, to find reasons against restarts. It never creates the history or writes
 * to it. A saved snapshot, and a cluster without a history, stay as they are.
 */
export const compareForBans = (source: OpenSource, { settings, config, checks }: BanSearch): OpenSource => {
  const location = historyFileOf(settings, process.env)
  if (!source.live || (settings.history === null && !existsSync(location))) return source
  const history = looksLikeDatabase(location) ? withoutCredentials(location) : location
  const isRequired = [settings, profileOf('maintenance', config)].some(({ policy }) => policy?.requireHistory)
  const needsCounts = neededFacts(guardsAmong(checks).map(({ check }) => check)).includes(facts.history)
  // The driver loads while the cluster is read.
  const loading = import('./read-last-run.ts')
  loading.catch(() => undefined)
  const readHistory = async (snapshot: Snapshot): Promise<BanHistory> => {
    try {
      const { readLastRun } = await loading
      const read = await limitWait(history, (signal) =>
        readLastRun(location, snapshot, { settings, needsCounts, signal }),
      )
      return { ...read, isRequired, comparison: { history, runAt: read.earlier.endedAt, error: null } }
    } catch (error) {
      return { isRequired, comparison: { history, runAt: null, error: toErrorRecord(error) } }
    }
  }
  let known: BanHistory | undefined
  return {
    live: true,
    collect: async (request) => {
      const snapshot = await source.collect(request)
      // A wait can only end if a required history is tried again.
      const isOpen = known === undefined || (known.isRequired && known.earlier === undefined)
      // Only nodes_config shows which cluster this is.
      if (isOpen && valueOf(snapshot, facts.nodesConfiguration) !== undefined)
        known = await readHistory(snapshot)
      return known === undefined ? snapshot : attachBanHistory(snapshot, known)
    },
    [Symbol.asyncDispose]: () => source[Symbol.asyncDispose](),
  }
}

const limitWait = async <T>(history: string, read: (signal: AbortSignal) => Promise<T>): Promise<T> => {
  const end = new AbortController()
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    const code = looksLikeDatabase(history) ? 'RP1242' : 'RP1221'
    const message = `${history} did not answer within ${maxWaitMs / 1_000} s.`
    timer = setTimeout(() => reject(new PreflightError(code, message, { target: history })), maxWaitMs)
  })
  try {
    return await Promise.race([read(end.signal), late])
  } finally {
    clearTimeout(timer)
    end.abort()
  }
}
