import {
  type ErrorRecord,
  type FactDefinition,
  facts,
  preflight,
  PreflightError,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import type { CallQuery } from '@restate-preflight/core/helpers'
import {
  actionsFor,
  type CallPlace,
  type CallReader,
  errorCodes,
  factOf,
  handlerKey,
  toAction,
  toErrorRecord,
} from '@restate-preflight/core/host'
import type { AdminApi } from '@restate-preflight/core/model'
import { abortCause } from '../abort-cause.ts'
import { reportSchemaVersion } from '../report/report.ts'
import { noteSampling } from '../report/scope/services.ts'
import { exitCodes, signalExitCode } from '../report/verdict.ts'
import { fullRequest } from '../run/decide/requests.ts'
import { everyRunReads, type SnapshotSource } from '../source.ts'
import { summarizeCalls } from './call-summary.ts'
import type { CallsReport } from './calls-report.ts'
import { isAt, registeredHandlers, unknownName, unusedLimitNotes } from '../calls/names.ts'
import { readOpenCalls, savedOpenCalls } from '../calls/open-calls.ts'
import type { HandlerTraffic } from '../calls/traffic-report.ts'
import { trafficOf } from '../calls/traffic.ts'
import { shortList } from '../short-list.ts'
import { deploymentsMatching, findDeployment } from '../calls/find-deployment.ts'

/** Where `calls` reads from. */
export interface CallsInput {
  readonly tool: CallsReport['tool']
  readonly source: SnapshotSource
  readonly openReader: (snapshot: Snapshot, api: AdminApi) => Promise<CallReader>
  readonly signal: AbortSignal
}

/**
 * The calls of these services or handlers, from one read.
 * @throws PreflightError RP1056 for an unknown name.
 */
export const showCalls = async (places: readonly CallPlace[], input: CallsInput): Promise<CallsReport> => {
  const needs = [...registry, facts.invocations, facts.outcomes, facts.failingCalls]
  // These are only queried if the counts suggest them, and earlier snapshots can lack them.
  const blocked = [facts.deadlockedCalls, facts.callsWithoutSlot]
  const { source, signal } = input
  const snapshot = await source.collect({
    ...fullRequest([...everyRunReads, ...needs, ...blocked]),
    services: listServices(places),
    signal,
  })
  const [error, api, all] = [errorIn(snapshot, needs), valueOf(snapshot, facts.adminApi), trafficOf(snapshot)]
  if (error !== null || api === undefined || all === undefined) return emptyReport(snapshot, error, input)
  const unknown = places.find((place) => hasName(place) && !all.handlers.some((one) => isAt(one, place)))
  if (unknown !== undefined) throw unknownName(unknown, all.handlers)
  const handlers = all.handlers.filter((one) => places.some((place) => isAt(one, place)))
  const services = all.services.filter(({ service }) => handlers.some((one) => one.service === service))
  const [only] = handlers.length === 1 && places[0]?.handler !== undefined ? handlers : []
  const report: CallsReport = {
    ...emptyReport(snapshot, null, input),
    traffic: { ...all, handlerCount: handlers.length, handlers, services },
    openCalls: only === undefined ? null : savedOpenCalls(snapshot, only),
    notes: [...noteSampling(snapshot), ...retentionNotes(handlers), ...unusedLimitNotes(snapshot)],
    nextSteps: source.live ? stepsFor(handlers[0], only !== undefined) : [],
  }
  if (only === undefined || only.open === 0 || !source.live) return report
  try {
    using reader = await input.openReader(snapshot, api)
    return { ...report, openCalls: await readOpenCalls(reader, only) }
  } catch (cause) {
    if (!PreflightError.is(cause)) throw cause
    const { traffic, openCalls } = report
    return { ...emptyReport(snapshot, toErrorRecord(cause), input), traffic, openCalls }
  }
}

/**
 * The IDs of all selected calls, the oldest first, or those of their `children`, and on request their summary. Otherwise, a report of why they could not be read.
 * @throws PreflightError RP1052 or RP1056 for a name that is not registered, unless open calls still have it.
 */
export const listCallIds = async (
  selection: CallQuery,
  input: CallsInput,
  {
    withSummary = false,
    children = false,
  }: { readonly withSummary?: boolean; readonly children?: boolean } = {},
): Promise<{ readonly ids: readonly string[]; readonly summary?: readonly string[] } | CallsReport> => {
  const { source, signal } = input
  const snapshot = await source.collect({
    ...fullRequest([...everyRunReads, ...registry]),
    calls: 'none',
    signal,
  })
  const [error, api] = [errorIn(snapshot, registry), valueOf(snapshot, facts.adminApi)]
  if (error !== null || api === undefined) return emptyReport(snapshot, error, input)
  try {
    using reader = await input.openReader(snapshot, api)
    const places: CallPlace[] = []
    for (const place of selection.places) places.push(await resolved(place, snapshot, reader))
    const query = { ...selection, places }
    const lists = await Promise.all(
      (query.movable === true ? movableOf(query, snapshot) : [query]).map(reader.list),
    )
    const selected = lists
      .flat()
      .sort((a, b) => b.ageSeconds - a.ageSeconds)
      .map(({ id }) => id)
    const ids = children ? await reader.children(selected) : selected
    if (!withSummary) return { ids }
    return {
      ids,
      summary: summarizeCalls(await reader.describe(ids), valueOf(snapshot, facts.services) ?? []),
    }
  } catch (cause) {
    if (
      !PreflightError.is(cause) ||
      cause.code === errorCodes.noSuchDeployment ||
      cause.code === errorCodes.noSuchServiceOrHandler
    )
      throw cause
    return emptyReport(snapshot, toErrorRecord(cause), input)
  }
}

type Needs = readonly FactDefinition<unknown, 'cluster'>[]

const registry: Needs = [facts.adminApi, facts.deployments, facts.services]

const hasName = ({ service, handler }: CallPlace): boolean => (service ?? handler) !== undefined

/** Undefined unless each place names its service. */
const listServices = (places: readonly CallPlace[]): readonly string[] | undefined => {
  const named = places.flatMap(({ service }) => service ?? [])
  return named.length > 0 && named.length === places.length ? [...new Set(named)] : undefined
}

/** The parts of a query that the latest deployments can take: one for each of their service protocols. */
const movableOf = (query: CallQuery, snapshot: Snapshot): readonly CallQuery[] => {
  const protocols = new Map(
    valueOf(snapshot, facts.deployments)?.map(({ id, maxProtocol }) => [id, maxProtocol]),
  )
  const latest = new Map(
    valueOf(snapshot, facts.services)?.map(({ name, deployment }) => [name, protocols.get(deployment)]),
  )
  const kept = registeredHandlers(snapshot).flatMap((one) =>
    query.places.filter((place) => isAt(one, place)).map((place) => ({ ...place, ...one })),
  )
  return [...Map.groupBy(kept, ({ service }) => latest.get(service) ?? 0)].map(([protocol, places]) => ({
    ...query,
    places,
    maxProtocol: Math.min(protocol, query.maxProtocol ?? Infinity),
  }))
}

/** The place with the full ID of its deployment. */
const resolved = async (place: CallPlace, snapshot: Snapshot, reader: CallReader): Promise<CallPlace> => {
  const { deployment, ...named } = place
  const hasCalls = async (at: CallPlace): Promise<boolean> => (await reader.list({ places: [at] })).length > 0
  const known = registeredHandlers(snapshot)
  if (hasName(named) && !known.some((one) => isAt(one, named)) && !(await hasCalls(named)))
    throw unknownName(named, known)
  if (deployment == null) return place
  const all = valueOf(snapshot, facts.deployments) ?? []
  const isRemoved = deploymentsMatching(all, deployment).length === 0 && (await hasCalls({ deployment }))
  return isRemoved ? place : { ...named, deployment: findDeployment(all, deployment).id }
}

const errorIn = (snapshot: Snapshot, needs: Needs): ErrorRecord | null =>
  needs.map((fact) => factOf(snapshot, fact)).find((read) => read.status === 'unavailable')?.error ?? null

const emptyReport = (
  snapshot: Snapshot,
  error: ErrorRecord | null,
  { tool, signal }: CallsInput,
): CallsReport => {
  const api = valueOf(snapshot, facts.adminApi)
  return {
    schemaVersion: reportSchemaVersion,
    tool,
    run: { adminUrl: api?.address ?? snapshot.adminUrl ?? null, startedAt: snapshot.takenAt },
    cluster: {
      name: valueOf(snapshot, facts.nodesConfiguration)?.clusterName ?? null,
      versions: api === undefined ? [] : [api.version],
    },
    exitCode:
      signalExitCode(abortCause(signal)) ?? (error === null ? exitCodes.passed : exitCodes.inconclusive),
    traffic: null,
    openCalls: null,
    notes: [],
    nextSteps: error === null ? [] : actionsFor(error).map(toAction),
    error,
  }
}

const retentionNotes = (handlers: readonly HandlerTraffic[]): readonly string[] => {
  const names = handlers.filter(({ isRetained }) => !isRetained).map(handlerKey)
  return names.length === 0
    ? []
    : [
        `Restate does not retain the ended calls of ${shortList(names)}. To count them, set a journal retention.`,
      ]
}

const stepsFor = (worst: HandlerTraffic | undefined, isAlone: boolean): CallsReport['nextSteps'] =>
  worst?.state !== 'outage'
    ? []
    : [
        toAction(
          isAlone
            ? { text: 'To see what to do:', command: preflight('check') }
            : {
                text: 'To see the errors and the open calls of a handler:',
                command: preflight('calls', handlerKey(worst)),
              },
        ),
      ]
