import { compareText, nodeNames, facts, type Snapshot, valuesOf } from '@restate-preflight/core'
import { allSettings, factOf, withheldSetting } from '@restate-preflight/core/host'

/**
 * The settings of a cluster, one line for each. A value that differs between nodes gets a line for each of its values. `gaps` are the nodes
 * that could not be read.
 */
export const listSettings = (
  snapshot: Snapshot,
): { readonly lines: readonly string[]; readonly gaps: readonly string[] } => {
  const byNode = valuesOf(snapshot, allSettings)
  const nameOf = nodeNames(snapshot.nodes)
  const names = [...new Set([...byNode.values()].flatMap(Object.keys))].sort(compareText)
  const lines = names.flatMap((name) => {
    const groups = Map.groupBy(byNode.keys(), (node) => describeValue(byNode.get(node)?.[name]))
    return [...groups].map(([value, nodes]) =>
      groups.size === 1 ? `${name} = ${value}` : `${name} = ${value}  on ${nodes.map(nameOf).join(', ')}`,
    )
  })
  return { lines, gaps: findGaps(snapshot) }
}

const describeValue = (value: string | null | undefined): string => {
  if (value === undefined) return '(omitted)'
  if (value === withheldSetting) return '(hidden by Restate, set or not)'
  return value ?? '(not set)'
}

/** Without any registered node, the reason is that of the list of nodes. */
const findGaps = (snapshot: Snapshot): readonly string[] => {
  const all = [
    factOf(snapshot, facts.nodesConfiguration),
    ...Object.values(snapshot.facts[allSettings.id] ?? {}),
  ]
  const gaps = all.flatMap((fact) =>
    fact.status === 'unavailable' ? `${fact.error.message} (${fact.error.code})` : [],
  )
  return [...new Set(gaps)]
}
