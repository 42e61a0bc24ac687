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
  const existing = new Map<Use['kind'], ReadonlySet<string | null> | undefined>([
    ['subscription', subscriptions && new Set(subscriptions.map(({ id }) => id))],
    ['service', namesOf(valueOf(snapshot, facts.services))],
  ])
  const isCurrent = ({ kind, name, lastSeconds }: Use) =>
    existing.get(kind)?.has(name) !== false &&
    (kind === 'subscription' || (lastSeconds ?? Infinity) * 1_000 < windowMs)
  const subscribed = (subscriptions ?? []).map(({ id, service, handler }) => ({
    service,
    handler,
    callers: [{ kind: 'subscription', name: id, count: 0, lastSeconds: null } as const],
  }))
  const byHandler = Map.groupBy([...handlers, ...openCallers, ...subscribed], handlerKey)
  return new Map(
    [...byHandler].map(([target, own]) => [
      target,
      mergeCallers(own.flatMap(({ callers }): readonly Use[] => callers)).filter(isCurrent),
    ]),
  )
}

const namesOf = (all: readonly { readonly name: string }[] | undefined): ReadonlySet<string> | undefined =>
  all && new Set(all.map(({ name }) => name))

/** One entry for each caller. The most recent one comes first. */
export const mergeCallers = (uses: readonly Use[]): readonly Use[] =>
  [...Map.groupBy(uses, ({ kind, name }) => `${kind} ${name}`).values()]
    .map((own) =>
      own.reduce((sum, { count, lastSeconds }) => ({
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

const describeActivity = ({ count, lastSeconds }: Use): string =>
  lastSeconds === null
    ? 'no recent event'
    : `${counted(count, 'call')}, ${agree(count, '', 'the last ')}${elapsed(lastSeconds * 1_000)} ago`
