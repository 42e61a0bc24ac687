import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { type AlertConfig, refuseUnknownVersion } from '@restate-preflight/core/host'
import type { AlertState } from './message.ts'

/** The last reported state of each cluster, by its name or address. */
export type ReportedStates = Pick<Map<string, AlertState>, 'get' | 'set'>

/** The last state of each cluster that each webhook has received. */
export interface Reported {
  of(webhook: AlertConfig): ReportedStates
  save(): void
}

/** The file that remembers which alerts were sent. */
export interface AlertsFile {
  readonly path: string
  /** Replaces the content of a file atomically. */
  readonly replace: (path: string, content: string) => void
}

/** The version of the file format. */
const version = 1

/**
 * Kept in a file, so that a restart does not repeat alerts. Without the file, the previous state of all clusters was `ok`.
 * @throws PreflightError RP1225 if the format of the file is newer.
 */
export const reportedIn = ({ path: file, replace }: AlertsFile, log: (line: string) => void): Reported => {
  const known = read(file)
  /** What this process has reported. Others can use the same file for other clusters. */
  const own = new Map<string, Map<string, AlertState>>()
  return {
    of: ({ url }) => {
      // The URL may contain a secret.
      const id = createHash('sha256').update(url).digest('hex').slice(0, 16)
      const states = own.get(id) ?? new Map<string, AlertState>()
      own.set(id, states)
      return {
        get: (cluster) => states.get(cluster) ?? known[id]?.[cluster],
        set: (cluster, state) => states.set(cluster, state),
      }
    },
    save: () => {
      try {
        const saved = read(file)
        const ours = [...own].map(
          ([id, states]) => [id, { ...saved[id], ...Object.fromEntries(states) }] as const,
        )
        replace(file, JSON.stringify({ version, ...saved, ...Object.fromEntries(ours) }))
      } catch (error) {
        log(
          `alerts may be repeated after a restart: ${error instanceof Error ? error.message : String(error)}`,
        )
      }
    },
  }
}

/** The states of the clusters by the ID of the webhook. */
type Saved = Readonly<Record<string, Readonly<Record<string, AlertState>>>>

const read = (file: string): Saved => {
  const { version: found, ...saved } = parse(file) ?? {}
  refuseUnknownVersion(file, found, version)
  return saved
}

const parse = (file: string): Saved | null => {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Saved | null
  } catch {
    return null
  }
}
