import { type ActionText, agree, counted, type ErrorRecord, facts, valueOf } from '@restate-preflight/core'
import { changeCalls, restate, selectionOf } from '@restate-preflight/core/helpers'
import { countOf, deploymentFacts, elapsed, errorCodes, lifecycleOf } from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { findEvidence, noEvidence, shortList } from '@restate-preflight/engine/parts'
import type { BreakingChange } from './breaking-changes.ts'
import { callsThat, handlerNames } from '../calls-text.ts'
import { handlerPairs } from './changes.ts'
import { findingSummaryOf, refusalsOfStep } from './custom-checks.ts'
import { notTheEarlierCode, undoesSeveralReleases } from './going-back.ts'
import { changeIgnored, idTokenIgnored, rollbackHasNoEffect } from './no-effect.ts'
import { codeChanged, codeUnknown, replayFails } from './pinned-code.ts'
import { endpointUnreachable, restateRefuses } from './refusals.ts'
import { errorsOf, type RegisterSituation } from './register-situation.ts'
import { killedCalls } from './retries.ts'
import { type DeploymentRule, type Objection, outage, unreadObjection } from './ruling.ts'
import { lostSettings } from './settings.ts'
import { callersUnseen } from './unseen-callers.ts'
import { callerName, describeCallers, mergeCallers } from './uses.ts'
import { registryLost, separateServers } from './registry-lost.ts'
import { registryFull } from './registry-size.ts'

type Objections = DeploymentRule<RegisterSituation>['objections']

const subjectOf = ({ code }: ErrorRecord, usual: string): string =>
  code === errorCodes.serviceCopyNotReadable ? 'the manifest of the copy' : usual

const dryRunFailed: Objections = ({ snapshot }) => {
  const [ofApi] = errorsOf(snapshot, facts.adminApi)
  if (ofApi !== undefined) return [unreadObjection('the Admin API', ofApi)]
  return errorsOf(snapshot, deploymentFacts.registration).map((error) => {
    const objection = unreadObjection(subjectOf(error, 'the result of the registration'), error)
    const wait = 'Check that the Restate nodes reach the endpoint: the dry run waits for it.'
    return error.code === errorCodes.adminApiTimedOut
      ? { ...objection, steps: [wait, ...(objection.steps ?? [])] }
      : objection
  })
}

const handlerStillNeeded: Objections = ({ removed, waiting, snapshot }) =>
  [...removed].flatMap((target): readonly Objection[] => {
    const calls = waiting.get(target) ?? []
    if (calls.length === 0) return []
    const count = countOf(calls)
    const dueSeconds = calls.flatMap(({ lastDueInSeconds }) => lastDueInSeconds ?? [])
    const noun = dueSeconds.length === calls.length ? 'scheduled call' : 'waiting call'
    const due = `${agree(count, 'It', 'The last one')} is due in ${elapsed(Math.max(...dueSeconds) * 1_000)}. `
    return [
      {
        reason: `${callsThat(count, 'need', noun)} the handler ${target}, which this version removes`,
        details: [
          `${dueSeconds.length === 0 ? '' : due}${agree(count, 'It', 'They')} would fail with RT0012.`,
        ],
        consequence: `stuck-calls:${target}`,
        steps: [cancelStep(calls, valueOf(snapshot, facts.invocations)?.now)],
      },
    ]
  })

const cancelStep = (calls: readonly OpenCalls[], asOf: string | undefined): ActionText => ({
  text: `Keep the handler until ${agree(countOf(calls), 'this call has ended, or cancel it', 'these calls have ended, or cancel them')}:`,
  command: changeCalls(
    'cancel',
    selectionOf(calls, { places: calls, statuses: calls.map(({ status }) => status), asOf }),
  ),
})

const subscriptionNeedsHandler: Objections = ({ removed, snapshot }) =>
  (valueOf(snapshot, facts.subscriptions) ?? []).flatMap(
    ({ id, source, service, handler }): readonly Objection[] => {
      const target = `${service}/${handler}`
      if (!removed.has(target)) return []
      return [
        {
          reason: `the subscription ${id} needs the handler ${target}, which this version removes`,
          details: [`Events from ${source} would no longer be processed.`],
          consequence: `subscription:${target}`,
          steps: [
            {
              text: 'Keep the handler, or delete the subscription:',
              command: restate('subscriptions', 'delete', id),
            },
          ],
        },
      ]
    },
  )

const breaksCallers: Objections = (situation) =>
  withVictims(
    situation.breaking.filter(({ isUncertain }) => isUncertain !== true),
    situation,
    'would',
  )

const schemaNotCompared: Objections = (situation) =>
  withVictims(
    situation.breaking.filter(({ isUncertain }) => isUncertain === true),
    situation,
    'may',
  )

const withVictims = (
  changes: readonly BreakingChange[],
  { uses, waiting }: RegisterSituation,
  verb: string,
): readonly Objection[] =>
  changes.flatMap(
    ({ consequence, targets, change, details, step, affects, affectsWaiting }): readonly Objection[] => {
      const callers = mergeCallers(targets.flatMap((target) => uses.get(target) ?? []).filter(affects))
      const count = affectsWaiting ? countOf(targets.flatMap((target) => waiting.get(target) ?? [])) : 0
      const victims = [...callers.map(callerName), ...(count === 0 ? [] : [counted(count, 'waiting call')])]
      if (victims.length === 0) return []
      return [
        {
          reason: `${change}, which ${verb} break ${shortList(victims)}`,
          details: [...(callers.length === 0 ? [] : [describeCallers(callers)]), ...details],
          consequence,
          callers,
          steps: [step],
        },
      ]
    },
  )

/** A busy service always has open calls. What the brief ones need is known from the calls that have ended. */
const briefSeconds = 10

/** An open call can wait for a handler that has had no call yet, or can call it later. Handlers with callers have their own rules. */
const handlerMayBeNeeded: Objections = ({ services, removed, open, uses, waiting }) =>
  services.flatMap((service) => {
    const targets = handlerPairs(service).map(({ name }) => name)
    const related = new Set([
      ...services.map(({ name }) => name),
      ...targets.flatMap((target) => uses.get(target) ?? []).map(({ name }) => name),
    ])
    const isLasting = (calls: OpenCalls) =>
      calls.status === 'suspended' ||
      calls.status === 'paused' ||
      calls.oldestSeconds >= briefSeconds ||
      (calls.service === service.name && service.before?.kind === 'workflow')
    const calls = open.filter(
      (one) =>
        related.has(one.service) && (one.deployment !== null || one.status === 'running') && isLasting(one),
    )
    return targets
      .filter(
        (target) =>
          calls.length > 0 &&
          removed.has(target) &&
          !waiting.has(target) &&
          (uses.get(target) ?? []).length === 0,
      )
      .map((target): Objection => ({
        reason: `${counted(countOf(calls), 'open call')} may still need the handler ${target}, which this version removes`,
        details: [`No recent call was seen, but ${handlerNames(calls)} can wait for it or call it later.`],
        consequence: `removed:${target}`,
        steps: [`Keep ${target} until the open calls have ended.`],
      }))
  })

const callsKilled: Objections = ({ services, isIgnored }) => (isIgnored ? [] : services.flatMap(killedCalls))

const settingReset: Objections = ({ services, sdk, isIgnored }) =>
  isIgnored ? [] : services.flatMap((service) => lostSettings(service, sdk))

const manifestUnread: Objections = ({ known }) =>
  known === undefined || known.unread === null
    ? []
    : [
        unreadObjection(
          subjectOf(known.unread, `this address is already registered as ${known.id}, and its manifest`),
          known.unread,
        ),
      ]

/** Calls and subscriptions only matter if the new code can break them. */
const usersUnread: Objections = ({ snapshot, breaking, known }) => {
  const canBreak = breaking.length > 0
  const [ofOpen] =
    canBreak || (known?.signsOfOtherCode.length ?? 0) > 0 ? errorsOf(snapshot, facts.invocations) : []
  const [ofRecent] = canBreak && ofOpen === undefined ? errorsOf(snapshot, facts.outcomes) : []
  return [
    ...(ofOpen === undefined ? [] : [unreadObjection('the open calls', ofOpen)]),
    ...(ofRecent === undefined ? [] : [unreadObjection('the recent calls', ofRecent)]),
    ...(canBreak
      ? errorsOf(snapshot, facts.subscriptions).map((error) => unreadObjection('the subscriptions', error))
      : []),
  ]
}

/** The registry can still answer from its cache while no call works. */
const partitionsUnknown: Objections = ({ snapshot }) => {
  const lifecycle = lifecycleOf(snapshot)
  const [error] = errorsOf(snapshot, facts.invocations)
  if (error === undefined || findEvidence(snapshot, lifecycle, lifecycle.outages) !== null) return []
  return [{ ...unreadObjection('the open calls', error), reason: noEvidence, consequence: outage }]
}

const brokenChecks: Objections = ({ checks }) =>
  checks.caused.map((found) => ({
    reason: `the check ${found.check} would fail: ${findingSummaryOf(found)}`,
    details: [found.text.details, found.text.impact].flatMap((text) => text || []),
    consequence: `check:${found.check}`,
    steps: found.text.actions,
  }))

const unknownChecks: Objections = ({ checks }) =>
  checks.unknown.map(({ check, error }) => ({
    reason: `the result of the check ${check} is unknown`,
    details: [`${error.code}: ${error.message}`],
    consequence: `check:${check}`,
    error,
  }))

/** In the order in which they give the answer. What is known to be harmful comes before what is not known. */
export const registerRules: readonly DeploymentRule<RegisterSituation>[] = [
  { name: 'registry-unread', answer: 'unknown', objections: dryRunFailed },
  { name: 'option-unsupported', answer: 'no', objections: idTokenIgnored },
  { name: 'endpoint-unreachable', answer: 'no', objections: endpointUnreachable },
  { name: 'restate-refuses', answer: 'no', objections: restateRefuses },
  { name: 'registry-lost', answer: 'no', objections: registryLost },
  { name: 'separate-servers', answer: 'no', objections: separateServers },
  { name: 'registry-full', answer: 'no', objections: registryFull },
  { name: 'rollback-has-no-effect', answer: 'no', objections: rollbackHasNoEffect },
  { name: 'undoes-several-releases', answer: 'no', objections: undoesSeveralReleases },
  { name: 'not-the-earlier-code', answer: 'no', objections: notTheEarlierCode },
  { name: 'replay-fails', answer: 'no', objections: replayFails },
  { name: 'code-changed', answer: 'no', objections: codeChanged },
  { name: 'handler-still-needed', answer: 'no', objections: handlerStillNeeded },
  { name: 'subscription-needs-handler', answer: 'no', objections: subscriptionNeedsHandler },
  { name: 'breaks-callers', answer: 'no', objections: breaksCallers },
  { name: 'calls-killed', answer: 'no', objections: callsKilled },
  { name: 'setting-reset', answer: 'no', objections: settingReset },
  { name: 'change-ignored', answer: 'no', objections: changeIgnored },
  {
    name: 'custom-check',
    answer: 'no',
    objections: (one) => [...refusalsOfStep('no')(one), ...brokenChecks(one)],
  },
  { name: 'custom-check-not-now', answer: 'not-now', objections: refusalsOfStep('not-now') },
  { name: 'manifest-unread', answer: 'unknown', objections: manifestUnread },
  { name: 'code-unknown', answer: 'unknown', objections: codeUnknown },
  { name: 'calls-unread', answer: 'unknown', objections: usersUnread },
  { name: 'schema-not-compared', answer: 'unknown', objections: schemaNotCompared },
  { name: 'handler-may-be-needed', answer: 'unknown', objections: handlerMayBeNeeded },
  { name: 'callers-unseen', answer: 'unknown', objections: callersUnseen },
  {
    name: 'custom-check-unknown',
    answer: 'unknown',
    objections: (one) => [...refusalsOfStep('unknown')(one), ...unknownChecks(one)],
  },
  { name: 'partitions-unknown', answer: 'unknown', objections: partitionsUnknown },
]
