import { findLastKnown } from '@restate-preflight/core/host'
import type { RuleAnswer, Question } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { migrationNotes } from './migration.ts'
import { releasesAhead } from './path.ts'
import { settingNotes } from './settings.ts'

/** A rule whose yes also says what the new version does, and what could not be judged. */
export const withUpgradeNotes =
  (rule: (situation: KnownSituation) => RuleAnswer | null) =>
  (situation: KnownSituation): RuleAnswer | null => {
    const judged = rule(situation)
    const { step, to } = situation.question
    if (judged === null || step !== 'upgrade') return judged
    if (to === undefined)
      return { ...judged, notes: ['The new version was not judged. Name it with --to.', ...judged.notes] }
    return {
      ...judged,
      because: findLastKnown(to) === null ? judged.because : `${judged.because}, but ${to} was not judged`,
      notes: [...upgradeNotes(situation, to), ...judged.notes],
    }
  }

/** Whether the step is an upgrade to a version that is not named, or not in the table. */
export const isUnjudged = ({ step, to }: Question): boolean =>
  step === 'upgrade' && (to === undefined || findLastKnown(to) !== null)

/** What to know before a node is upgraded to this version. */
export const upgradeNotes = (situation: KnownSituation, to: string): readonly string[] => {
  const ahead = releasesAhead(situation.parts.configuration, to)
  const known = findLastKnown(to)
  return [
    ...(known === null
      ? []
      : [
          `This release of restate-preflight knows Restate up to ${known}. It could not judge which version ${to} needs first, which calls it ends, what it migrates, which settings it changes, or the way back. Read its release notes.`,
        ]),
    ...migrationNotes(situation, to),
    ...ahead.flatMap((release) => settingNotes(situation, release)),
    ...ahead.flatMap(({ wayBack }) => wayBack?.warning ?? []),
  ]
}

/** What callers, scripts and dashboards may notice after the upgrade. */
export const changeNotes = ({ parts }: KnownSituation, to: string): readonly string[] =>
  releasesAhead(parts.configuration, to).flatMap(({ version, changes = [] }) =>
    changes.map((change) => `New in ${version}: ${change}`),
  )
