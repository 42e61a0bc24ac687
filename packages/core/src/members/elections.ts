/**
 * Counts the elections of the metadata store. Each recorded run hands the recent terms on to the next one.
 * @packageDocumentation
 */

import { raftMembers, viewWithRaftLeader } from '../cluster/raft.ts'
import type { EarlierSnapshot } from '../facts/earlier-run-facts.ts'
import type {
  Instant,
  MetadataServerView,
  NodesConfiguration,
  RepeatedElections,
  TermSample,
} from '../model/index.ts'
import { memberThresholds as limits } from './thresholds.ts'

/** The facts of one read that show elections. */
export interface TermReading {
  readonly at: Instant
  readonly servers: ReadonlyMap<string, MetadataServerView>
  readonly configuration: NodesConfiguration | undefined
  readonly earlier: EarlierSnapshot | undefined
}

/** The elections that no restart explains, if there were four in the last 15 minutes, or in every 15 minutes since the last run. */
export const repeatedElections = (reading: TermReading): RepeatedElections | null => {
  const terms = recentTerms(reading)
  const now = terms.at(-1)
  if (now?.at !== reading.at) return null
  const spans = terms.flatMap(({ at, term, starts }) => {
    // The sum of the starts also changes if a member is added or removed.
    const count = now.term - term - limits.electionsPerStart * Math.abs(now.starts - starts)
    const ms = Date.parse(now.at) - Date.parse(at)
    const isOften = count >= Math.floor(limits.elections * Math.max(1, ms / limits.electionsMs))
    return isOften ? { count, seconds: Math.round(ms / 1_000) } : []
  })
  return spans.toSorted((a, b) => b.count - a.count || a.seconds - b.seconds)[0] ?? null
}

/** The current term, and the last sample before each recent change. */
export const recentTerms = ({ at, servers, configuration, earlier }: TermReading): readonly TermSample[] => {
  const isSameCluster =
    configuration === undefined || earlier?.fingerprint === configuration.clusterFingerprint
  const before = isSameCluster ? (earlier?.terms ?? []).filter((sample) => sample.at < at) : []
  const term = viewWithRaftLeader(servers)?.raft?.term
  const voters = raftMembers(servers, configuration)
  if (term === undefined || configuration === undefined || voters.length === 0) return before
  const starts = configuration.nodes
    .filter(({ id }) => voters.includes(id))
    .reduce((sum, { currentGeneration }) => sum + currentGeneration.generation, 0)
  return [...before, { at, term: Number(term), starts }].filter((sample, index, all) => {
    const next = all[index + 1]
    if (next === undefined) return true
    const isRecent = next.at === at || Date.parse(at) - Date.parse(sample.at) <= limits.electionsMs
    return isRecent && (next.term !== sample.term || next.starts !== sample.starts)
  })
}
