import { compareText, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { countOf } from '@restate-preflight/core/host'
import type {
  Deployment,
  HandlerOutcomes,
  Instant,
  InvocationStatus,
  Service,
} from '@restate-preflight/core/model'
import { unusedLimitNotes } from '../../calls/names.ts'
import type { TrafficReport } from '../../calls/traffic-report.ts'
import { trafficOf } from '../../calls/traffic.ts'

/** The registered services and their open calls. */
export interface ServicesReport {
  readonly count: number
  /** The calls of all services together, also of those that were removed. */
  readonly calls: CallCounts
  /** The calls that have ended in the last `windowSeconds`. Missing if they were not read. */
  readonly ended?: EndedReport
  /** At most 100 services. Those with the most waiting calls come first. */
  readonly listed: readonly ServiceReport[]
  /** The 10 latest deployments, the newest first. Missing if deployments were not read, and in reports of earlier versions. */
  readonly registrations?: readonly RegistrationReport[] | undefined
  /** The calls of each handler. Missing if they were not read, and in reports of earlier versions. */
  readonly traffic?: TrafficReport | undefined
  /** A sentence for each entry of the setting `outages` that names no registered handler. Missing if there is none. */
  readonly notes?: readonly string[] | undefined
}

/** The registration of a deployment. If it is registered again with `force`, it keeps its ID and gets a new time. */
export interface RegistrationReport {
  readonly deployment: string
  /** By the clock of the server. */
  readonly registeredAt: Instant
  /** The number of its services. */
  readonly count: number
  /** Its first 100 services. The revision is null if it is not known. */
  readonly services: readonly { readonly name: string; readonly revision: number | null }[]
}

/** Calls that have ended recently. */
export interface EndedReport {
  readonly windowSeconds: number
  readonly succeeded: number
  /** With a terminal error, or killed by their retry policy. */
  readonly failed: number
  /** Set if both numbers are estimated from a sample. */
  readonly isEstimate?: true
}

/** A service with its latest deployment and its open calls. */
export interface ServiceReport {
  readonly name: string
  readonly kind: Service['kind']
  readonly deployment: string
  readonly calls: CallCounts
}

/** Calls that have not completed. */
export interface CallCounts {
  readonly running: number
  /** Calls that are suspended, or scheduled for later. */
  readonly sleeping: number
  /** Calls that wait for a key, a free slot, their next attempt or an operator. */
  readonly waiting: number
  /** The waiting calls that are paused. */
  readonly paused: number
  /** The longest time since a waiting call made progress; null if none waits. */
  readonly longestWaitSeconds: number | null
}

const maxListed = 100
const maxHandlers = 200
const maxRegistrations = 10
const waiting: readonly InvocationStatus[] = ['pending', 'ready', 'backing-off', 'paused']

/** Undefined unless both services and invocations were read. */
export const servicesReportOf = (snapshot: Snapshot): ServicesReport | undefined => {
  const services = valueOf(snapshot, facts.services)
  const open = valueOf(snapshot, facts.invocations)?.open
  if (services === undefined || open === undefined) return undefined
  const countsOf = (all: typeof open): CallCounts => {
    const having = (statuses: readonly InvocationStatus[]) =>
      all.filter(({ status }) => statuses.includes(status))
    const count = (statuses: readonly InvocationStatus[]) => countOf(having(statuses))
    return {
      running: count(['running']),
      sleeping: count(['suspended', 'scheduled']),
      waiting: count(waiting),
      paused: count(['paused']),
      longestWaitSeconds: having(waiting).reduce<number | null>(
        (longest, { maxIdleSeconds }) => Math.max(longest ?? 0, maxIdleSeconds),
        null,
      ),
    }
  }
  const deployments = valueOf(snapshot, facts.deployments)
  const outcomes = valueOf(snapshot, facts.outcomes)
  const traffic = trafficOf(snapshot, { handlers: maxHandlers, services: maxListed })
  const notes = unusedLimitNotes(snapshot)
  const byService = Map.groupBy(open, ({ service }) => service)
  return {
    count: services.length,
    calls: countsOf(open),
    ...(outcomes && {
      ended: {
        windowSeconds: outcomes.windowSeconds,
        ...endedIn(outcomes.handlers),
        ...(outcomes.sample && { isEstimate: true }),
      },
    }),
    listed: services
      .map(({ name, kind, deployment }) => ({
        name,
        kind,
        deployment,
        calls: countsOf(byService.get(name) ?? []),
      }))
      .sort((a, b) => b.calls.waiting - a.calls.waiting || compareText(a.name, b.name))
      .slice(0, maxListed),
    ...(deployments !== undefined && { registrations: registrationsOf(deployments, services) }),
    ...(notes.length > 0 && { notes }),
    ...(traffic && { traffic }),
  }
}

const registrationsOf = (
  deployments: readonly Deployment[],
  services: readonly Service[],
): readonly RegistrationReport[] =>
  deployments
    .toSorted((a, b) => Date.parse(b.createdAt) - Date.parse(a.createdAt))
    .slice(0, maxRegistrations)
    .map(({ id, createdAt, services: names, revisions = [] }) => ({
      deployment: id,
      registeredAt: createdAt,
      count: names.length,
      services: names.slice(0, maxListed).map((name, index) => ({
        name,
        revision:
          revisions[index] ??
          services.find((one) => one.name === name && one.deployment === id)?.revision ??
          null,
      })),
    }))

/** The calls of these handlers that have ended within the window. */
export const endedIn = (handlers: readonly HandlerOutcomes[]): Omit<EndedReport, 'windowSeconds'> => ({
  succeeded: handlers.reduce((sum, { recent }) => sum + recent.succeeded, 0),
  failed: handlers.reduce((sum, { recent }) => sum + recent.failed, 0),
})
