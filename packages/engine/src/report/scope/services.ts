import { agree, counted, facts, type FindingDraft, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  factOf,
  isAboutServices,
  isCustomCheck,
  retainsCalls,
  whyServicesAreLeftOut,
  withSeparators,
} from '@restate-preflight/core/host'
import type { CallOutcomes } from '@restate-preflight/core/model'
import { endedIn } from '../overview/services.ts'
import { applicableCount, judgedCount, type JudgedCheck, severityOf } from '../../judge/judged-check.ts'
import { type ExaminedPart, unexaminedPart, type Observations } from './examination.ts'
import { hasFailed } from './unread.ts'

/** What the checks that read the Admin API have seen. Without such checks, nothing is claimed about services. */
export const examineServices = (observations: Observations): ExaminedPart => {
  const { snapshot } = observations
  const leftOut = whyServicesAreLeftOut(snapshot)
  if (leftOut !== null) return unexaminedPart(leftOut)
  if (factOf(snapshot, facts.adminApi).status === 'unavailable')
    return unexaminedPart('the Admin API could not be read')
  const checks = observations.checks.filter(
    (judged) => isAboutServices(judged.check) && applicableCount(judged) > 0,
  )
  if (checks.length === 0) return unexaminedPart('no check of services was run')
  if (checks.every((judged) => judgedCount(judged) === 0))
    return unexaminedPart(whyUnjudged(checks, snapshot))
  // Custom checks have their own lines in a report, even if they read the Admin API.
  const own = checks.filter(({ check }) => !isCustomCheck(check.id))
  const unknown = own.filter((judged) => judgedCount(judged) === 0).length
  const found = own.flatMap(listSevereDrafts)
  const unread = [facts.outcomes, facts.failingCalls].some((fact) => hasFailed(factOf(snapshot, fact)))
  const gaps = [
    ...(unread ? ['The calls of the services could not be read.'] : []),
    ...(unknown > 0 ? [`${counted(unknown, 'check')} of services could not run.`] : []),
  ]
  return {
    scope: {
      status: 'examined',
      ...(gaps.length > 0 && { leftOut: gaps.join(' ') }),
      ...(unread && { isInDoubt: true }),
    },
    summary: summaryOf(found, observations, gaps.length === 0),
  }
}

/** The findings that are more than information, with their configured severity. */
export const listSevereDrafts = (judged: JudgedCheck): readonly FindingDraft[] =>
  judged.judgements
    .flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
    .filter(({ confirmation }) => confirmation !== 'transient')
    .map(({ draft }) => ({ ...draft, severity: severityOf(judged, draft) }))
    .filter(({ severity }) => severity !== 'info')

/** The Admin API is only blamed if one of its facts is missing. */
const whyUnjudged = (checks: readonly JudgedCheck[], snapshot: Snapshot): string => {
  if (checks.every(({ judgements }) => judgements.some(({ outcome }) => outcome.kind === 'error')))
    return `their ${agree(checks.length, 'check has', 'checks have')} crashed`
  const needed = checks.flatMap(({ check }) => Object.values(check.facts))
  return needed.some((fact) => fact.scope === 'services' && valueOf(snapshot, fact) === undefined)
    ? 'the Admin API could not be read'
    : 'no check of services could run'
}

/** What was seen of the calls. The absence of findings alone does not show that services work. */
const summaryOf = (
  found: readonly FindingDraft[],
  { snapshot }: Observations,
  isComplete: boolean,
): string | undefined => {
  const count = valueOf(snapshot, facts.services)?.length
  const outcomes = valueOf(snapshot, facts.outcomes)
  const problems = found.length === 0 ? [] : [`The service checks found ${counted(found.length, 'problem')}.`]
  if (count === 0) return problems[0] ?? 'No service is registered.'
  if (count !== undefined && outcomes !== undefined)
    return [endedText(outcomes, snapshot), ...noteSampling(snapshot), ...problems].join(' ')
  const stuck = [facts.failingCalls, facts.callsWithoutSlot, facts.deadlockedCalls]
  // A run with only some checks does not read all of these.
  if (count === undefined || !isComplete || stuck.some((fact) => valueOf(snapshot, fact) === undefined))
    return problems[0]
  return problems[0] ?? `${counted(count, 'service')} ${agree(count, 'has', 'have')} no stuck calls.`
}

/** A sentence if only a sample of the calls was read. */
export const noteSampling = (snapshot: Snapshot): readonly string[] =>
  [valueOf(snapshot, facts.outcomes)?.sample ?? []]
    .flat()
    .map(
      ({ calls, retained }) =>
        `The counts are based on a sample: ${withSeparators(calls)} of ${withSeparators(retained)} retained calls.`,
    )

const endedText = ({ handlers, windowSeconds }: CallOutcomes, snapshot: Snapshot): string => {
  const { succeeded, failed } = endedIn(handlers)
  const window = `in the last ${Math.round(windowSeconds / 60)} min`
  const calls = (count: number) => `${withSeparators(count)} ${agree(count, 'call', 'calls')}`
  if (succeeded > 0)
    return `${calls(succeeded)} succeeded ${window}${failed === 0 ? '' : `, and ${withSeparators(failed)} ended with an error`}.`
  if (failed > 0) return `No call has succeeded ${window}, and ${withSeparators(failed)} ended with an error.`
  const services = valueOf(snapshot, facts.services) ?? []
  const isIdle =
    valueOf(snapshot, facts.invocations)?.open.length === 0 && services.every((one) => retainsCalls(one))
  const who = agree(services.length, 'service', `${services.length} services`)
  return isIdle ? `The ${who} had no traffic ${window}.` : `Restate shows no call that ended ${window}.`
}
