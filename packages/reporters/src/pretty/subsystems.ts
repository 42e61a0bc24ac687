import {
  agree,
  counted,
  hasExternalMetadataStore,
  list,
  nodeName,
  type Subsystem,
} from '@restate-preflight/core'
import { errorCodes, isSkipped, storeIsEmpty, type Tolerance } from '@restate-preflight/core/host'
import {
  type ClusterReport,
  isServiceOutage,
  type OutageReport,
  outagesInReport,
  type StatusReport,
} from '@restate-preflight/engine'
import { namesOf } from '../node-names.ts'
import { hanging, listed, padEnd, wrapParts } from '../screen/layout.ts'
import type { Block, ScreenMark, Page } from '../screen/page.ts'

/** A line for each part of `subsystemsOf`. Logs are shown only if some cannot be written to, or with -v. Services are shown only with a problem, because the first lines report that they work. */
export const subsystemLines = (page: Page, report: StatusReport): Block =>
  subsystemsOf(report).flatMap(({ name, mark, parts, details }) =>
    mark === good && (name === 'services' || (name === 'logs' && !page.verbose))
      ? []
      : hanging(
          `${page.style[mark.tone](mark.glyph)} ${padEnd(name, nameWidth)}  `,
          wrapParts([...parts, ...(page.verbose ? details : [])], page.width - nameWidth - 4),
        ),
  )

/** The metadata store, the partitions, the logs, a failing ingress, the services, and what the cluster survives, as far as they are known. */
export const subsystemsOf = (report: Pick<StatusReport, 'cluster' | 'scope'>): readonly SubsystemLine[] => {
  const outages = outagesInReport(report)
  // Without the checks of services, their counts do not show that they work.
  const cluster =
    report.scope?.services.status === 'examined' ? report.cluster : { ...report.cluster, services: undefined }
  return [metadataLine, partitionLine, logLine, ingressLine, registeredLine, toleranceLine].flatMap(
    (lineOf) => lineOf(cluster, outages) ?? [],
  )
}

const good = { glyph: '✓', tone: 'good' } as const
const warning = { glyph: '▲', tone: 'warning' } as const
const bad = { glyph: '✗', tone: 'bad' } as const

/** `partitions` is the longest name. */
const nameWidth = 10

/** A part of the cluster, and how it works. */
export interface SubsystemLine {
  readonly name: string
  readonly mark: Pick<ScreenMark, 'glyph' | 'tone'>
  readonly parts: readonly string[]
  /** With -v. */
  readonly details: readonly string[]
}

const metadataLine = (cluster: ClusterReport, outages: readonly OutageReport[]): SubsystemLine | null => {
  const { metadata, nodes, partitions, lifecycle } = cluster
  const isOut = outages.some(({ kind }) => kind === 'metadata')
  if (metadata === null) {
    // A report only leaves out registered members if the nodes no longer use them.
    const hasMovedOut = nodes.some(
      ({ roles, registered }) =>
        roles.includes('metadata-server') && registered?.metadataServerState === 'member',
    )
    if (partitions === null || !hasExternalMetadataStore({ nodes, hasMovedOut })) return null
    const isUnavailable = lifecycle.state === 'metadata-unavailable'
    const reason = outages.some(({ problem }) => problem === storeIsEmpty) ? 'data lost' : 'no answer'
    return {
      name: 'metadata',
      mark: isOut ? bad : good,
      parts: [
        'stored outside of the cluster',
        ...(isUnavailable ? [reason] : isOut ? ['refuses writes'] : []),
      ],
      details: [],
    }
  }
  const { members, missing, leader, term, quorum } = metadata
  // It is unknown which leader these nodes follow, because this machine cannot reach them.
  const isAway = (id: string) =>
    nodes.some((node) => node.id === id && node.error?.code === errorCodes.outOfReach)
  const skipped = members.filter((id) =>
    nodes.some(({ id: own, error }) => own === id && error !== null && isSkipped(error)),
  )
  const agreeing =
    quorum.reached || leader === null
      ? members.length - missing.length - skipped.length
      : quorum.has + members.filter(isAway).length
  const nameOf = (id: string) => nodeName(nodes.find((node) => node.id === id) ?? { id, name: null })
  return {
    name: 'metadata',
    mark:
      isOut || !quorum.reached ? bad : missing.length > 0 || cluster.store?.weakness != null ? warning : good,
    parts: [
      `${agreeing} of ${counted(members.length, 'server')}${quorum.reached ? '' : `, ${quorum.needs} needed`}`,
      leader === null || missing.includes(leader) ? 'no leader' : `leader ${nameOf(leader)}`,
      ...(missing.length === 0 ? [] : [`missing ${listed(missing.map(nameOf))}`]),
      ...(skipped.length === 0 ? [] : [`${skipped.length} not checked`]),
    ],
    details: term === null ? [] : [`term ${term}`],
  }
}

const partitionLine = ({ partitions, impact }: ClusterReport): SubsystemLine | null => {
  if (partitions === null) return null
  const { count, led, leaderless, reconfiguring, unplaced, replication } = partitions
  const { stoppedPartitions } = impact
  return {
    name: 'partitions',
    mark: stoppedPartitions > 0 ? bad : led === null ? warning : good,
    parts: [
      stoppedPartitions > 0
        ? `${count - stoppedPartitions} of ${count} work`
        : led === null
          ? `${count}, leaders unknown`
          : `${count} with a leader`,
      copiesText(replication),
      ...(reconfiguring.length === 0
        ? []
        : [
            `moving replicas of ${agree(reconfiguring.length, 'partition', 'partitions')} ${listed(reconfiguring.map(String))}`,
          ]),
    ],
    details: [
      ...(leaderless.length === 0 ? [] : [`without a leader ${listed(leaderless.map(String))}`]),
      ...(unplaced.length === 0 ? [] : [`without a replica set ${listed(unplaced.map(String))}`]),
    ],
  }
}

const logLine = ({ logs }: ClusterReport): SubsystemLine | null => {
  if (logs === null) return null
  const { count, provider, replication, nodesets, withoutWriteQuorum: closed } = logs
  return {
    name: 'logs',
    mark: closed.length === 0 ? good : bad,
    parts:
      closed.length === 0 ? [`${count} writable`] : [`${listed(closed.map(String))} do not accept writes`],
    details: [
      provider,
      ...(replication === null ? [] : [copiesText(replication)]),
      ...(nodesets.length === 0 ? [] : [`nodesets of ${nodesets.map(({ size }) => size).join(', ')}`]),
    ],
  }
}

/** Only shown during an outage, because the first lines of a report name the ingresses that work. */
const ingressLine = (_: ClusterReport, outages: readonly OutageReport[]): SubsystemLine | null => {
  const problems = outages.filter(({ kind }) => kind === 'ingress').map(({ problem }) => problem)
  return problems.length === 0 ? null : { name: 'ingress', mark: bad, parts: problems, details: [] }
}

/** `3 registered · all calls to Cart/add fail · 203 calls wait`. */
const registeredLine = (
  { services }: ClusterReport,
  outages: readonly OutageReport[],
): SubsystemLine | null => {
  const problems = outages.filter(isServiceOutage).map(({ problem }) => problem)
  if (services === undefined && problems.length === 0) return null
  const { waiting = 0, paused = 0 } = services?.calls ?? {}
  const left = problems.length - maxProblems
  return {
    name: 'services',
    mark: problems.length > 0 ? bad : paused > 0 ? warning : good,
    parts: [
      ...(services === undefined ? [] : [`${services.count || 'none'} registered`]),
      ...problems.slice(0, maxProblems),
      ...(left > 0 ? [counted(left, 'more outage')] : []),
      ...(waiting > paused ? [counted(waiting - paused, 'waiting call')] : []),
      ...(paused > 0 ? [counted(paused, 'paused call')] : []),
    ],
    details: [],
  }
}

const maxProblems = 3

/** `the loss of any one node · losing n1 (N1) and n2 (N2) stops the metadata store`. Not shown if something is broken already. */
const toleranceLine = ({ tolerance, nodes, impact }: ClusterReport): SubsystemLine | null => {
  if (tolerance === null || nodes.length < 2 || impact.problem !== null) return null
  const { survives, exact } = tolerance
  const any = agree(survives, 'any one node', `any ${survives} nodes`)
  return {
    name: 'survives',
    mark: survives === 0 ? warning : good,
    parts: [
      ...(survives === 0 ? [] : [`${exact ? '' : 'at least '}the loss of ${any}`]),
      ...lossesOf(tolerance, namesOf(nodes)),
    ],
    details: [],
  }
}

/** Every node that cannot be lost, because the user may want to stop any of them. If any single one can be lost, an example of several. */
const lossesOf = ({ survives, subsystems }: Tolerance, name: (id: string) => string): readonly string[] => {
  const weakest = subsystems.filter(({ stoppedBy }) => stoppedBy[0]?.length === survives + 1)
  const [first] = weakest
  if (first === undefined) return []
  if (survives > 0)
    return [
      `losing ${list((first.stoppedBy[0] ?? []).map(name))} stops the ${subsystemNames[first.subsystem]}`,
    ]
  const nodes = new Set(weakest.flatMap(({ stoppedBy }) => stoppedBy.flat()))
  const stopped = weakest.map(({ subsystem }) => subsystemNames[subsystem])
  return [`only with ${list([...nodes].map(name))} (${stopped.join(', ')})`]
}

const subsystemNames: Readonly<Record<Subsystem, string>> = {
  metadata: 'metadata store',
  logs: 'logs',
  partitions: 'partitions',
  admin: 'Admin API',
  ingress: 'ingress',
}

/** Most clusters use `{node: 2}`. Others distribute copies over zones and regions. */
const copiesText = (replication: string | null): string => {
  const copies = /^\{node: (\d+)\}$/.exec(replication ?? '')?.[1]
  if (copies !== undefined) return copies === '1' ? '1 copy each' : `${copies} copies each`
  return replication === null ? 'a copy on every node' : `copies ${replication}`
}
