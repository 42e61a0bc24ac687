import { roundedSeconds } from '../calls/rounded-seconds.ts'
import { derived } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import type { FailingCalls, HandlerOutcomes, OpenCalls, Service } from '../model/index.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import { handlerHistory, type HandlerHistory } from './history.ts'
import { unseenWaitSeconds } from './unseen-waits.ts'

/** What the facts show about one handler. New calls go to the latest deployment, so only its calls show whether the handler works now. */
export interface HandlerRecord {
  readonly service: string
  readonly handler: string
  /** Undefined if the service is not registered. */
  readonly registered: Service | undefined
  /** The age of the latest deployment; infinite if it is unknown. */
  readonly deployedSeconds: number
  /** The outcomes on the latest deployment, and those of calls without a pin. */
  readonly current: readonly HandlerOutcomes[]
  /** The calls that fail there with an error. */
  readonly failing: readonly FailingCalls[]
  /** Whether calls have failed on an earlier deployment, and wait for their first attempt on the latest. */
  readonly awaitsAttempt: boolean
  /** The open calls on all deployments. */
  readonly open: readonly OpenCalls[]
  /** For how long there has been no sign that it works; infinite if there never was one. */
  readonly quietSeconds: number
  /** Whether it has succeeded on an earlier deployment, but never on the latest. */
  readonly isUnproven: boolean
  /** Whether a success would be seen. Calls without a retention leave no trace. */
  readonly showsSuccesses: boolean
  /** For how long a running call may only be waiting, without a sign of it. */
  readonly unseenWaitSeconds: number
  readonly history: HandlerHistory
}

/** The handlers with calls that fail, have failed last, or have not moved. */
export const troubledHandlers = (snapshot: Snapshot): readonly HandlerRecord[] => {
  const services = valueOf(snapshot, facts.services)
  const invocations = valueOf(snapshot, facts.invocations)
  if (services === undefined || invocations === undefined) return []
  const outcomes = valueOf(snapshot, facts.outcomes)
  const failing = (valueOf(snapshot, facts.failingCalls) ?? []).filter(({ reason }) => reason !== null)
  const handlers = outcomes?.handlers ?? []
  const troubled = handlers.filter(({ failedInARow, unmoved }) => failedInARow !== null || unmoved.length > 0)
  if (failing.length + troubled.length === 0) return []
  const [outcomesBy, failingBy, openBy] = [
    byHandler(handlers),
    byHandler(failing),
    byHandler(invocations.open),
  ]
  const deployments = new Map(valueOf(snapshot, facts.deployments)?.map((one) => [one.id, one]))
  const version = valueOf(snapshot, facts.adminApi)?.version
  const nowMs = Date.parse(outcomes?.now ?? snapshot.endedAt)
  const places = new Map([...failing, ...troubled].map((calls) => [keyOf(calls), calls]))
  return [...places].map(([key, { service, handler }]) => {
    const registered = byName(services).get(service)
    const retention =
      registered?.handlers.find(({ name }) => name === handler)?.journalRetention ??
      registered?.journalRetention
    const latest = deployments.get(registered?.deployment ?? '')
    const deployedSeconds =
      latest === undefined ? Infinity : roundedSeconds(nowMs - Date.parse(latest.createdAt))
    const isCurrent = ({ deployment }: { readonly deployment: string | null }) =>
      deployment === null || deployment === registered?.deployment
    const all = outcomesBy.get(key) ?? []
    const current = all.filter(isCurrent)
    const [own, any] = [lastSuccessIn(current), lastSuccessIn(all)]
    const failures = (failingBy.get(key) ?? []).filter(isCurrent)
    const open = openBy.get(key) ?? []
    const history = handlerHistory(all)
    // Snapshots of older versions only have the last success of each service.
    const ofService = invocations.succeeded.find((one) => one.service === service)?.lastSeconds ?? Infinity
    const sinceSuccess = all.length === 0 ? ofService : own < Infinity ? own : Math.max(any, deployedSeconds)
    // Calls that usually take long show that they work when they reach a sleep or a wait.
    const waits = history.isUsuallyQuick
      ? []
      : open.filter((calls) => calls.status === 'suspended' && isCurrent(calls))
    return {
      service,
      handler,
      registered,
      deployedSeconds,
      current,
      failing: failures.filter(({ failedOn }) => failedOn === undefined),
      awaitsAttempt: failures.some(({ failedOn, status }) => failedOn !== undefined && status === 'retrying'),
      open,
      quietSeconds: Math.min(sinceSuccess, ...waits.map(({ minIdleSeconds }) => minIdleSeconds)),
      isUnproven: own === Infinity && any < Infinity,
      showsSuccesses: retention?.startsWith('0') === false,
      unseenWaitSeconds: unseenWaitSeconds(version, latest, registered, handler),
      history,
    }
  })
}

type Place = Pick<HandlerRecord, 'service' | 'handler'>

const keyOf = ({ service, handler }: Place): string => `${service}/${handler}`

const byHandler = <T extends Place>(all: readonly T[]): ReadonlyMap<string, readonly T[]> =>
  Map.groupBy(all, keyOf)

const byName = derived(
  (services: readonly Service[]): ReadonlyMap<string, Service> =>
    new Map(services.map((one) => [one.name, one])),
)

const lastSuccessIn = (outcomes: readonly HandlerOutcomes[]): number =>
  outcomes.reduce((last, { lastSuccessSeconds: seconds }) => Math.min(last, seconds ?? Infinity), Infinity)
