import { agree, counted, facts, list, preflight, valueOf } from '@restate-preflight/core'
import { firstOf, operatorResourceOf } from '@restate-preflight/core/helpers'
import {
  addressArgument,
  countOf,
  durationText,
  elapsed,
  handlerKey,
  type HandlerVerdict,
  isOpen,
  stepsToFindAddress,
  thresholds,
} from '@restate-preflight/core/host'
import { handlerNames } from '../calls-text.ts'
import type { ReleaseEvidence, ReleaseRule, InterimResult } from './evidence.ts'
import { awaitedByPass } from './patience.ts'
import { nameReleaseAndBaseline } from './release-words.ts'
import { rolloutNotes, staleAgeOf } from './rollout.ts'
import { describeUsualWaits } from './wait-rules.ts'

/** Its calls are from the past, and say nothing about what callers get now. A rollback without `--force` looks like this. */
export const wasSuperseded: ReleaseRule = ({ wasSuperseded, release }) => {
  if (wasSuperseded !== true) return undefined
  const { id, address } = release.deployment
  return {
    result: 'inconclusive',
    rule: 'superseded',
    because: `${id} was already replaced when the run began`,
    steps: [
      ...stepsToFindAddress(release.deployment),
      {
        text: 'If you meant to go back to it, see how to register it again:',
        command: preflight('can-i', 'register', addressArgument(address)),
      },
    ],
    waitsFor: null,
  }
}

/** The ruling if no rule objects. */
export const passed = (evidence: ReleaseEvidence): InterimResult => {
  const { snapshot, release, verdicts, aloneSeconds, provenCalls, smoke } = evidence
  const { subject } = nameReleaseAndBaseline(release, evidence.handlers)
  const staleAge = staleAgeOf(snapshot, release)
  const named = staleAge === null ? subject : `${subject.replace(/,$/, '')}, registered ${staleAge} ago,`
  const removable = release.previous.filter((old) =>
    valueOf(snapshot, facts.deployments)?.some(
      (one) => one.id === old && operatorResourceOf(one) === undefined,
    ),
  )
  const [rule, claim] = claimOf(evidence)
  return {
    result: 'passed',
    rule,
    because: `${named} ${claim}`,
    notes: [
      ...(smoke !== undefined && provenCalls < thresholds.callsOfEach
        ? [
            `The result rests on only ${counted(provenCalls, 'call')}, so it can miss a fault that affects some calls.`,
          ]
        : []),
      ...describeSlowdowns(evidence),
      ...refusalNotes(evidence),
      ...evidence.verdicts.flatMap((own) => timerNotes(own, evidence)),
      ...evidence.verdicts.flatMap(describeUsualWaits),
      ...(staleAge === null ? rolloutNotes(snapshot, release, verdicts, aloneSeconds) : []),
    ],
    steps: [
      ...(staleAge === null
        ? []
        : [
            'To verify a newer rollout, add --since with the time at which it began, and --wait if it is not registered yet.',
          ]),
      ...removable.map((old) => ({
        text: 'Before you remove the old deployment, wait for its calls:',
        command: preflight('can-i', 'remove', 'deployment', old, '--wait', '1h'),
      })),
    ],
    waitsFor: awaitedByPass(evidence),
  }
}

const claimOf = ({ smoke, handlers, release }: ReleaseEvidence): readonly [rule: string, claim: string] => {
  if (smoke !== undefined) return ['smoke-test-passed', 'passed the smoke test']
  return handlers.some(({ before, after }) => (before?.calls ?? 0) > 0 && after.calls > 0)
    ? ['no-worse', `fails no more than ${nameReleaseAndBaseline(release).earlier}`]
    : ['works', 'works']
}

/** Medians vary, so only a rise by both this factor and this time is named. */
const slowdown = { factor: 2, ms: 100 } as const
const maxSlowdowns = 3

/** A release is judged by its failed and late calls, so it can pass although it is much slower. */
const describeSlowdowns = ({ handlers }: ReleaseEvidence): readonly string[] => {
  const slower: string[] = []
  for (const handler of handlers) {
    const [beforeMs, afterMs] = [handler.before?.usualMs, handler.after.usualMs]
    if (beforeMs == null || afterMs == null) continue
    if (afterMs >= Math.max(slowdown.factor * beforeMs, beforeMs + slowdown.ms))
      slower.push(`${handlerKey(handler)} (${durationText(beforeMs)} → ${durationText(afterMs)})`)
  }
  if (slower.length === 0) return []
  return [
    `Slower than before: ${list(firstOf(slower, maxSlowdowns))}. Only calls that count as late fail a release; -v shows that limit.`,
  ]
}

const refusalNotes = ({ intended }: ReleaseEvidence): readonly string[] => {
  if (intended.length === 0) return []
  const codes = list([...new Set(intended.map(({ error }) => String(error?.status)))])
  return [
    `${counted(countOf(intended), 'call')} to ${handlerNames(intended)} ended with ${codes} during the smoke test. The test succeeded, so this counts as intended.`,
  ]
}

const timerNotes = (own: HandlerVerdict, { forSeconds }: ReleaseEvidence): readonly string[] => {
  const asleep = own.groups.filter(
    (group) =>
      isOpen(group) && group.started[0] <= own.releaseSeconds && (group.timerSeconds ?? 0) > forSeconds,
  )
  if (asleep.length === 0) return []
  const [count, seconds] = [countOf(asleep), Math.max(...asleep.map(({ timerSeconds = 0 }) => timerSeconds))]
  return [
    `${counted(count, 'call')} to ${handlerKey(own)} ${agree(count, 'waits', 'wait')} for a timer of ${elapsed(seconds * 1_000)}. The code after it was not verified.`,
  ]
}
