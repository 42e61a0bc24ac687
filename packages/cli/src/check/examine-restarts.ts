import type { LoadedConfig, Settings } from '@restate-preflight/config'
import { PreflightError, type Snapshot } from '@restate-preflight/core'
import {
  type Plan,
  planChecks,
  recordedSource,
  runStatus,
  type StatusReport,
} from '@restate-preflight/engine'
import { guardsAmong } from '@restate-preflight/engine/parts'
import { withHistoryForAdvice } from '../history/ban-history.ts'
import { loadBuiltinPlugins } from '../plugins/builtin-plugins.ts'
import { prepareForRestart } from '../plugins/prepare.ts'

/** Runs the checks of `can-i` that can forbid restarts on what a command has already read. */
export const examineRestarts = async (
  snapshot: Snapshot,
  loaded: LoadedConfig,
  settings: Settings,
): Promise<StatusReport> => {
  const plan = await loadPlan(loaded, settings)
  const read = { live: true, collect: async () => snapshot, [Symbol.asyncDispose]: async () => undefined }
  const { signal } = new AbortController()
  const compared = await withHistoryForAdvice(read, settings, { config: loaded.config, plan }).collect({
    needs: new Set(),
    signal,
  })
  return runStatus({
    source: recordedSource(compared),
    plan: { ...plan, planned: guardsAmong(plan.planned) },
    policy: { failOn: 'never', failOnUnknown: 'never' },
    confirm: 'off',
    tool: { name: '', version: '', plugins: [] },
    profile: 'default',
    runId: '',
    signal,
  })
}

/** The command already has its result, which a broken plugin must not change. */
const loadPlan = async (loaded: LoadedConfig, settings: Settings): Promise<Plan> => {
  try {
    return (await prepareForRestart(loaded, settings)).plan
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    return planChecks(await loadBuiltinPlugins(), { select: [], skip: [], settings: {} })
  }
}
