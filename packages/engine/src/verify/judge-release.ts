import {
  type ActionText,
  agree,
  counted,
  type ErrorRecord,
  type FactDefinition,
  factOf,
  facts,
  list,
  preflight,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import { actionsFor, deploymentCalls, handlerOutages, toAction } from '@restate-preflight/core/host'
import { callsThat, shortList } from '../can-i/deployments/calls-text.ts'
import {
  ageSecondsOf,
  type HandlerCalls,
  handlerCallsOf,
  nowOf,
  retains,
  revisionOf,
} from './handler-calls.ts'
import { inheritanceIn } from './inheritance.ts'
import { judgeHandler } from './judge-handler.ts'
import type { ServiceRelease } from './release.ts'
import { rollbackSteps } from './rollback.ts'
import type { VerifiedHandler, VerifyReport } from './verify-report.ts'

/** What one read shows about a release. */
export interface ReleaseResult extends Pick<
  VerifyReport,
  'result' | 'rule' | 'because' | 'calls' | 'handlers' | 'notes' | 'nextSteps' | 'error'
> {
  /** What a further read could bring, as a clause after "because"; null if the result is final. */
  readonly waitsFor: string | null
}

/** The facts that a judgement needs, besides `deploymentCalls`. */
export const verifyFacts: readonly FactDefinition<unknown, 'cluster'>[] = [
  facts.adminApi,
  facts.deployments,
  facts.services,
  facts.invocations,
  facts.outcomes,
  facts.failingCalls,
]

/** A busy handler must not pass a release alone. For this time after the registration, each one that can expect enough calls to fail may collect this many. */
const graceSeconds = 20
const callsOfEach = 10

/** The result if the run ended now. */
export const judgeRelease = (
  snapshot: Snapshot,
  release: ServiceRelease,
  minCalls: number,
): ReleaseResult => {
  const { id, createdAt } = release.deployment
  const registered = valueOf(snapshot, facts.deployments)
  if (registered?.some((one) => one.id === id && one.createdAt === createdAt) === false)
    return { ...nothingSeen, rule: 'replaced', because: `${id} was removed or replaced during the run` }
  const [error] = [...verifyFacts, deploymentCalls].flatMap((fact) => {
    const read = factOf(snapshot, fact)
    return read.status === 'unavailable' ? read.error : []
  })
  if (error !== undefined)
    return { ...unreadResult('the calls', error), waitsFor: 'the calls could not be read' }

  const all = handlerCallsOf(snapshot, release)
  const outages = handlerOutages(snapshot).filter(({ deployment }) => deployment === id)
  const handlers = all.map((own) =>
    judgeHandler(
      own,
      outages.find(({ service, handler }) => service === own.service && handler === own.handler),
    ),
  )
  const having = (result: VerifiedHandler['result']) => handlers.filter((one) => one.result === result)
  const calls = handlers.reduce(
    (sum, { after }, index) => sum + after.failed + (all[index]?.succeeded ?? 0),
    0,
  )
  const inheritance = inheritanceIn(snapshot)
  const seen = { ...nothingSeen, calls, handlers, notes: inheritance.notes }
  const [worse, failing, undecided] = [having('worse'), having('failing'), having('undecided')]
  const broken = [...worse, ...failing]
  if (broken.length > 0)
    return {
      ...seen,
      result: 'failed',
      rule: worse.length > 0 ? 'does-worse' : 'does-not-work',
      because: worse.length > 0 ? doesWorse(worse) : doesNotWork(failing),
      nextSteps: rollbackSteps(
        release,
        all.filter((_, index) => broken.some((one) => one === handlers[index])),
        worse.length > 0,
        nowOf(snapshot),
      ).map(toAction),
    }

  const isSuperseded = release.services.every(({ later }) => later !== undefined)
  const isOver =
    isSuperseded && valueOf(snapshot, facts.invocations)?.open.every(({ deployment }) => deployment !== id)
  const notes = [
    ...(isSuperseded ? ['A newer deployment gets the new calls.'] : []),
    ...inheritance.notes,
    ...notesOn(all, handlers),
    ...retentionNotes(snapshot, release, all),
  ]
  const again: readonly ActionText[] = isSuperseded
    ? []
    : [
        {
          text: 'Call the service, or watch it for longer:',
          command: preflight('verify', id, '--for', '10m', '--min-calls', String(minCalls)),
        },
      ]
  const inconclusive = (rule: string, because: string): ReleaseResult => ({
    ...seen,
    rule,
    because,
    notes,
    nextSteps: [...inheritance.steps, ...again].map(toAction),
    waitsFor: isOver === true ? null : because,
  })
  if (undecided.length > 0)
    return inconclusive(
      'undecided',
      `${targetsOf(undecided)} may do worse, but there are too few calls to be sure`,
    )
  if (calls < minCalls)
    return inconclusive(
      'too-few-calls',
      `only ${calls} of ${counted(minCalls, 'call')} ${agree(calls, 'has', 'have')} ended`,
    )

  const rare = all.filter(({ lastMinute, succeeded, after, minFailures }) => {
    const expected = Math.floor((lastMinute * graceSeconds) / 60)
    return expected >= minFailures && succeeded + after.failed < Math.min(expected, callsOfEach, minCalls)
  })
  const hasBefore = handlers.some(({ before, after }) => (before?.calls ?? 0) > 0 && after.calls > 0)
  const { subject, earlier } = namesOf(snapshot, release)
  return {
    ...seen,
    result: 'passed',
    rule: hasBefore ? 'no-worse' : 'works',
    because: hasBefore ? `${subject} does no worse than ${earlier}` : `${subject} works`,
    notes,
    nextSteps: [
      ...inheritance.steps,
      ...release.previous.map((old) => ({
        text: 'Before you remove the old deployment, wait for its calls:',
        command: preflight('can-i', 'remove', 'deployment', old, '--wait', '1h'),
      })),
    ].map(toAction),
    waitsFor:
      rare.length > 0 && isOver !== true && ageSecondsOf(snapshot, release) < graceSeconds
        ? `${targetsOf(rare)} ${agree(rare.length, 'has', 'have')} had few calls`
        : null,
  }
}

/** The judgement if something could not be read. */
export const unreadResult = (what: string, error: ErrorRecord): ReleaseResult => ({
  ...nothingSeen,
  rule: 'unread',
  because: `${what} could not be read`,
  notes: [`${error.code}: ${error.message}`],
  nextSteps: actionsFor(error).map(toAction),
  error,
})

const nothingSeen = {
  result: 'inconclusive',
  calls: 0,
  handlers: [],
  notes: [],
  nextSteps: [],
  error: null,
  waitsFor: null,
} as const

type Place = Pick<VerifiedHandler, 'service' | 'handler'>

const targetsOf = (places: readonly Place[]): string =>
  shortList(places.map(({ service, handler }) => `${service}/${handler}`))

const doesWorse = (worse: readonly VerifiedHandler[]): string => {
  const services = [...new Set(worse.map(({ service }) => service))]
  const revision = worse[0]?.after.revision ?? NaN
  return agree(
    services.length,
    `${list(services)}, revision ${revision}, does worse than revision ${revision - 1}`,
    `${shortList(services)} do worse than their previous revisions`,
  )
}

const doesNotWork = (failing: readonly VerifiedHandler[]): string => {
  const isAll = failing.every(({ after }) => after.failed === after.calls)
  const hasFailedBefore = failing.every(({ before }) => (before?.failed ?? 0) > 0)
  return `${isAll ? 'all' : 'many'} calls to ${targetsOf(failing)} fail${hasFailedBefore ? ', and the previous revision failed too' : ''}`
}

const namesOf = (snapshot: Snapshot, { deployment: { id, services } }: ServiceRelease) => {
  const [only, ...others] = services
  if (only === undefined || others.length > 0)
    return { subject: `the deployment of ${shortList(services)}`, earlier: 'the one before' }
  const revision = revisionOf(snapshot, id, only)
  return { subject: `${only}, revision ${revision},`, earlier: `revision ${revision - 1}` }
}

const notesOn = (all: readonly HandlerCalls[], handlers: readonly VerifiedHandler[]): readonly string[] => {
  const about = (places: readonly Place[], text: (targets: string) => string) =>
    places.length === 0 ? [] : [text(targetsOf(places))]
  const open = all.reduce((sum, { after, succeeded }) => sum + after.calls - after.failed - succeeded, 0)
  const isPending =
    handlers.some(({ result }) => result === 'undecided') || all.every(({ succeeded }) => succeeded === 0)
  return [
    ...(open > 0 && isPending ? [`${callsThat(open, 'are')} still open.`] : []),
    ...about(
      handlers.filter(({ result }) => result === 'not-called'),
      (targets) => `Not verified, because no call was seen: ${targets}.`,
    ),
    ...about(
      all.filter(({ before, after }) => before.calls === 0 && after.calls > 0),
      (targets) => `No earlier calls to compare with: ${targets}.`,
    ),
  ]
}

/** A service without a retention has no calls to be seen, so it is named even if `all` has none of its handlers. */
const retentionNotes = (
  snapshot: Snapshot,
  { services }: ServiceRelease,
  all: readonly HandlerCalls[],
): readonly string[] => {
  const names = services.flatMap(({ name }) =>
    retains(snapshot, { service: name })
      ? all
          .filter(({ service, isRetained }) => service === name && !isRetained)
          .map(({ handler }) => `${name}/${handler}`)
      : name,
  )
  return names.length === 0
    ? []
    : [`Restate does not retain the ended calls of ${shortList(names)}. Set a journal retention.`]
}
