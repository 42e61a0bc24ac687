import { agree, counted, facts, preflight, valueOf } from '@restate-preflight/core'
import { countOf, type HandlerVerdict } from '@restate-preflight/core/host'
import { operatorResourceOf } from '../can-i/deployments/operator.ts'
import type { ReleaseEvidence, Ruling } from './evidence.ts'
import { namesOf, targetsOf } from './release-words.ts'
import { ownCallsOf, registeredSecondsOf, rolloutNotes, staleAgeOf } from './rollout.ts'

/** A busy handler must not pass a release alone. For this time after the registration, each one that can expect enough calls to fail may collect this many. */
const graceSeconds = 20
const callsOfEach = 20

/** The ruling if no rule objects. */
export const passed = (evidence: ReleaseEvidence): Ruling => {
  const { snapshot, release, verdicts, aloneSeconds, provenCalls, smoke } = evidence
  const { subject } = namesOf(release, evidence.handlers)
  const staleAge = staleAgeOf(snapshot, release)
  const named = staleAge === null ? subject : `${subject.replace(/,$/, '')}, registered ${staleAge} ago,`
  const removable = release.previous.filter((old) =>
    valueOf(snapshot, facts.deployments)?.some(
      (one) => one.id === old && operatorResourceOf(one) === undefined,
    ),
  )
  const [rule, claim] = claimOf(evidence)
  const rare = verdicts.filter((own) => expectsMoreCalls(own, evidence))
  return {
    result: 'passed',
    rule,
    because: `${named} ${claim}`,
    notes: [
      ...(smoke !== undefined && provenCalls < callsOfEach
        ? [
            `The result rests on only ${counted(provenCalls, 'call')}, so it can miss a fault that affects some calls.`,
          ]
        : []),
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
    waitsFor:
      rare.length > 0 ? `${targetsOf(rare)} ${agree(rare.length, 'has', 'have')} had few calls` : null,
  }
}

const claimOf = ({ smoke, handlers, release }: ReleaseEvidence): readonly [rule: string, claim: string] => {
  if (smoke !== undefined) return ['smoke-test-passed', 'passed the smoke test']
  return handlers.some(({ before, after }) => (before?.calls ?? 0) > 0 && after.calls > 0)
    ? ['no-worse', `does no worse than ${namesOf(release).earlier}`]
    : ['works', 'works']
}

const expectsMoreCalls = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean => {
  const { snapshot, release, aloneSeconds, minCalls, smoke } = evidence
  const { groups, releaseSeconds, limits } = own
  const lastMinute = groups.filter(
    ({ changed: [, age] }) => age > releaseSeconds && age <= releaseSeconds + 60,
  )
  const expected = Math.floor((countOf(lastMinute) * graceSeconds) / 60)
  // A smoke test lowers the number of calls for a pass, which must not cut short the comparison of a busy handler.
  const wanted = Math.min(expected, callsOfEach, smoke === undefined ? minCalls : Infinity)
  return (
    Math.min(releaseSeconds, registeredSecondsOf(snapshot, release), aloneSeconds) < graceSeconds &&
    expected >= limits.calls &&
    ownCallsOf(own, aloneSeconds) < wanted
  )
}
