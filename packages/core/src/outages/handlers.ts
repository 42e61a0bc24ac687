import { facts } from '../facts/facts.ts'
import { leadersOf } from '../cluster/leaders.ts'
import { nodeKey, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { type HandlerRecord, troubledHandlers } from './handler-record.ts'
import type { HandlerOutage } from './outage.ts'
import { type Sign, signs } from './signs.ts'

/** A restart of a service, with the pause before the next attempt, takes less time. Fewer calls may all have had a bad input. */
export const defaultOutageLimit = { seconds: 10, calls: 3 } as const

/** The handlers whose calls fail or stand still. Those that have lasted come first, and among them the one with the most calls. */
export const handlerOutages = (snapshot: Snapshot): readonly HandlerOutage[] => {
  const { open = [], succeeded = [] } = valueOf(snapshot, facts.invocations) ?? {}
  const windowSeconds = valueOf(snapshot, facts.outcomes)?.windowSeconds ?? 0
  const isAnyCallRunning = open.some(({ status }) => status === 'running')
  const services = Map.groupBy(troubledHandlers(snapshot), ({ service }) => service)
  const outages = [...services].flatMap(([name, siblings]) => {
    const serviceQuietSeconds = succeeded.find(({ service }) => service === name)?.lastSeconds ?? Infinity
    return siblings.flatMap((record) => {
      const { isOff, seconds, calls: minCalls } = outageLimitFor(snapshot, record)
      const surroundings = { minCalls, windowSeconds, siblings, serviceQuietSeconds, isAnyCallRunning }
      const found = isOff ? [] : signs.flatMap((read) => read(record, surroundings) ?? [])
      const lasting = found.find((sign) => sign.seconds >= seconds)
      // A longer limit declares that shorter failures are normal, so they are not waited for.
      const sign = lasting ?? (seconds <= defaultOutageLimit.seconds ? found[0] : undefined)
      return sign === undefined ? [] : [outageOf(record, sign, lasting !== undefined, snapshot)]
    })
  })
  return outages.sort((a, b) => Number(b.hasLasted) - Number(a.hasLasted) || b.calls - a.calls)
}

/** `all calls to Cart/add fail`. */
export const handlerProblem = (because: HandlerOutage['because'], handlers: string): string =>
  `${because === 'partly-retried' ? 'many' : 'all'} calls to ${handlers} ${because === 'unmoved' ? 'are stuck' : 'fail'}`

/** The setting `outages` for a handler. Its own entry has priority over that of its service, and that over the one for all. */
export const outageLimitFor = (
  snapshot: Snapshot,
  { service, handler }: Pick<HandlerRecord, 'service' | 'handler'>,
): { readonly isOff: boolean; readonly seconds: number; readonly calls: number } => {
  const limits = valueOf(snapshot, facts.outageLimits) ?? []
  const own = [
    ...limits.filter((limit) => limit.service === service && limit.handler === handler),
    ...limits.filter((limit) => limit.service === service && limit.handler === null),
    ...limits.filter((limit) => limit.service === null),
  ]
  return {
    isOff: own[0]?.isOff === true,
    seconds: own.find(({ seconds }) => seconds !== undefined)?.seconds ?? defaultOutageLimit.seconds,
    calls: own.find(({ calls }) => calls !== undefined)?.calls ?? defaultOutageLimit.calls,
  }
}

const outageOf = (
  record: HandlerRecord,
  sign: Sign,
  hasLasted: boolean,
  snapshot: Snapshot,
): HandlerOutage => {
  const { service, handler, registered, isUnproven, deployedSeconds } = record
  return {
    kind: 'handler',
    ...sign,
    problem: handlerProblem(sign.because, `${service}/${handler}`),
    nodes: sign.because === 'partly-retried' ? onlyNodeOf(record, snapshot) : [],
    partitions: [],
    service,
    handler,
    deployment: registered?.deployment ?? null,
    hasLasted,
    release:
      isUnproven && registered !== undefined && deployedSeconds < Infinity
        ? { revision: registered.revision, ageSeconds: Math.max(deployedSeconds, 0) }
        : null,
  }
}

/** Fewer calls are on one node by chance. */
const minKeys = 5

/** The node that runs all of the failing calls, if other nodes lead partitions too. */
const onlyNodeOf = ({ failing }: HandlerRecord, snapshot: Snapshot): readonly string[] => {
  const leaders = leadersOf(valuesOf(snapshot, facts.clusterState), valuesOf(snapshot, facts.epoch))
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions ?? []
  const keys = new Set(failing.flatMap(({ partitionKeys = [] }) => partitionKeys.map(BigInt)))
  if (leaders === null || keys.size < minKeys || new Set(leaders.values()).size < 2) return []
  const [node, ...others] = new Set(
    [...keys].map((key) =>
      leaders.get(partitions.find(({ start, end }) => BigInt(start) <= key && key <= BigInt(end))?.id ?? -1),
    ),
  )
  return node == null || others.length > 0 ? [] : [nodeKey(node)]
}
