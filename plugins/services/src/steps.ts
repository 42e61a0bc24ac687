import { type ActionDraft, type ActionText, counted, type Fact } from '@restate-preflight/core'
import {
  type CallQuery,
  type CallSelection,
  invokedStatuses,
  noteOnChangedSteps,
  noteOnProtocol,
  selectionOf,
  stepsToMoveSafely,
} from '@restate-preflight/core/helpers'
import type {
  AdminApi,
  Calls,
  FailingCalls,
  InvocationCounts,
  InvocationStatus,
  OpenCalls,
  Service,
} from '@restate-preflight/core/model'
import { countOf, serviceNamed } from './calls.ts'
import type { FailureFacts } from './failures.ts'

/** Calls that a step changes, with the words for them. */
interface Chosen {
  readonly selection: CallSelection
  /** `the call`, `the 24 calls`. */
  readonly named: string
  readonly them: 'it' | 'them'
}

/** Chosen calls with their conditions, also if the selection is an ID. */
export interface Queried extends Chosen {
  readonly query: CallQuery
  /** Missing if their number is not known. */
  readonly count?: number | undefined
}

/** The calls of these groups, which `query` must describe. */
export const chosen = (groups: readonly Calls[], query: CallQuery): Queried => {
  const [count, selection] = [countOf(groups), selectionOf(groups, query)]
  return count === 1
    ? { selection, query, count, named: 'the call', them: 'it' }
    : { selection, query, count, named: `the ${counted(count, 'call')}`, them: 'them' }
}

interface FailingFacts {
  readonly failing: readonly FailingCalls[]
  readonly invocations: InvocationCounts
}

/** The calls of some entries of `facts.failingCalls`. */
export const chosenFailing = (groups: readonly FailingCalls[], facts: FailingFacts): Queried =>
  chosen(groups, failingQuery(groups, facts))

/** The query for these entries. Other entries can have the same handler and deployment, but another error code. */
export const failingQuery = (groups: readonly FailingCalls[], facts: FailingFacts): CallQuery => {
  const keyOf = ({ service, handler, deployment }: Calls) => `${service}/${handler} ${deployment}`
  const [own, places, kinds] = [
    new Set(groups),
    new Set(groups.map(keyOf)),
    new Set(groups.map(({ status }) => status)),
  ]
  const isShared = facts.failing.some(
    (one) => !own.has(one) && places.has(keyOf(one)) && kinds.has(one.status),
  )
  return {
    places: groups,
    failing: true,
    withError: groups.every(({ reason }) => reason !== null),
    statuses: [...kinds].flatMap((kind): readonly InvocationStatus[] =>
      kind === 'paused' ? [kind] : invokedStatuses,
    ),
    asOf: facts.invocations.now,
    ...(isShared && { codes: groups.map(({ code }) => code) }),
  }
}

/** The steps for calls that are pinned to a deployment that is no longer the latest. */
export const stepsToLatest = (
  groups: readonly (FailingCalls | OpenCalls)[],
  { query, selection = query, named }: Pick<Queried, 'query' | 'named'> & Partial<Chosen>,
  { deployments, services }: FailureFacts,
  api: Fact<AdminApi>,
): readonly ActionText[] => {
  const version = readServerVersion(api)
  const byId = (id: string | null | undefined) => deployments.find((one) => one.id === id)
  const [note] = groups.flatMap(({ service, deployment }) =>
    noteOnProtocol(byId(deployment), byId(serviceNamed(services, service)?.deployment), version),
  )
  const movable = { ...query, movable: true }
  return note === undefined
    ? stepsToMoveSafely(named, query, selection, haveSteps(groups, services))
    : [note, ...stepsToMoveSafely(named, movable, movable, haveSteps(groups, services))]
}

/** Whether these pinned calls are known to have taken steps. A wait is a step, and without state, only a step can pin a call. */
export const haveSteps = (
  groups: readonly (FailingCalls | OpenCalls)[],
  services: readonly Service[],
): boolean =>
  groups.every(
    (calls) =>
      'haveSteps' in calls ||
      calls.status === 'suspended' ||
      serviceNamed(services, calls.service)?.kind === 'service',
  )

/** The version of the server, if it was read. */
export const readServerVersion = (api: Fact<AdminApi>): string | undefined =>
  api.status === 'collected' ? api.value.version : undefined

/** The same steps as alternatives, which `-v` shows. */
export const asOptional = (steps: readonly ActionText[]): readonly ActionDraft[] =>
  steps.map((step) => ({ ...(typeof step === 'string' ? { text: step } : step), optional: true }))

/** What to know about a fix while calls are pinned to the latest deployment; nothing if none is. */
export const noteOnPins = (groups: readonly Calls[]): readonly ActionText[] =>
  groups.some(({ deployment }) => deployment !== null)
    ? [
        `${noteOnChangedSteps} If the fix gets a new address, these calls stay pinned. Run this check again then, for the commands that move them.`,
      ]
    : []
