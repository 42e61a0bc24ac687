import {
  type ActionText,
  agree,
  compareText,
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
import { hasAbility } from '@restate-preflight/core/helpers'
import {
  actionsFor,
  countOf,
  handlerKey,
  handlerVerdicts,
  retainsCalls,
  secondOf,
  toAction,
} from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import { operatorResourceOf } from '../can-i/deployments/operator.ts'
import { callsThat, shortList } from '../can-i/deployments/calls-text.ts'
import { sampleText } from '../report/scope/services.ts'
import { inheritanceIn } from './inheritance.ts'
import { codeOf, hasFixedAddress, type ServiceRelease } from './release.ts'
import { rollbackSteps } from './rollback.ts'
import { ownCallsOf, registeredSecondsOf, rolloutNotes, staleAgeOf } from './rollout.ts'
import { verifiedHandler } from './verified-handler.ts'
import type { VerifiedHandler, VerifyReport } from './verify-report.ts'

/** What one read shows about a release. */
export interface ReleaseResult extends Pick<
  VerifyReport,
  'result' | 'rule' | 'because' | 'calls' | 'handlers' | 'notes' | 'nextSteps' | 'error'
> {
  /** What a further read could bring, as a clause after "because"; null if the result is final. */
  readonly waitsFor: string | null
}

/** The facts that a judgement needs. */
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
const callsOfEach = 20

/** The result if the run ended now. Only calls of the last `aloneSeconds` can pass the release. */
export const judgeRelease = (
  snapshot: Snapshot,
  release: ServiceRelease,
  minCalls: number,
  aloneSeconds = Infinity,
): ReleaseResult => {
  const { id } = release.deployment
  const registered = valueOf(snapshot, facts.deployments)
  if (registered?.some((one) => one.id === id) === false)
    return { ...nothingSeen, rule: 'replaced', because: `${id} was removed during the run` }
  const [error] = verifyFacts.flatMap((fact) => {
    const read = factOf(snapshot, fact)
    return read.status === 'unavailable' ? read.error : []
  })
  if (error !== undefined)
    return { ...unreadResult('the calls', error), waitsFor: 'the calls could not be read' }

  const all = handlerVerdicts(snapshot, codeOf(release)).toSorted((a, b) =>
    compareText(handlerKey(a), handlerKey(b)),
  )
  const services = new Map(release.services.map((one) => [one.name, one]))
  const handlers = all.map((own) => verifiedHandler(own, services.get(own.service) ?? {}, snapshot))
  const having = (result: VerifiedHandler['result']) => handlers.filter((one) => one.result === result)
  const calls = all.reduce((sum, own) => sum + ownCallsOf(own, aloneSeconds), 0)
  const inheritance = inheritanceIn(all)
  const seen = {
    ...nothingSeen,
    calls: handlers.reduce((sum, { after }) => sum + after.calls - (after.open ?? 0), 0),
    handlers,
    notes: [...inheritance.notes, ...unseenNotes(snapshot, release, handlers)],
  }
  const [worse, failing, undecided] = [having('worse'), having('failing'), having('undecided')]
  const broken = [...worse, ...failing]
  if (broken.length > 0)
    return {
      ...seen,
      result: 'failed',
      rule: worse.length > 0 ? 'does-worse' : 'does-not-work',
      because: worse.length > 0 ? doesWorse(worse, release) : doesNotWork(failing),
      nextSteps: rollbackSteps(
        release,
        all.filter((_, index) => broken.some((one) => one === handlers[index])),
        worse.length > 0,
        {
          isFixed: hasFixedAddress(release, all),
          seenAt: valueOf(snapshot, facts.outcomes)?.now ?? snapshot.endedAt,
          showsWaits: hasAbility(valueOf(snapshot, facts.adminApi)?.version ?? null, 'reported-waits'),
        },
      ).map(toAction),
    }

  const isSuperseded = release.services.every(({ later }) => later !== undefined)
  const isOver =
    isSuperseded && valueOf(snapshot, facts.invocations)?.open.every(({ deployment }) => deployment !== id)
  const notes = [
    ...(isSuperseded ? ['A newer deployment gets the new calls.'] : []),
    ...seen.notes,
    ...notesOn(handlers),
  ]
  const same = [
    'verify',
    id,
    ...(release.since === undefined ? [] : ['--since', release.since]),
    ...(aloneSeconds === Infinity ? [] : ['--overlap', '1s']),
  ]
  const again: readonly ActionText[] = isSuperseded
    ? []
    : [
        {
          text: 'Call the service, or watch it for longer:',
          command: preflight(...same, '--for', '10m', '--min-calls', String(minCalls)),
        },
      ]
  const inconclusive = (rule: string, because: string, ...steps: readonly ActionText[]): ReleaseResult => ({
    ...seen,
    rule,
    because,
    notes,
    nextSteps: [...inheritance.steps, ...again, ...steps].map(toAction),
    waitsFor: isOver === true ? null : because,
  })
  const doubted = (because: string) => all.filter(({ doubt }) => doubt?.because === because)
  const [erring, unproven] = [doubted('new-error'), doubted('few-succeed')]
  if (erring.length > 0)
    return inconclusive(
      'undecided',
      `${targetsOf(erring)} ${agree(erring.length, 'has a new error', 'have new errors')}`,
    )
  if (unproven.length > 0)
    return inconclusive('undecided', `too few calls to ${targetsOf(unproven)} have succeeded`)
  if (undecided.some(({ error }) => error !== null) || (undecided.length > 0 && calls >= minCalls))
    return inconclusive(
      'undecided',
      `${targetsOf(undecided)} may do worse, but there are too few calls to be sure`,
    )
  if (aloneSeconds === Infinity && calls < minCalls && seen.calls > calls)
    return inconclusive('too-few-calls', `some of the first ${counted(minCalls, 'call')} have not ended`)
  if (aloneSeconds <= 0) return inconclusive('too-few-calls', 'old code may still answer')
  const ended = aloneSeconds === Infinity ? 'ended' : 'ended after the overlap'
  if (calls === 0) return inconclusive('too-few-calls', `no call has ${ended}`)
  if (calls < minCalls)
    return inconclusive(
      'too-few-calls',
      `only ${calls} of ${counted(minCalls, 'call')} ${agree(calls, 'has', 'have')} ${ended}`,
      {
        text: 'If the service gets few calls, ask for fewer:',
        command: preflight(...same, '--min-calls', String(calls)),
      },
    )

  const registeredSeconds = registeredSecondsOf(snapshot, release)
  const rare = all.filter((own) => {
    const { groups, releaseSeconds, limits } = own
    const lastMinute = groups.filter(
      ({ changed: [, age] }) => age > releaseSeconds && age <= releaseSeconds + 60,
    )
    const expected = Math.floor((countOf(lastMinute) * graceSeconds) / 60)
    return (
      Math.min(releaseSeconds, registeredSeconds, aloneSeconds) < graceSeconds &&
      expected >= limits.calls &&
      ownCallsOf(own, aloneSeconds) < Math.min(expected, callsOfEach, minCalls)
    )
  })
  const hasBefore = handlers.some(({ before, after }) => (before?.calls ?? 0) > 0 && after.calls > 0)
  const { subject, earlier } = namesOf(release)
  const staleAge = staleAgeOf(snapshot, release)
  const named = staleAge === null ? subject : `${subject.replace(/,$/, '')}, registered ${staleAge} ago,`
  const removable = release.previous.filter((old) =>
    registered?.some((one) => one.id === old && operatorResourceOf(one) === undefined),
  )
  return {
    ...seen,
    result: 'passed',
    rule: hasBefore ? 'no-worse' : 'works',
    because: hasBefore ? `${named} does no worse than ${earlier}` : `${named} works`,
    notes: [...notes, ...(staleAge === null ? rolloutNotes(snapshot, release, all, aloneSeconds) : [])],
    nextSteps: [
      ...inheritance.steps,
      ...(staleAge === null
        ? []
        : [
            'To verify a newer rollout, add --since with the time at which it began, and --wait if it is not registered yet.',
          ]),
      ...removable.map((old) => ({
        text: 'Before you remove the old deployment, wait for its calls:',
        command: preflight('can-i', 'remove', 'deployment', old, '--wait', '1h'),
      })),
    ].map(toAction),
    waitsFor:
      rare.length > 0 && isOver !== true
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

/** The result if the awaited registration has not come. */
export const unregisteredResult = (word: string | null, since: Instant | undefined): ReleaseResult => ({
  ...nothingSeen,
  rule: 'not-registered',
  because: `${word === null ? 'nothing was' : `${word} was not`} registered since ${since === undefined ? 'the run began' : secondOf(since)}`,
  nextSteps: [
    'Check the rollout. If it keeps its address and does not register by force, use --since without --wait.',
    ...(since === undefined
      ? ['To include earlier registrations, add --since with the time at which the rollout began.']
      : []),
  ].map(toAction),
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

const targetsOf = (places: readonly Place[]): string => shortList(places.map(handlerKey))

const doesWorse = (worse: readonly VerifiedHandler[], { since }: ServiceRelease): string => {
  const services = [...new Set(worse.map(({ service }) => service))]
  if (since !== undefined)
    return `${shortList(services)} ${agree(services.length, 'does', 'do')} worse than before ${secondOf(since)}`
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
  const verb = failing.some(({ after }) => after.errors !== 0) ? 'fail' : 'are late'
  return `${isAll ? 'all' : 'many'} calls to ${targetsOf(failing)} ${verb}${hasFailedBefore ? ', and the previous revision failed too' : ''}`
}

const namesOf = ({ deployment, since, services: [only, ...others] }: ServiceRelease) => {
  const isOne = only !== undefined && others.length === 0
  const subject = isOne ? only.name : `the deployment of ${shortList(deployment.services)}`
  if (since !== undefined) return { subject, earlier: `before ${secondOf(since)}` }
  return isOne
    ? { subject: `${subject}, revision ${only.revision},`, earlier: `revision ${only.earlierRevision}` }
    : { subject, earlier: 'the one before' }
}

const notesOn = (handlers: readonly VerifiedHandler[]): readonly string[] => {
  const open = handlers.reduce(
    (sum, { result, after }) => sum + (result === 'undecided' ? (after.open ?? 0) : 0),
    0,
  )
  const first = handlers.filter(({ before, after }) => (before?.calls ?? 0) === 0 && after.calls > 0)
  return [
    ...(open === 0 ? [] : [`${callsThat(open, 'are')} still open.`]),
    ...(first.length === 0 ? [] : [`No earlier calls to compare with: ${targetsOf(first)}.`]),
  ]
}

/** Names each handler whose calls were not seen, and the reason. */
const unseenNotes = (
  snapshot: Snapshot,
  { deployment }: ServiceRelease,
  handlers: readonly VerifiedHandler[],
): readonly string[] => {
  const seen = new Set(handlers.filter(({ result }) => result !== 'not-called').map(handlerKey))
  const unseen = (isRetained: boolean): readonly string[] =>
    (valueOf(snapshot, facts.services) ?? [])
      .filter(({ name }) => deployment.services.includes(name))
      .flatMap((service) =>
        service.handlers
          .filter(({ name }) => retainsCalls(service, name) === isRetained)
          .map(({ name }) => `${service.name}/${name}`),
      )
      .filter((key) => !seen.has(key))
  const [idle, unretained] = [unseen(true), unseen(false)]
  const sample = sampleText(snapshot)
  return [
    ...sample,
    ...(idle.length === 0
      ? []
      : [`${sample.length === 0 ? 'Not called' : 'Not in the sample'}: ${idle.join(', ')}.`]),
    ...(unretained.length === 0
      ? []
      : [`Restate does not retain the ended calls of ${shortList(unretained)}. Set a journal retention.`]),
  ]
}
