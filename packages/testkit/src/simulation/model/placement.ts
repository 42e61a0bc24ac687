import { ranked } from './choice.ts'
import { committed, plan, write } from './changes.ts'
import { durations } from './durations.ts'
import { listGracePeriods, remainingHandoverMs } from './patience.ts'
import { controller, epochsOf, isAlive, usable } from './questions.ts'
import type { ClusterModel, EpochBody, LogsBody, NodeAt, NodeModel, ReplicaSetBody } from './state.ts'

/**
 * Places replicas on the available workers, which are ranked for each partition. New partitions get a replica set, and the others
 * start to move if theirs has changed.
 */
export const place = (model: ClusterModel): ClusterModel => {
  const early = (model.store?.provisionedAt ?? 0) + durations.firstPlacement - model.now
  if (early > 0) return plan(model, early, { what: 'place' })
  const waiting = listGracePeriods(model)
  const placed = withEpochs(model, (epoch, partition, workers) => {
    const members = (epoch?.next ?? epoch?.current)?.replicaSet ?? []
    // A partition without a live replica moves at once.
    const kept = members.some((id) => workers.includes(id) && !waiting.has(id))
      ? members.filter((id) => waiting.has(id))
      : []
    const candidates = [...new Set([...workers.filter((id) => !waiting.has(id)), ...kept])]
    const replicaSet = ranked(model.seed, partition, candidates, model.settings.partitionReplication)
    if (replicaSet.length === 0) return epoch
    if (epoch === undefined) {
      const current = { version: 1, replicaSet, modifiedAt: model.now }
      return { version: 1, epoch: 1, leader: null, current, next: null }
    }
    if (epoch.next !== null || isSameSet(epoch.current.replicaSet, replicaSet)) return epoch
    const next = { version: epoch.current.version + 1, replicaSet, modifiedAt: model.now }
    return { ...epoch, version: epoch.version + 1, next }
  })
  const isFirst = epochsOf(model).every((epoch) => epoch === undefined)
  const again = waiting.size === 0 ? placed : plan(placed, Math.min(...waiting.values()), { what: 'place' })
  const staged = plan(again, durations.placementStage, { what: 'end-placement' })
  return plan(staged, isFirst ? durations.placementStage : durations.lead, { what: 'lead' })
}

/** The new replicas have caught up, so the next configuration becomes the current one. */
export const endPlacement = (model: ClusterModel): ClusterModel => {
  const able = listAbleNodes(model)
  let deferredMs = 0
  const ended = withEpochs(model, (epoch) => {
    if (epoch === undefined || epoch.next === null) return epoch
    const { leader, next } = epoch
    const losesLeader = isWorking(leader, able) && !next.replicaSet.includes(leader.id)
    const leftMs = losesLeader ? remainingHandoverMs(model, next.modifiedAt) : 0
    deferredMs = Math.max(deferredMs, leftMs)
    return leftMs > 0
      ? epoch
      : { ...epoch, version: epoch.version + 1, current: moved(next, model.now), next: null }
  })
  if (deferredMs === 0) return ended
  return plan(plan(ended, deferredMs, { what: 'end-placement' }), deferredMs + durations.lead, {
    what: 'lead',
  })
}

const listAbleNodes = (model: ClusterModel): ReadonlyMap<number, NodeAt> =>
  new Map(
    model.nodes
      .filter(isUsable)
      .flatMap(({ id, generation }) => (id === null ? [] : [[id, { id, generation }]])),
  )

const isWorking = (leader: NodeAt | null, able: ReadonlyMap<number, NodeAt>): leader is NodeAt =>
  leader !== null && isSame(leader, able.get(leader.id) ?? null)

const moved = (next: ReplicaSetBody, now: number): ReplicaSetBody => ({ ...next, modifiedAt: now })

/** The available replica with the highest rank claims the partition if another node leads it or if its generation has changed. */
export const lead = (model: ClusterModel): ClusterModel => {
  const able = listAbleNodes(model)
  let deferredMs = 0
  const led = withEpochs(model, (epoch, partition) => {
    if (epoch === undefined) return epoch
    const candidates = epoch.current.replicaSet.filter((id) => able.has(id))
    const [best] = ranked(model.seed, partition, candidates, 1)
    const leader = best === undefined ? undefined : able.get(best)
    if (leader === undefined || isSame(epoch.leader, leader)) return epoch
    const canStay = isWorking(epoch.leader, able) && candidates.includes(epoch.leader.id)
    const since = model.nodes.find(({ id }) => id === leader.id)?.gossipsSince ?? 0
    const leftMs = canStay ? remainingHandoverMs(model, since) : 0
    deferredMs = Math.max(deferredMs, leftMs)
    return leftMs > 0 ? epoch : { ...epoch, version: epoch.version + 1, epoch: epoch.epoch + 1, leader }
  })
  const again = deferredMs === 0 ? led : plan(led, deferredMs, { what: 'lead' })
  const isFirst = logsIn(model)?.logs.length === 0
  return plan(again, isFirst ? durations.firstLogs : durations.extendLogs, { what: 'extend-logs' })
}

/**
 * Each leader creates a segment with its own sequencer, without log servers that are being removed, and with those that a narrow one lacks.
 * This requires that enough log servers of the last segment run to seal it.
 */
export const extendLogs = (model: ClusterModel): ClusterModel => {
  if (controller(model) === undefined) return model
  const epochs = epochsOf(model)
  const servers = usable(model, 'log-server').flatMap(({ id, isMisled, hasLostDisk }) =>
    isMisled || hasLostDisk ? [] : (id ?? []),
  )
  // A node that is being removed gets no new segments, but still helps to seal old ones.
  const running = new Set(
    model.nodes.flatMap((node) =>
      isAlive(node) && node.silence === null && !node.isMisled && !node.hasLostDisk ? (node.id ?? []) : [],
    ),
  )
  const draining = new Set(model.nodes.flatMap(({ id, isDraining }) => (isDraining ? (id ?? []) : [])))
  const { logReplication } = model.settings
  // 2r − 1, and at least one more than required, as in Restate.
  const size = Math.max(2 * logReplication - 1, logReplication + 1)
  const canSeal = (tail: LogsBody['logs'][number]['chain'][number] | undefined): boolean =>
    tail === undefined ||
    tail.nodeset.filter((id) => running.has(id)).length > tail.nodeset.length - logReplication
  return write(model, 'logs', (body) => {
    let writes = 0
    const known = new Map(body.logs.map((log) => [log.id, log]))
    const logs = epochs.flatMap((epoch, id): LogsBody['logs'] => {
      const log = known.get(id)
      const sequencer = epoch?.leader
      const tail = log?.chain.at(-1)
      const others = servers.filter((server) => server !== sequencer?.id)
      const isRight =
        tail !== undefined &&
        isSame(tail.sequencer, sequencer ?? null) &&
        tail.nodeset.length >= Math.min(size, others.length + 1) &&
        !tail.nodeset.some((id) => draining.has(id))
      if (sequencer == null || isRight || !canSeal(tail)) return log === undefined ? [] : [log]
      writes += 1
      const nodeset = [sequencer.id, ...ranked(model.seed, id, others, size - 1)]
      // Only a new leader writes a record. Restate replaces a segment that has none.
      const isEmpty = tail !== undefined && tail.baseLsn > (epoch?.epoch ?? 0)
      const segment = {
        baseLsn: tail === undefined ? 1 : Math.max(tail.baseLsn, (epoch?.epoch ?? 0) + 1),
        index: tail === undefined ? 0 : tail.index + 1,
        sequencer,
        nodeset,
      }
      return [{ id, chain: [...(log?.chain.slice(0, isEmpty ? -1 : undefined) ?? []), segment] }]
    })
    return writes === 0 ? body : { version: body.version + 1, logs }
  })
}

type EpochChange = (
  epoch: EpochBody | undefined,
  partition: number,
  workers: readonly number[],
) => EpochBody | undefined

/** Only if there is a controller and the store is writable. Damaged epochs are not changed. */
const withEpochs = (model: ClusterModel, change: EpochChange): ClusterModel => {
  const { store } = model
  if (store === null || controller(model) === undefined) return model
  const workers = usable(model, 'worker').flatMap(({ id }) => id ?? [])
  let writes = 0
  const table = model.settings.partitions
  const epochs = Array.from({ length: table }, (_, partition) => {
    const entry = store.epochs[partition] ?? null
    if (entry !== null && (entry.body instanceof Uint8Array || entry.body.version !== entry.version)) {
      return entry
    }
    const before = entry === null ? undefined : (entry.body as EpochBody)
    const after = change(before, partition, workers)
    if (after === undefined || after === before) return entry
    writes += 1
    return { version: after.version, body: after }
  })
  return writes === 0 ? model : committed({ ...model, store: { ...store, epochs } }, writes)
}

const logsIn = ({ store }: ClusterModel): LogsBody | undefined =>
  store === null || store.logs.body instanceof Uint8Array ? undefined : store.logs.body

const isUsable = (node: NodeModel): boolean =>
  isAlive(node) && !node.isMisled && node.silence === null && !node.isGivenUp && !node.isDraining

const isSame = (a: NodeAt | null, b: NodeAt | null): boolean =>
  a?.id === b?.id && a?.generation === b?.generation

const isSameSet = (a: readonly number[], b: readonly number[]): boolean =>
  a.length === b.length && a.every((id) => b.includes(id))
