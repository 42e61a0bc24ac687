import { clusterSubject, facts, type Snapshot } from '@restate-preflight/core'
import { parseByteSize } from '@restate-preflight/core/helpers'
import { factOf, withFacts } from '@restate-preflight/core/host'
import type { IngressCounts } from '@restate-preflight/core/model'
import type { SnapshotMembers } from './members.ts'
import { parseMetrics } from '../metrics/parse-metrics.ts'
import type { Collection } from './collection.ts'
import { nodeNameIn } from './names.ts'
import { readSettings } from './settings.ts'

/** Reads the counters of ingresses with a low size limit, by node key. Metrics are large, so other nodes are not asked. */
export const readIngressCounts = async (
  collection: Collection,
  { members, own }: SnapshotMembers,
): Promise<ReadonlyMap<string, IngressCounts>> => {
  const { plan } = collection.context
  const read =
    plan.wants(facts.probes) && plan.wants(facts.settings) ? await readSettings(collection) : undefined
  if (read?.reply.ok !== true || !own.includes(read.via)) return new Map()
  const { byNode } = read.reply.value
  const limited = members.filter(({ registered, contact }) => {
    if (registered?.roles.includes('http-ingress') !== true || contact?.replies.ident?.ok !== true)
      return false
    return (
      (parseByteSize(byNode.get(registered.id)?.['ingress.request-size-limit'] ?? '') ?? Infinity) <=
      lowLimitBytes
    )
  })
  const entries = await Promise.all(
    limited.slice(0, maxNodes).map(async ({ entry, contact }) => {
      const reply = await contact?.session.metrics(collection.call)
      return reply?.ok === true && nodeNameIn(reply) === entry.name
        ? [[entry.key, countsIn(reply.value)] as const]
        : []
    }),
  )
  return new Map(entries.flat())
}

/** Adds the counters to the probes of their ingresses. */
export const withIngressCounts = (
  snapshot: Snapshot,
  counts: ReadonlyMap<string, IngressCounts>,
): Snapshot => {
  const probes = factOf(snapshot, facts.probes)
  if (counts.size === 0 || probes.status === 'unavailable') return snapshot
  const ingresses = probes.value.ingresses.map((ingress) => {
    const requests = counts.get(ingress.node ?? '')
    return requests === undefined ? ingress : { ...ingress, requests }
  })
  return withFacts(snapshot, {
    [facts.probes.id]: { [clusterSubject]: { ...probes, value: { ...probes.value, ingresses } } },
  })
}

/** The default is 32 MiB. */
const lowLimitBytes = 1 << 20
const maxNodes = 3

const countsIn = (text: string): IngressCounts => {
  const samples = parseMetrics(text, new Set(['restate_ingress_requests_total'])) ?? []
  const sum = (status: string): number =>
    samples
      .filter(({ labels, value }) => labels.get('status') === status && Number.isFinite(value))
      .reduce((total, { value }) => total + value, 0)
  return { admitted: sum('admitted'), calls: sum('completed') + sum('invocation_error') }
}
