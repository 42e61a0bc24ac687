import type { Snapshot } from '@restate-preflight/core'
import { planChecks, recordedSource, runStatus, type StatusReport } from '@restate-preflight/engine'
import { loadBuiltinPlugins } from '../plugins/builtin-plugins.ts'

/** Runs the checks of `consistency` on what a command has already read, to see whether they forbid restarts. */
export const examineMetadata = async (snapshot: Snapshot): Promise<StatusReport> =>
  runStatus({
    source: recordedSource(snapshot),
    plan: planChecks(await loadBuiltinPlugins(), { select: ['consistency'], skip: [], settings: {} }),
    policy: { failOn: 'never', failOnUnknown: 'never' },
    confirm: 'off',
    tool: { name: '', version: '', plugins: [] },
    profile: 'default',
    runId: '',
    signal: new AbortController().signal,
  })
