import {
  dayMs,
  elapsed,
  type Sdk,
  type ServiceContract,
  type TimeSetting,
  timeSettings,
} from '@restate-preflight/core/host'
import type { Objection } from './ruling.ts'

/** The defaults of a server whose configuration does not change them. The Admin API does not show the defaults. */
export const builtInMs: Readonly<Record<TimeSetting, number>> = {
  'idempotency-retention': dayMs,
  'journal-retention': dayMs,
  'workflow-completion-retention': dayMs,
  'inactivity-timeout': 60_000,
  'abort-timeout': 600_000,
}

interface TimeChange {
  readonly setting: TimeSetting
  readonly beforeMs: number
  /** Undefined if a manifest leaves it to the server. */
  readonly afterMs: number | undefined
}

interface Revisions {
  readonly before: ServiceContract | undefined
  readonly after: ServiceContract | undefined
}

/** The settings that a new revision loses. A service of another type is refused for that reason. */
export const lostSettings = ({ before, after }: Revisions, sdk: Sdk): readonly Objection[] =>
  before === undefined || after?.kind !== before.kind
    ? []
    : [
        ...(!before.isPublic && after.isPublic ? [becomesPublic(before.name, sdk)] : []),
        ...timeChanges(before, after)
          .filter(isLoss)
          .map((change): Objection => ({
            reason: changeText(before.name, change, 'would'),
            details: risksOf(change),
            consequence: `${change.setting}:${before.name}`,
            steps: [
              `Set the ${spellSetting(change.setting)} of ${before.name} to ${timeText(change.beforeMs)} in its code.`,
            ],
          })),
      ]

/** Sentences about the settings that the new code changes without a loss. */
export const serviceSettingNotes = (before: ServiceContract, after: ServiceContract): readonly string[] => [
  ...(before.isPublic && !after.isPublic
    ? [`${before.name} becomes private: the ingress will reject its calls.`]
    : []),
  ...timeChanges(before, after)
    .filter((change) => !isLoss(change))
    .map((change) => `T${changeText(before.name, change, 'will').slice(1)}.`),
  ...(after.times['journal-retention'] === 0 && before.times['journal-retention'] !== 0
    ? [
        `Without a journal retention, verify and check do not see the ended calls from other services to ${before.name}.`,
      ]
    : []),
]

const isReset = 'Registering resets what was set on the server to what the code sets.'

const becomesPublic = (name: string, { privateOption }: Sdk): Objection => ({
  reason: `the private service ${name} would become public`,
  details: [isReset],
  consequence: `public:${name}`,
  steps: [`Make ${name} private in its code, with the option ${privateOption}.`],
})

const timeChanges = (before: ServiceContract, after: ServiceContract): readonly TimeChange[] =>
  timeSettings.flatMap((setting) => {
    const [beforeMs, afterMs] = [before.times[setting], after.times[setting]]
    if (beforeMs === undefined || beforeMs === (afterMs ?? builtInMs[setting])) return []
    // Restate shows 0 for endpoints without streaming, such as Lambda, to which this timeout does not apply.
    if (setting === 'inactivity-timeout' && (beforeMs === 0 || afterMs === 0)) return []
    return [{ setting, beforeMs, afterMs }]
  })

/**
 * Restate does not record whether a value came from the code or was set on the server. If the old value is the default, nothing is reset. A
 * longer time that is not the default can only come from the new code, and keeps all that the old one kept.
 */
const mayBeReset = ({ setting, beforeMs, afterMs = builtInMs[setting] }: TimeChange): boolean =>
  beforeMs !== builtInMs[setting] && (afterMs < beforeMs || afterMs === builtInMs[setting])

/** What a shorter time does to calls, even if the code sets it on purpose. No call depends on the journal retention. */
const harms: Readonly<Partial<Record<TimeSetting, string>>> = {
  'idempotency-retention':
    'A call that is repeated after this time would run again, despite its idempotency key.',
  'workflow-completion-retention':
    'After this time, the result of a workflow is gone, and its ID can run again.',
  'inactivity-timeout': 'A long step would be aborted sooner.',
  'abort-timeout': 'A long step would be aborted sooner.',
}

/** Why a change needs consent, in at most one sentence. */
const risksOf = (change: TimeChange): readonly string[] => {
  const { setting, beforeMs, afterMs = beforeMs } = change
  if (mayBeReset(change)) return [isReset]
  return afterMs < beforeMs && harms[setting] !== undefined ? [harms[setting]] : []
}

const isLoss = (change: TimeChange): boolean => risksOf(change).length > 0

const changeText = (service: string, { setting, beforeMs, afterMs }: TimeChange, verb: string): string => {
  const after =
    afterMs === undefined
      ? `the default of the server (${timeText(builtInMs[setting])}, unless it is configured)`
      : timeText(afterMs)
  return `the ${spellSetting(setting)} of ${service} ${verb} change from ${timeText(beforeMs)} to ${after}`
}

export const spellSetting = (setting: TimeSetting): string => setting.replaceAll('-', ' ')

export const timeText = (ms: number): string => (ms > 0 && ms < 1_000 ? `${ms} ms` : elapsed(ms))
