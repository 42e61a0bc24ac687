/** The rules about harm that the results of a release's own calls do not show. `judge-release.ts` has their order. */
import { facts, preflight, valueOf } from '@restate-preflight/core'
import {
  countOf,
  describeCalls,
  handlerKey,
  handlerVerdicts,
  pValueOf,
  thresholds,
} from '@restate-preflight/core/host'
import type { ReleaseRule } from './evidence.ts'
import { nameReleaseAndBaseline } from './release-words.ts'
import { failed, inconclusive } from './rulings.ts'

/** A handler can catch the failure of a step, and succeed. */
export const stepFails: ReleaseRule = (evidence) => {
  const { snapshot, verdicts } = evidence
  const [found] = (valueOf(snapshot, facts.outcomes)?.failedSteps ?? [])
    .filter(
      ({ before, after }) =>
        2 * after.failed > after.calls && before.failed < thresholds.largeRise * before.calls,
    )
    .filter((step) => {
      const { limits } = verdicts.find((one) => handlerKey(one) === handlerKey(step)) ?? {}
      return limits?.isOff === false && !limits.codes.includes(step.status)
    })
    .sort((a, b) => pValueOf(a.before, a.after) - pValueOf(b.before, b.after))
  if (found === undefined) return undefined
  const { step, reason, before, after } = found
  const because = `${step === '' ? 'a step' : `the step ${JSON.stringify(step)}`} of ${handlerKey(found)} now fails`
  const notes = [
    `It failed in ${after.failed} of ${after.calls} sampled calls, and in ${before.failed} of ${before.calls} before. The handler catches the error: ${reason}`,
  ]
  return pValueOf(before, after) < thresholds.totalChance
    ? { ...failed('step-fails', because, { broken: [], hasWorked: true }), notes }
    : { ...inconclusive(evidence, 'undecided', because), notes }
}

/** The other service may be at fault, so this is no reason for a rollback. */
export const calledServiceFails: ReleaseRule = (evidence) => {
  const { snapshot, release } = evidence
  const { services, createdAt } = release.deployment
  const isOfRelease = ({ caller = '' }: { readonly caller?: string | undefined }): boolean =>
    services.includes(caller)
  const called = (valueOf(snapshot, facts.outcomes)?.groups ?? []).filter(
    (group) => isOfRelease(group) && !services.includes(group.service),
  )
  if (called.length === 0) return undefined
  const code = {
    since: release.since ?? createdAt,
    deployments: valueOf(snapshot, facts.deployments)?.map(({ id }) => id) ?? [],
  }
  const [harmed] = handlerVerdicts(snapshot, new Map(called.map(({ service }) => [service, code]))).flatMap(
    (verdict) => {
      const { trouble, doubt, releaseSeconds } = verdict
      const groups = (trouble ?? doubt)?.groups ?? []
      const isNew = trouble
        ? trouble.seconds <= releaseSeconds
        : doubt?.rule !== 'may-rise' || countOf(groups) >= verdict.limits.calls
      return isNew && 2 * countOf(groups.filter(isOfRelease)) > countOf(groups) ? { verdict, groups } : []
    },
  )
  if (harmed === undefined) return undefined
  const { verdict, groups } = harmed
  const because = `calls to ${handlerKey(verdict)} do worse since ${nameReleaseAndBaseline(release).subject} makes them`
  return {
    result: 'inconclusive',
    rule: 'harms-service',
    because,
    notes: [`${handlerKey(verdict)}: ${describeCalls(groups, verdict, snapshot)}`],
    steps: [
      {
        text: `Find out whether the release or ${verdict.service} is at fault:`,
        command: preflight('calls', handlerKey(verdict)),
      },
    ],
    waitsFor: verdict.trouble?.hasLasted === true ? null : because,
  }
}
