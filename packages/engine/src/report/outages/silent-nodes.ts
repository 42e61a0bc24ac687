import { compareText, list, nodeName, type NodeState } from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'
import type { NodeReport } from '../report.ts'

/** `n1 (N2) hangs and n3 (N3) is unreachable`; null if no node is the cause. */
export const silenceReasonOf = (nodes: readonly NodeReport[], causes: ReadonlySet<string>): string | null => {
  const byState = Map.groupBy(
    nodes.filter(({ id }) => causes.has(id)),
    ({ state }) => state,
  )
  const clauses = [...byState].map(([state, own]) => `${namesOf(own)} ${verbOf(state, own.length === 1)}`)
  return clauses.length === 0 ? null : list(clauses)
}

const maxNames = 3

const namesOf = (nodes: readonly NodeReport[]): string => {
  const names = nodes.map(nodeName).toSorted(compareText)
  return list(firstOf(names, maxNames))
}

const verbOf = (state: NodeState, isOne: boolean): string => {
  if (state === 'hung') return isOne ? 'hangs' : 'hang'
  return `${isOne ? 'is' : 'are'} ${state.replace('-', ' ')}`
}
