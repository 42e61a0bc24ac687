import { derived } from '../facts/derived.ts'
import { isAsynchronous } from '../checks/asynchronous.ts'
import { isCustomCheck } from '../checks/builtin.ts'
import type { Check, FindingDraft } from '../checks/check.ts'
import { errorRecord, PreflightError, toErrorRecord } from '../error/index.ts'
import { clusterSubject } from '../facts/fact.ts'
import { deepFreeze } from '../checks/deep-freeze.ts'
import type { Target } from '../checks/finding.ts'
import { isOutOfReach } from '../error/has-code.ts'
import type { Lifecycle } from '../model/state.ts'
import { resolveOptions } from '../checks/option.ts'
import { messageOf } from '../words/unknown-values.ts'
import { contextFile, contextFor } from './context.ts'
import { withOnlyListedSettings } from './listed-settings.ts'
import type { EvaluationInput, Judgement, Outcome } from './outcome.ts'
import { messageWithPlace } from './place.ts'
import { isAboutStep, outOfScope, singleAddressOnly } from './scope.ts'
import { targetsOf } from './targets.ts'
import { whyTooOld } from '../versions/too-old.ts'
import { errorCodes, errorGroups } from '../error/catalogue.ts'

/** Maximum number of findings for one target. */
const maxFindingsPerTarget = 10_000

/**
 * Evaluates a check for all its targets. Never throws: an exception in the check becomes the outcome `error`. There is no timeout, so
 * the caller must set a limit.
 */
export const evaluateCheck = (check: Check, input: EvaluationInput): readonly Judgement[] => {
  const reason = phaseMismatch(check, input.lifecycle) ?? outOfScope(check, input.snapshot)
  if (reason !== null) {
    return [{ target: wholeKind(check), outcome: { kind: 'skipped', reason } }]
  }
  const message = whyTooOld(input.snapshot)
  if (message !== null) {
    const error = errorRecord('RP6004', {
      message,
      fix: 'Upgrade Restate to 1.6 or later, one minor version at a time.',
    })
    return [{ target: wholeKind(check), outcome: { kind: 'unknown', error } }]
  }
  const targets = targetsOf(check.per, input.snapshot)
  if (targets.status === 'unavailable') {
    return [{ target: wholeKind(check), outcome: { kind: 'unknown', error: targets.error } }]
  }
  if (targets.targets.length === 0) {
    return [
      { target: wholeKind(check), outcome: { kind: 'skipped', reason: `there is no ${check.per} to check` } },
    ]
  }
  const options = optionsOf(check, input)
  if ('outcome' in options) return [{ target: wholeKind(check), outcome: options.outcome }]
  const snapshot = isCustomCheck(check.id) ? withOnlyListedSettings(input.snapshot) : input.snapshot
  const resolved = { ...input, snapshot, options: options.values }
  return targets.targets.map((target) => {
    const outcome = input.outside?.(target) ?? judge(check, target, resolved)
    return outcome === pass ? passOf(target) : { target, outcome }
  })
}

/** All checks share these, because a large cluster passes millions of times. */
const passOf = derived((target: Target): Judgement => Object.freeze({ target, outcome: pass }))

/** The options were validated before. They can only be invalid here in tests, or if a schema is not deterministic. */
const optionsOf = (
  check: Check,
  { options }: EvaluationInput,
): { readonly values: CheckOptions } | { readonly outcome: Outcome } => {
  try {
    const { values, problems } = resolveOptions(check.options, options)
    const [problem] = problems
    if (problem === undefined) return { values: deepFreeze(values) as CheckOptions }
    const reason = `its options are invalid: ${[...problem.path, problem.reason].join(': ')}`
    return { outcome: failed(errorCodes.checkThrew, check, reason) }
  } catch (thrown) {
    return { outcome: failed(errorCodes.checkThrew, check, messageOf(thrown)) }
  }
}

type CheckOptions = EvaluationInput['options']

const wholeKind = (check: Check): Target => ({
  kind: check.per,
  id: check.per === 'cluster' ? clusterSubject : '*',
})

const phaseMismatch = (check: Check, { state }: Lifecycle): string | null => {
  if (check.phase !== 'provisioned') return null
  return state === 'unprovisioned' ? 'the cluster is not provisioned yet' : null
}

/** Thrown to end an evaluation early. Created only once, because a stack trace takes longer than most evaluations. */
const ended = new Error('the evaluation has ended')

/** A large cluster has millions of them. */
const pass: Outcome = Object.freeze({ kind: 'pass' })

const judge = (check: Check, target: Target, input: EvaluationInput): Outcome => {
  const drafts: FindingDraft[] = []
  let verdict: Outcome | undefined
  let hasReturned = false
  const end = (outcome: Outcome): never => {
    verdict ??= outcome
    throw ended
  }
  const add = (draft: FindingDraft): void => {
    // For example in a callback with `await`. The finding would be lost, and the check would pass.
    if (hasReturned) throw lateReport(check)
    drafts.push(draft)
    if (drafts.length > maxFindingsPerTarget)
      end(
        failed(
          errorCodes.invalidCheckResult,
          check,
          `it reported more than ${maxFindingsPerTarget} findings for one target`,
        ),
      )
  }
  try {
    const result = check.run(contextFor(check, target, input, { add, end }))
    if (isAsynchronous(result))
      return failed(errorCodes.invalidCheckResult, check, '`run` is asynchronous; it must be synchronous')
    if (result !== undefined && verdict === undefined)
      return failed(errorCodes.invalidCheckResult, check, mistakeOf(result))
  } catch (thrown) {
    if (verdict === undefined) return thrownBy(check, thrown)
  } finally {
    hasReturned = true
  }
  // Also if the check caught the exception that should end it.
  if (verdict !== undefined) return isAboutStep(check) ? verdict : withoutWhatWasNotAsked(verdict)
  return drafts.length === 0 ? pass : { kind: 'finding', drafts }
}

const lateReport = ({ id }: Check): PreflightError =>
  new PreflightError(
    'RP7003',
    `${id}: it called \`report\` after \`run\` had returned; \`run\` must be synchronous, also in callbacks`,
    { target: id },
  )

/** A check that returns a value may not have run to its end, and would pass. */
const mistakeOf = (result: unknown): string =>
  typeof result === 'object' && result !== null && 'next' in result
    ? '`run` is a generator; remove the * and call `report(…)`'
    : '`run` returned a value; call `report(…)` to report a finding'

const thrownBy = (check: Check, thrown: unknown): Outcome => {
  if (PreflightError.is(thrown) && thrown.code.startsWith(errorGroups.checks))
    return { kind: 'error', error: { ...toErrorRecord(thrown), target: check.id } }
  return failed(errorCodes.checkThrew, check, messageWithPlace(thrown, contextFile()))
}

/** Targets that were not asked on purpose, or that only this machine cannot reach, are skipped instead of unknown. */
const withoutWhatWasNotAsked = (outcome: Outcome): Outcome => {
  if (outcome.kind !== 'unknown') return outcome
  if (isOutOfReach(outcome.error))
    return { kind: 'skipped', reason: 'this machine cannot reach nodes that are alive', outOfReach: true }
  return outcome.error.code === errorCodes.nodeSkipped
    ? { kind: 'skipped', reason: singleAddressOnly }
    : outcome
}

const failed = (code: 'RP7001' | 'RP7003', check: Check, reason: string): Outcome => ({
  kind: 'error',
  error: errorRecord(code, {
    target: check.id,
    message: `${check.id}: ${reason}`,
    layers: ['check', reason],
  }),
})
