import { existsSync, readFileSync, rmSync } from 'node:fs'
import { PreflightError } from '@restate-preflight/core'
import { orNotWritten, refuseUnknownVersion } from '@restate-preflight/core/host'
import { replaceFile } from '../../output/replace-file.ts'

/** The version of the file format. */
const version = 1

/** How far a rolling restart has come, so that it can continue after an interruption. */
export interface PlanState {
  /** Identifies the cluster. */
  readonly fingerprint: string | null
  /** The new version; null for a restart. */
  readonly to: string | null
  /** IDs of the nodes that have restarted. */
  readonly done: readonly string[]
  /** The ID of the node whose upgrade has begun, and not ended. */
  readonly begun?: string | undefined
}

/**
 * The state of an interrupted run with the same plan, or else a new one.
 * @throws PreflightError RP1007 if the file belongs to another cluster or plan, RP1225 if its format is newer.
 */
export const openState = (file: string, plan: Pick<PlanState, 'fingerprint' | 'to'>): PlanState => {
  if (!existsSync(file)) return { ...plan, done: [] }
  const state = parse(readFileSync(file, 'utf8'))
  refuseUnknownVersion(file, state?.version, version)
  if (Array.isArray(state?.done) && state.fingerprint === plan.fingerprint && state.to === plan.to)
    return state
  // A plan that has failed at its first node must not block another plan for the same cluster.
  if (state?.begun !== undefined && state.done?.length === 0 && state.fingerprint === plan.fingerprint)
    return { ...plan, done: [] }
  throw new PreflightError(
    'RP1007',
    `${file} belongs to another cluster or plan. Delete it, or use another file with --state.`,
    { target: file },
  )
}

export const saveState = (file: string, state: PlanState): void =>
  orNotWritten(file, () => replaceFile(file, `${JSON.stringify({ version, ...state }, null, 2)}\n`))

export const removeState = (file: string): void => rmSync(file, { force: true })

const parse = (text: string): (PlanState & { readonly version?: unknown }) | null => {
  try {
    return JSON.parse(text) as PlanState | null
  } catch {
    return null
  }
}
