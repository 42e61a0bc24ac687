import { type Fact, type FactDefinition, facts, type Snapshot } from '@restate-preflight/core'
import { factOf, isDown, withFacts } from '@restate-preflight/core/host'
import type { CallProbes } from '@restate-preflight/core/model'

/**
 * A re-check in which everything that could not be read again still has its first value; null if nothing is missing. A finding that
 * reappears in it has only vanished with its evidence. The facts of a node that has stopped are not kept, because the run starts over then.
 */
export const withUnreadAsBefore = (
  first: Snapshot,
  later: Snapshot,
  needs: readonly FactDefinition<unknown>[],
): Snapshot | null => {
  const needed = new Set(
    needs.flatMap(({ id, scope }) => (scope === 'services' ? [id, facts.adminApi.id] : id)),
  )
  const hasStopped = (subject: string) => isDown(factOf(later, facts.ident, subject))
  const filled = Object.entries(first.facts).flatMap(([id, before]) => {
    const now = later.facts[id]
    if (now === undefined) return needed.has(id) ? [[id, before] as const] : []
    const lost = Object.entries(before).filter(
      ([subject, fact]) => showsLess(id, fact, now[subject]) && !hasStopped(subject),
    )
    return lost.length === 0 ? [] : [[id, { ...now, ...Object.fromEntries(lost) }] as const]
  })
  return filled.length === 0 ? null : withFacts(later, Object.fromEntries(filled))
}

const showsLess = (id: string, before: Fact<unknown>, now: Fact<unknown> | undefined): boolean => {
  if (now?.status === 'unavailable')
    return before.status === 'collected' || before.error.code !== now.error.code
  // The probes are one fact, with an error for each ingress that could not be tried.
  return id === facts.probes.id && untried(now) > untried(before)
}

const untried = (probes: Fact<unknown> | undefined): number =>
  probes?.status === 'collected'
    ? (probes.value as CallProbes).ingresses.filter(({ error }) => error !== null).length
    : Infinity
