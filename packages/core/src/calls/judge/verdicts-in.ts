import { facts } from '../../facts/facts.ts'
import { type Snapshot, valueOf } from '../../snapshot/snapshot.ts'
import { type HandlerVerdict, handlerVerdicts } from './handler-verdicts.ts'

/** All that the judge may read. */
const judgedFacts = [
  facts.services,
  facts.deployments,
  facts.invocations,
  facts.outcomes,
  facts.failingCalls,
  facts.outageLimits,
]

interface CachedVerdicts {
  readonly inputs: readonly unknown[]
  readonly verdicts: readonly HandlerVerdict[]
}

const byInvocations = new WeakMap<object, CachedVerdicts>()

/** The verdicts on the latest deployments. A run copies its snapshot to add other facts, and these copies share one judgement. */
export const verdictsIn = (snapshot: Snapshot): readonly HandlerVerdict[] => {
  const invocations = valueOf(snapshot, facts.invocations)
  if (invocations === undefined) return []
  const now = valueOf(snapshot, facts.outcomes)?.now ?? snapshot.endedAt
  const inputs = [now, ...judgedFacts.map(({ id }) => snapshot.facts[id])]
  const known = byInvocations.get(invocations)
  if (known?.inputs.every((input, index) => input === inputs[index]) === true) return known.verdicts
  const judged = Object.entries(snapshot.facts).filter(([id]) => judgedFacts.some((fact) => fact.id === id))
  const verdicts = handlerVerdicts({ ...snapshot, facts: Object.fromEntries(judged) })
  byInvocations.set(invocations, { inputs, verdicts })
  return verdicts
}
