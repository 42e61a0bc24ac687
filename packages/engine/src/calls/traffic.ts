import { compareText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  countOf,
  elapsed,
  handlerDoubts,
  handlerKey,
  handlerOutages,
  type HandlerVerdict,
  isOpen,
  retainsCalls,
  verdictsIn,
} from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { findBlockedHandlers } from './blocked-handlers.ts'
import {
  countCalls,
  frequentErrors,
  measureCalls,
  seriesSteps,
  weighted,
  withAllFailing,
  withinWindow,
} from './call-figures.ts'
import { registeredHandlers } from './names.ts'
import { reasoningOf } from './reasoning.ts'
import type {
  HandlerTraffic,
  JudgedCalls,
  ServiceTraffic,
  TrafficReport,
  TrafficState,
} from './traffic-report.ts'
import { savedOpenCalls } from './open-calls.ts'

/** How many handlers and services are listed. */
interface Listed {
  readonly handlers?: number
  readonly services?: number
}

/** The calls of the handlers, worst first, from the counts of the judge. Undefined unless services and their calls were read. */
export const trafficOf = (snapshot: Snapshot, listed: Listed = {}): TrafficReport | undefined => {
  const registered = valueOf(snapshot, facts.services)
  const open = valueOf(snapshot, facts.invocations)?.open.filter(({ status }) => status !== 'scheduled')
  const outcomes = valueOf(snapshot, facts.outcomes)
  if (registered === undefined || open === undefined || outcomes === undefined) return undefined
  const { windowSeconds, sample, groups: counted } = outcomes
  const verdicts = byHandler(verdictsIn(snapshot))
  // A verdict leaves out the calls that say nothing about the latest code. Their callers have still seen them.
  const read = counted ?? verdictsIn(snapshot).flatMap((one) => one.groups)
  const failing = sample && valueOf(snapshot, facts.failingCalls)
  const groups = withinWindow(failing ? withAllFailing(read, failing) : read, windowSeconds)
  const [groupsOf, openOf] = [Map.groupBy(groups, handlerKey), Map.groupBy(open, handlerKey)]
  const isEstimate = sample !== undefined || counted === undefined
  const problems = problemsIn(snapshot)
  const byName = new Map(registered.map((service) => [service.name, service]))
  const weightedOf = (one: Pick<CallGroup, 'service' | 'handler'>): readonly CallGroup[] =>
    groupsOf.get(handlerKey(one))?.map(weighted) ?? []
  const ranked = [...byHandler([...registeredHandlers(snapshot), ...groups, ...open])]
    .map(([key, { service, handler }]) => {
      const own = groupsOf.get(key) ?? []
      // Groups lack the calls that an operator has paused, and come from a later query.
      const opened = Math.max(countOf(openOf.get(key) ?? []), isEstimate ? 0 : countOf(own.filter(isOpen)))
      const counts = countCalls(own.map(weighted), opened)
      const calm: HandlerState =
        counts.calls === 0 || hasGoodCalls(own, verdicts.get(key))
          ? { state: counts.calls === 0 ? 'idle' : 'fine', problem: null }
          : { state: 'doubt', problem: `no recent call to ${key} is known to have succeeded` }
      return { service, handler, ...(problems.get(key) ?? calm), ...counts }
    })
    .sort((a, b) => worstFirst(a, b) || compareText(a.handler, b.handler))
  const handlers = ranked.slice(0, listed.handlers).map((counted): HandlerTraffic => {
    const { service, handler } = counted
    const [own, verdict] = [weightedOf(counted), verdicts.get(handlerKey(counted))]
    return {
      ...counted,
      ...measureCalls(own, counted, windowSeconds),
      isEstimate,
      isRetained: retainsCalls(byName.get(service), handler, own),
      errors: frequentErrors(own),
      ...(problems.has(handlerKey(counted)) &&
        counted.open > 0 && {
          openCalls: savedOpenCalls(snapshot, { service, handler, isEstimate }).slice(0, 3),
        }),
      ...(verdict && { reasoning: reasoningOf(verdict) }),
    }
  })
  const addresses = new Map(valueOf(snapshot, facts.deployments)?.map(({ id, address }) => [id, address]))
  const services = [...Map.groupBy(ranked, ({ service }) => service)]
    .map(([service, all]) => {
      const own = all.flatMap(weightedOf)
      const opened = all.reduce((sum, one) => sum + one.open, 0)
      return {
        own,
        service,
        revision: byName.get(service)?.revision ?? null,
        address: addresses.get(byName.get(service)?.deployment ?? '') ?? null,
        state: all[0]?.state ?? 'idle',
        problem: all[0]?.problem ?? null,
        ...countCalls(own, opened),
      }
    })
    .sort(worstFirst)
    .slice(0, listed.services)
    .map(({ own, ...counted }): ServiceTraffic => ({
      ...counted,
      ...measureCalls(own, counted, windowSeconds),
      isEstimate,
    }))
  const stepSeconds = windowSeconds / seriesSteps
  return { windowSeconds, stepSeconds, handlerCount: ranked.length, handlers, services }
}

type HandlerState = Pick<JudgedCalls, 'state' | 'problem'>

const states: readonly TrafficState[] = ['outage', 'doubt', 'fine', 'idle']

type Ranked = Pick<JudgedCalls, 'service' | 'state' | 'calls' | 'failed' | 'open'>

const worstFirst = (a: Ranked, b: Ranked): number =>
  states.indexOf(a.state) - states.indexOf(b.state) ||
  b.failed - a.failed ||
  (a.state === 'fine' ? 0 : b.open - a.open) ||
  b.calls - a.calls ||
  compareText(a.service, b.service)

const byHandler = <T extends Pick<CallGroup, 'service' | 'handler'>>(
  all: readonly T[],
): ReadonlyMap<string, T> => new Map(all.map((one) => [handlerKey(one), one]))

const hasGoodCalls = (groups: readonly CallGroup[], verdict: HandlerVerdict | undefined): boolean =>
  groups.some((group) => group.state === 'succeeded' || verdict?.results.get(group) === 'ok')

const problemsIn = (snapshot: Snapshot): ReadonlyMap<string, HandlerState> =>
  new Map([
    ...[...findBlockedHandlers(snapshot)].map(([key, problem]): [string, HandlerState] => [
      key,
      { state: 'doubt', problem },
    ]),
    ...handlerDoubts(snapshot).map((doubt): [string, HandlerState] => {
      const key = handlerKey(doubt)
      const problem = {
        'new-error': `calls to ${key} have a new error`,
        'returned-error': `calls to ${key} have an error of an earlier incident`,
        'few-errors': `a few more calls to ${key} fail than usual`,
        hanging: `some calls to ${key} hang`,
        'left-hanging': `calls to ${key} from an earlier release still hang`,
        'loop-stopped': `a loop of ${key} has stopped`,
        'new-delay': `some calls to ${key} are late`,
        'more-waits': `more calls to ${key} wait than before its release`,
        'few-succeed': `few or no calls to ${key} succeed`,
        'few-end': `few or no calls to ${key} end`,
        'no-answer': `no call to ${key} has been answered`,
      }[doubt.because]
      return [key, { state: 'doubt', problem }]
    }),
    ...handlerOutages(snapshot).map(({ hasLasted, problem, seconds, ...outage }): [string, HandlerState] => [
      handlerKey(outage),
      hasLasted
        ? { state: 'outage', problem }
        : { state: 'doubt', problem: `${problem}, but only for ${elapsed(seconds * 1_000)} so far` },
    ]),
  ])
