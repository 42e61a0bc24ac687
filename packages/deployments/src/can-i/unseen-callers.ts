/** A change can only be called harmless if Restate would show its callers. */
import { elapsed, minRetentionMs, type ServiceContract } from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import type { BreakingChange } from './breaking-changes.ts'
import type { RegisterSituation } from './register-situation.ts'
import type { Objection } from './ruling.ts'

/** The breaking changes without a known caller, in handlers whose calls leave no trace, or only for a moment. */
export const callersUnseen = (situation: RegisterSituation): readonly Objection[] => {
  const { breaking, uses, usedWithinMs } = situation
  const retentions = findShortRetentions(situation)
  return breaking.flatMap(({ consequence, targets, change, step, affects }): readonly Objection[] => {
    const unseen = targets.filter(
      (target) => (retentions.get(target) ?? Infinity) < Math.min(usedWithinMs, minRetentionMs),
    )
    const hasVictims = targets.some((target) => uses.get(target)?.some(affects) === true)
    if (unseen.length === 0 || hasVictims || !mayHaveVictims(affects, situation)) return []
    const ms = Math.min(...unseen.map((target) => retentions.get(target) ?? 0))
    const names = shortList(unseen)
    return [
      {
        reason: `${change}, and its callers cannot be seen`,
        details: [
          `Restate ${ms === 0 ? `does not retain all ended calls of ${names}` : `retains the ended calls of ${names} for only ${elapsed(ms)}`}.`,
        ],
        consequence,
        steps: [step, 'Search the code of its callers, or set a journal retention and ask again later.'],
      },
    ]
  })
}

/** The journal retentions of the present handlers that are shorter than the time that counts as use, by `Cart/add`. */
export const findShortRetentions = ({
  services,
  usedWithinMs,
}: RegisterSituation): ReadonlyMap<string, number> => {
  const ofService = ({ name, handlers, times: usual }: ServiceContract) =>
    handlers.map(
      ({ name: handler, times }) =>
        [`${name}/${handler}`, times['journal-retention'] ?? usual['journal-retention'] ?? Infinity] as const,
    )
  const all = services.flatMap(({ before }) => (before === undefined ? [] : ofService(before)))
  return new Map(all.filter(([, ms]) => ms < usedWithinMs))
}

/** Whether the change would affect a client, or one of the registered services. */
const mayHaveVictims = (affects: BreakingChange['affects'], { latest }: RegisterSituation): boolean =>
  affects({ kind: 'ingress', name: null, count: 1, lastSeconds: 0 }) ||
  latest.some(({ name }) => affects({ kind: 'service', name, count: 1, lastSeconds: 0 }))
