import {
  type GatePolicy,
  planChecks,
  recordedSource,
  type Report,
  runChecks,
  type WaiverSet,
  type RunInput,
  runStatus,
  type StatusReport,
} from '@restate-preflight/engine'
import { facts, type Plugin, type Snapshot } from '@restate-preflight/core'
import type { Recording } from '@restate-preflight/core/host'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'

interface JudgeOptions extends Partial<GatePolicy> {
  readonly waivers?: WaiverSet
  readonly select?: readonly string[]
  readonly skip?: readonly string[]
  readonly advisory?: readonly string[]
  /** In place of our own. */
  readonly plugins?: readonly Plugin[]
}

const laterFacts = [facts.settings, facts.trimPoint, facts.clock].map(({ id }) => id)

/** Facts that a recording does not have, because it is older than their part in every run. A capture of it gives RP1210 for them. */
export const missingFacts = ({ facts: recorded }: Snapshot): readonly string[] =>
  laterFacts.filter((id) =>
    Object.values(recorded[id] ?? {}).every(
      (fact) => fact.status === 'unavailable' && fact.error.code === 'RP1210',
    ),
  )

/** The checks that cannot do without a fact that an older recording does not have. */
export const checksAfter = (recording: Snapshot, plugins: readonly Plugin[]): readonly string[] => {
  const missing = missingFacts(recording)
  return plugins
    .flatMap(({ checks }) => checks)
    .filter(({ facts: needed, absence }) =>
      Object.entries(needed).some(
        ([name, { id }]) => missing.includes(id) && absence?.spared?.includes(name) !== true,
      ),
    )
    .map(({ id }) => id)
}

/** Judges a recording by all checks, as `check --from` does. */
export const judge = async (recording: Recording, options?: JudgeOptions): Promise<Report> =>
  (await runChecks(await inputFor(recording, options))).report

/** The result of `status --from`. */
export const statusOf = async (recording: Recording, options?: JudgeOptions): Promise<StatusReport> =>
  runStatus(await inputFor(recording, options))

const inputFor = async (
  recording: Recording,
  { waivers, select = [], skip = [], advisory = [], plugins: others, ...policy }: JudgeOptions = {},
): Promise<RunInput> => {
  const plugins = others ?? (await Promise.all(Object.values(builtinPlugins).map((load) => load())))
  return {
    source: recordedSource(recording),
    plan: planChecks(plugins, {
      select,
      skip: [...skip, ...checksAfter(recording, plugins)],
      advisory,
      settings: {},
    }),
    policy: { failOn: 'high', failOnUnknown: 'required', ...policy },
    waivers,
    confirm: 'findings',
    tool: { name: 'restate-preflight', version: '0.0.0', plugins: [] },
    profile: 'default',
    runId: 'replay',
    signal: new AbortController().signal,
  }
}
