import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { invokedStatuses } from '@restate-preflight/core/helpers'
import { type CallReader, handlerKey, isOpen, positionOf } from '@restate-preflight/core/host'
import type { CallPosition } from '@restate-preflight/core/model'
import { weighted } from './call-figures.ts'
import type { CallsAt, HandlerTraffic } from './traffic-report.ts'

const [maxLookedUp, maxPlaces] = [1_000, 10]

/** Looks up where the open calls of a handler are. Of very many calls, it takes some of every age. */
export const readOpenCalls = async (
  reader: CallReader,
  { service, handler, errors }: HandlerTraffic,
): Promise<readonly CallsAt[]> => {
  const places = [{ service, handler }]
  const all = await reader.list({ places, statuses: [...invokedStatuses, 'pending', 'suspended', 'paused'] })
  const failing = errors.length === 0 ? [] : await reader.list({ places, failing: true, withError: true })
  const stride = Math.ceil(all.length / maxLookedUp)
  const chosen = all.filter((_, index) => index % stride === 0)
  const failingIds = new Set(failing.map(({ id }) => id))
  const ids = chosen.map(({ id }) => id)
  const positions = await reader.positions(ids)
  const origins = await reader.origins(ids.filter((id) => failingIds.has(id)))
  return merged(
    chosen.flatMap(({ id: example, ageSeconds: oldestSeconds }): CallsAt | [] => {
      const seen = positions.get(example)
      const position: CallPosition | undefined = failingIds.has(example)
        ? { kind: seen?.kind === 'pause' ? 'pause' : 'retry', ...origins.get(example) }
        : seen
      const calls = all.length / chosen.length
      return position === undefined ? [] : { position, calls, isEstimate: stride > 1, oldestSeconds, example }
    }),
  )
}

/** What a snapshot shows about the open calls of a handler. One call stands for each group. */
export const savedOpenCalls = (
  snapshot: Snapshot,
  traffic: Pick<HandlerTraffic, 'service' | 'handler' | 'isEstimate'>,
): readonly CallsAt[] =>
  merged(
    (valueOf(snapshot, facts.outcomes)?.groups ?? [])
      .filter((group) => isOpen(group) && handlerKey(group) === handlerKey(traffic))
      .map((group) => ({
        position: positionOf(group) ?? null,
        calls: weighted(group).count,
        isEstimate: traffic.isEstimate || (group.count > 1 && group.error === undefined),
        oldestSeconds: group.started[0],
        example: group.example ?? null,
      })),
  )

const merged = (all: readonly CallsAt[]): readonly CallsAt[] =>
  [
    ...Map.groupBy(
      all,
      ({ position: at }) => `${at?.kind} ${at?.resource} ${at?.name} ${at?.thrownAt?.[0]}`,
    ).values(),
  ]
    .map((own) => ({
      ...own.reduce((oldest, next) => (next.oldestSeconds > oldest.oldestSeconds ? next : oldest)),
      calls: Math.round(own.reduce((sum, { calls }) => sum + calls, 0)),
      isEstimate: own.some(({ isEstimate }) => isEstimate),
    }))
    .sort((a, b) => b.calls - a.calls)
    .slice(0, maxPlaces)
