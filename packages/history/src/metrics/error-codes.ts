import { facts } from '@restate-preflight/core'
import { errorGroups, type Recording } from '@restate-preflight/core/host'

/** The facts that a node itself is asked for. */
const asked = [facts.ident, facts.linearizableRead, facts.metadataServer, facts.clusterState, facts.metrics]

/** How many requests to each node have failed in a run, by node and code: `N1 RP2003`. Codes from RP6000 on mean that it was not asked. */
export const errorCodesIn = (recording: Recording): ReadonlyMap<string, number> => {
  const failures = [recording, ...(recording.rereads ?? [])]
    .flatMap((snapshot) => asked.flatMap(({ id }) => Object.entries(snapshot.facts[id] ?? {})))
    .flatMap(([node, fact]) =>
      fact.status === 'unavailable' && fact.error.code < errorGroups.run ? `${node} ${fact.error.code}` : [],
    )
  return new Map([...Map.groupBy(failures, String)].map(([subject, { length }]) => [subject, length]))
}
