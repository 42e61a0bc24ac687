import { agree, counted, facts, list, type Snapshot, valueOf } from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'
import { elapsed, handlerKey } from '@restate-preflight/core/host'
import type { Caller } from '@restate-preflight/core/model'

/** A caller of a handler, with all its calls that Restate retains. */
export interface Use extends Omit<Caller, 'lastSeconds'> {
  /** The time since its last call; null for a subscription without a recent event. */
  readonly lastSeconds: number | null
}

/**
 * Who has called within the window, by handler: `Cart/add`. A subscription counts as long as it exists, and a service that was removed
 * does not.
 */
export const findRecentCallers = (
  snapshot: Snapshot,
  windowMs: number,
): ReadonlyMap<string, readonly Use[]> => {
  const { handlers = [], openCallers = [] } = valueOf(snapshot, facts.outcomes) ?? {}
  const subscriptions = valueOf(snapshot, facts.subscriptions)
  const services = valueOf(snapshot, facts.services)
  const subscriptionIds = subscriptions && new Set<string | null>(subscriptions.map(({ id }) => id))
  const serviceNames = services && new Set<string | null>(services.map(({ name }) => name))
  // If a list could not be read, its callers are assumed to exist.
  const isCurrent = ({ kind, name, lastSeconds }: Use): boolean => {
    if (kind === 'subscription') return subscriptionIds?.has(name) ?? true
    const exists = kind !== 'service' || (serviceNames?.has(name) ?? true)
    return exists && lastSeconds !== null && lastSeconds * 1_000 < windowMs
  }
  const subscribed = (subscriptions ?? []).map(({ id, service, handler }) => ({
    service,
    handler,
    callers: [{ kind: 'subscription', name: id, count: 0, lastSeconds: null } as const],
  }))
  const byHandler = Map.groupBy([...handlers, ...openCallers, ...subscribed], handlerKey)
  return new Map(
    [...byHandler].map(([target, entries]) => [
      target,
      mergeCallers(entries.flatMap(({ callers }): readonly Use[] => callers)).filter(isCurrent),
    ]),
  )
}

/** One entry for each caller. The most recent one comes first. */
export const mergeCallers = (uses: readonly Use[]): readonly Use[] =>
  [...Map.groupBy(uses, ({ kind, name }) => `${kind} ${name}`).values()]
    .map((entries) =>
      entries.reduce((sum, { count, lastSeconds }) => ({
        ...sum,
        count: sum.count + count,
        lastSeconds:
          lastSeconds === null ? sum.lastSeconds : Math.min(sum.lastSeconds ?? Infinity, lastSeconds),
      })),
    )
    .sort((a, b) => (a.lastSeconds ?? Number.MAX_VALUE) - (b.lastSeconds ?? Number.MAX_VALUE))

/** `the service Checkout`. */
export const callerName = ({ kind, name }: Use): string => {
  if (kind === 'ingress') return 'clients of the ingress'
  return kind === 'other' ? 'other callers' : `the ${kind} ${name ?? ''}`.trim()
}

const maxCallers = 10

/** `Callers: the service Checkout (75 calls, the last 1 s ago).` */
export const describeCallers = (uses: readonly Use[]): string => {
  const callers = uses.map((use) => `${callerName(use)} (${describeActivity(use)})`)
  return `${agree(uses.length, 'Caller', 'Callers')}: ${list(firstOf(callers, maxCallers))}.`
}

/** `75 calls, the last 1 s ago`. */
const describeActivity = ({ count, lastSeconds }: Use): string => {
  if (lastSeconds === null) return 'no recent event'
  const ago = `${elapsed(lastSeconds * 1_000)} ago`
  return `${counted(count, 'call')}, ${agree(count, ago, `the last ${ago}`)}`
}
