import { type ActionDraft, type ActionText, counted, type Fact, preflight } from '@restate-preflight/core'
import {
  type CallQuery,
  type CallSelection,
  changeCalls,
  invokedStatuses,
  isBefore,
  isReplayed,
  noteOnChangedSteps,
  noteOnProtocol,
  releasesOfMinor,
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
export interface Chosen {
  readonly selection: CallSelection
  /** `the call`, `the 24 calls`. */
  readonly named: string
  readonly them: 'it' | 'them'
}

/** Chosen calls with their conditions, also if the selection is an ID. */
type Queried = Chosen & { readonly query: CallQuery }

/** The calls of these groups, which `query` must describe. */
export const chosen = (groups: readonly Calls[], query: CallQuery): Queried => {
  const [count, selection] = [countOf(groups), selectionOf(groups, query)]
  return count === 1
    ? { selection, query, named: 'the call', them: 'it' }
    : { selection, query, named: `the ${counted(count, 'call')}`, them: 'them' }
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
  const version = versionOf(api)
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
export const versionOf = (api: Fact<AdminApi>): string | undefined =>
  api.status === 'collected' ? api.value.version : undefined

/** For calls whose journals do not fit their code (RT0016); nothing for other errors. */
export const stepsForMismatch = (
  groups: readonly FailingCalls[],
  { deployments }: Pick<FailureFacts, 'deployments'>,
): readonly ActionText[] =>
  [...new Set(groups.flatMap(({ code, deployment }) => (code === 'RT0016' ? (deployment ?? []) : [])))].map(
    (deployment) => {
      const need =
        'The code no longer fits the journals. The calls need the code that they began on, or a fix that keeps its steps.'
      return isReplayed(deployments.find(({ id }) => id === deployment)?.sdk ?? null)
        ? {
            text: `${need} Start a copy of it at <URL>, and see which calls fit:`,
            command: preflight('replay', '<URL>', '--deployment', deployment),
          }
        : `${need} Register it at a new address.`
    },
  )

/** For a journal mismatch on a server that is known to cause one by itself; nothing otherwise. */
export const stepsForServerBug = (
  groups: readonly FailingCalls[],
  api: Fact<AdminApi>,
): readonly ActionText[] => {
  if (api.status === 'unavailable' || !groups.some(({ code }) => code === 'RT0016')) return []
  const running = api.value.version
  return releasesOfMinor(running).flatMap(({ version, fixesMismatchOf: calls }) =>
    calls !== undefined && isBefore(running, version)
      ? `If the code has not changed, the server may be the cause: Restate ${running} breaks the journals of ${calls}. Upgrade to ${version}, which fixes this for new calls.`
      : [],
  )
}

/** The last resort. `condition` is the beginning of its sentence. */
export const stepToKill = (condition: string, { selection, named, them }: Chosen): ActionDraft => ({
  text: `${condition}, kill ${named}. This does not undo what ${them === 'it' ? 'it has' : 'they have'} done:`,
  command: changeCalls('kill', selection),
  optional: true,
})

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
