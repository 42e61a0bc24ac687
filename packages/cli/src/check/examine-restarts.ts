import type { LoadedConfig, Settings } from '@restate-preflight/config'
import { PreflightError, type Snapshot } from '@restate-preflight/core'
import {
  type Plan,
  planChecks,
  recordedSource,
  runStatus,
  type StatusReport,
} from '@restate-preflight/engine'
import { listBanChecks } from '@restate-preflight/engine/parts'
import { openHistoryOfRun } from '../history/ban-history.ts'
import { loadBuiltinPlugins } from '../plugins/builtin-plugins.ts'
import { prepareForRestart } from '../plugins/prepare.ts'

/** The state of what a command has already read. Like in any run, its advice obeys the checks that can forbid restarts. */
export const examineRestarts = async (
  snapshot: Snapshot,
  loaded: LoadedConfig,
  settings: Settings,
): Promise<StatusReport> => {
  const plan = await loadPlan(loaded, settings)
  return runStatus({
    source: recordedSource(snapshot),
    history: openHistoryOfRun({ live: true }, settings, { config: loaded.config, plan }),
    plan: { planned: [], left: [], unplannedBanChecks: listBanChecks(plan) },
    policy: { failOn: 'never', failOnUnknown: 'never' },
    confirm: 'off',
    tool: { name: '', version: '', plugins: [] },
    profile: 'default',
    runId: '',
    signal: new AbortController().signal,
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
