import {
  type ActionText,
  agree,
  counted,
  facts,
  preflight,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import { operatorResourceOf } from '@restate-preflight/core/helpers'
import {
  type CallSelection,
  changeCalls,
  invokedStatuses,
  restate,
  selectionOf,
  stepsToMove,
} from '@restate-preflight/core/helpers'
import { countOf, deploymentFacts } from '@restate-preflight/core/host'
import type { Deployment, OpenCalls } from '@restate-preflight/core/model'
import { findDeployment, judgeStep, shortList, type StepResults } from '@restate-preflight/engine/parts'
import { callsThat, handlerNames, oldestOf } from '../calls-text.ts'
import { type CustomChecks, refusalsOfStep } from './custom-checks.ts'
import { errorsOf } from './register-situation.ts'
import { applyAllRules, type DeploymentAnswer, type DeploymentRule, unreadObjection } from './ruling.ts'

export interface RemovalQuestion extends CustomChecks {
  readonly step: 'remove-deployment'
  /** An ID, the beginning of one, or an address without secrets; null for all deployments that can be removed. */
  readonly deployment: string | null
  /** The custom checks that are overridden, as `check:ID`. */
  readonly accept?: readonly string[]
}

/** What needs a deployment. */
interface DeploymentUse {
  readonly id: string
  /** The services that it is the latest deployment of. Their calls that are not pinned yet need it too. */
  readonly latestOf: readonly string[]
  readonly pinned: readonly OpenCalls[]
  readonly attempts: number
}

interface RemovalSituation {
  readonly snapshot: Snapshot
  /** Undefined if the question is about all deployments, or if they could not be read. */
  readonly use: DeploymentUse | undefined
  readonly isFirstRead: boolean
  readonly custom: StepResults
}

/** Nodes learn of a newer deployment within this time. */
const recheckMs = 1_000

/**
 * Whether a deployment can be removed, or which can. `earlier` is the read before this one, if it led to no answer.
 * @throws PreflightError RP1052
 */
export const judgeRemoval = (
  snapshot: Snapshot,
  question: RemovalQuestion,
  earlier?: Snapshot,
): DeploymentAnswer => {
  const all = valueOf(snapshot, facts.deployments)
  const named =
    question.deployment === null || all === undefined ? undefined : findDeployment(all, question.deployment)
  const useOf = usesIn(snapshot)
  const uses = earlier === undefined ? [useOf] : [useOf, usesIn(earlier)]
  const unused = (all ?? []).filter(({ id }) => uses.every((of) => isUnused(of(id))))
  const services = [...new Set((named === undefined ? unused : [named]).flatMap((one) => one.services))]
  const custom = judgeStep(question.checks, snapshot, {
    kind: question.step,
    nodes: [],
    services,
    version: null,
  })
  const ruling = applyAllRules(
    removalRules,
    { snapshot, custom, use: named && useOf(named.id), isFirstRead: earlier === undefined },
    named === undefined
      ? {
          rule: 'unused-listed',
          because: `${unused.length} of ${counted(all?.length ?? 0, 'deployment')} can be removed`,
          steps: removeSteps(unused, 'Remove each one', '<ID>'),
        }
      : {
          rule: 'drained',
          because: `no call needs ${named.id} (${named.address}), and its services have newer deployments`,
          steps: removeSteps([named], 'Remove it', named.id),
        },
    question.accept,
  )
  return {
    ...ruling,
    deployment: { id: named?.id ?? null, address: named?.address ?? null },
    notes: custom.notes,
    unused:
      question.deployment === null && ruling.answer === 'yes'
        ? unused.map(({ id, address, createdAt, services }) => ({ id, address, createdAt, services }))
        : null,
    recheckMs: ruling.blockers.some(({ rule }) => rule === 'read-once') ? recheckMs : undefined,
  }
}

const removeSteps = (unused: readonly Deployment[], text: string, id: string): readonly ActionText[] => {
  const managed = unused.filter((one) => operatorResourceOf(one) !== undefined).map((one) => one.id)
  const byHand = {
    text: `${managed.length === 0 ? text : 'Remove each of the others'}, and then stop its endpoint:`,
    command: restate('deployments', 'remove', id),
  }
  return [
    ...(managed.length === 0
      ? []
      : [`Leave ${shortList(managed)} to the Restate operator, which stops and removes drained versions.`]),
    ...(managed.length === unused.length ? [] : [byHand]),
  ]
}

const usesIn = (snapshot: Snapshot): ((id: string) => DeploymentUse) => {
  const services = Map.groupBy(valueOf(snapshot, facts.services) ?? [], ({ deployment }) => deployment)
  const calls = Map.groupBy(valueOf(snapshot, facts.invocations)?.open ?? [], ({ deployment }) => deployment)
  const attempts = valueOf(snapshot, deploymentFacts.attempts) ?? {}
  return (id) => ({
    id,
    latestOf: services.get(id)?.map(({ name }) => name) ?? [],
    pinned: calls.get(id) ?? [],
    attempts: attempts[id] ?? 0,
  })
}

const isUnused = ({ latestOf, pinned, attempts }: DeploymentUse): boolean =>
  latestOf.length === 0 && pinned.length === 0 && attempts === 0

type Objections = DeploymentRule<RemovalSituation>['objections']

const firstUnread =
  (what: string, ...needed: readonly Parameters<typeof errorsOf>[1][]): Objections =>
  ({ snapshot }) =>
    needed
      .flatMap((fact) => errorsOf(snapshot, fact))
      .slice(0, 1)
      .map((error) => unreadObjection(what, error))

const registryUnread = firstUnread('the deployments', facts.adminApi, facts.deployments, facts.services)

const callsUnread: Objections = (situation) =>
  registryUnread(situation).length > 0
    ? []
    : firstUnread('the open calls', facts.invocations, deploymentFacts.attempts)(situation)

const isLatest: Objections = ({ use }) =>
  use === undefined || use.latestOf.length === 0
    ? []
    : [
        {
          reason: `${use.id} is the latest deployment of ${shortList(use.latestOf)}`,
          details: ['New, queued and scheduled calls start on it.'],
          steps: [
            'To keep its services, register a newer deployment first.',
            {
              text: 'To retire them, stop their callers and subscriptions, and wait until this lists no call:',
              command: preflight('calls', ...use.latestOf, '--summary'),
            },
            {
              text: 'Then remove their older deployments, and this one last:',
              command: restate('deployments', 'remove', '--force', use.id),
            },
          ],
        },
      ]

const callsNeedIt: Objections = ({ use }) => {
  if (use === undefined || use.latestOf.length > 0 || isUnused(use)) return []
  const { id, pinned, attempts } = use
  const count = Math.max(countOf(pinned), attempts)
  const age =
    pinned.length === 0
      ? ''
      : `, ${agree(count, '', 'the oldest ')}for ${oldestOf(pinned)} (${handlerNames(pinned)})`
  const paused = pinned.filter(({ status }) => status === 'paused')
  return [
    {
      reason: `${counted(count, 'call')} still ${agree(count, 'runs', 'run')} on ${id}${age}`,
      details:
        paused.length === 0
          ? []
          : [`${callsThat(countOf(paused), 'are')} paused. Waiting does not end paused calls.`],
      steps: [
        ...(paused.length === 0 ? [] : stepsForPaused(id, paused)),
        {
          text: 'Wait for the calls:',
          command: preflight('can-i', 'remove', 'deployment', id, '--wait', '1h'),
        },
        ...(pinned.length === 0 ? [] : [replayStep(id)]),
        ...(pinned.length === paused.length ? [] : moveSteps(id, pinned)),
      ],
    },
  ]
}

const stepsForPaused = (deployment: string, paused: readonly OpenCalls[]): readonly ActionText[] => {
  const selection = selectionOf(paused, { places: [{ deployment }], statuses: ['paused'] })
  const calls = agree(countOf(paused), 'the paused call', `the ${countOf(paused)} paused calls`)
  return [
    {
      text: `Fix the cause on this deployment, and resume ${calls}:`,
      command: changeCalls('resume', selection),
    },
    ...optionalMove(
      `If the latest deployment has the fix and the same steps, move ${calls} there instead`,
      selection,
    ),
  ]
}

const replayStep = (deployment: string): ActionText => ({
  text: 'To see which calls can move to the latest deployment, start a copy of its code at <URL>, and replay them:',
  command: preflight('replay', '<URL>', '--deployment', deployment),
})

/** Restate does not show whether a call will end. */
const moveSteps = (deployment: string, pinned: readonly OpenCalls[]): readonly ActionText[] => {
  const isResting = pinned.every(({ status }) => !invokedStatuses.includes(status))
  const calls = agree(
    countOf(pinned),
    'the call, move it',
    `the ${counted(countOf(pinned), 'call')}, move them`,
  )
  const move = optionalMove(
    `If the latest deployment keeps the steps of ${calls} there`,
    selectionOf(pinned, {
      places: [{ deployment }],
      ...(isResting && { statuses: ['paused', 'suspended'] }),
    }),
  )
  return [
    'Waiting does not end a call that loops or keeps failing. The optional steps (-v) move such calls.',
    ...move,
  ]
}

const optionalMove = (purpose: string, calls: CallSelection): readonly ActionText[] =>
  stepsToMove(purpose, calls).map((step) => ({ ...step, optional: true }))

/** Registry, attempts and pins are not read at one instant. A call that was pinned between the queries of one read shows in the next. */
const readOnce: Objections = (situation) =>
  situation.isFirstRead &&
  [registryUnread, isLatest, callsNeedIt, callsUnread].every((rule) => rule(situation).length === 0)
    ? [{ reason: 'a second read has not yet confirmed that no call needs it', steps: ['Ask again.'] }]
    : []

/** In the order in which they give the answer. Counts are exact or unavailable, so a yes never rests on a sample. */
const removalRules: readonly DeploymentRule<RemovalSituation>[] = [
  { name: 'registry-unread', answer: 'unknown', objections: registryUnread },
  { name: 'latest-deployment', answer: 'no', objections: isLatest },
  { name: 'custom-check', answer: 'no', objections: refusalsOfStep('no') },
  { name: 'custom-check-not-now', answer: 'not-now', objections: refusalsOfStep('not-now') },
  { name: 'calls-need-it', answer: 'not-now', objections: callsNeedIt },
  { name: 'calls-unread', answer: 'unknown', objections: callsUnread },
  { name: 'custom-check-unknown', answer: 'unknown', objections: refusalsOfStep('unknown') },
  { name: 'read-once', answer: 'not-now', objections: readOnce },
]
