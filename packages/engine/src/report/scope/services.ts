import { counted, factOf, facts, type FindingDraft, valueOf } from '@restate-preflight/core'
import { isAboutServices, whyServicesAreLeftOut } from '@restate-preflight/core/host'
import { applicableCount, judgedCount, type JudgedCheck, severityOf } from '../judged-check.ts'
import { type Examination, notExamined, type Observations } from './examination.ts'

/** What the checks that read the Admin API have seen. Without such checks, nothing is claimed about services. */
export const examineServices = (observations: Observations): Examination => {
  const { snapshot } = observations
  const leftOut = whyServicesAreLeftOut(snapshot)
  if (leftOut !== null) return notExamined(leftOut)
  if (factOf(snapshot, facts.adminApi).status === 'unavailable')
    return notExamined('the Admin API could not be read')
  const checks = observations.checks.filter(
    (judged) => isAboutServices(judged.check) && applicableCount(judged) > 0,
  )
  if (checks.length === 0) return notExamined('no check of services was run')
  const unknown = checks.filter((judged) => judgedCount(judged) === 0).length
  if (unknown === checks.length) return notExamined('the Admin API could not be read')
  const found = checks.flatMap(draftsOf)
  return {
    scope:
      unknown === 0
        ? { status: 'examined' }
        : { status: 'examined', leftOut: `${counted(unknown, 'check')} of services could not run.` },
    summary: summaryOf(found, observations, unknown === 0),
  }
}

/** The findings that are more than information, with their configured severity. */
export const draftsOf = (judged: JudgedCheck): readonly FindingDraft[] =>
  judged.judgements
    .flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
    .filter(({ confirmation }) => confirmation !== 'transient')
    .map(({ draft }) => ({ ...draft, severity: severityOf(judged, draft) }))
    .filter(({ severity }) => severity !== 'info')

const summaryOf = (
  found: readonly FindingDraft[],
  { snapshot }: Observations,
  isComplete: boolean,
): string | undefined => {
  if (found.length > 0) return `Services have ${counted(found.length, 'problem')}.`
  const count = valueOf(snapshot, facts.services)?.length
  if (count === 0) return 'No service is registered.'
  const stuck = [facts.failingCalls, facts.callsWithoutSlot, facts.deadlockedCalls]
  // A run with only some checks does not read all of these.
  if (count === undefined || !isComplete || stuck.some((fact) => valueOf(snapshot, fact) === undefined))
    return undefined
  return `${counted(count, 'service')} ${count === 1 ? 'has' : 'have'} no stuck calls.`
}
