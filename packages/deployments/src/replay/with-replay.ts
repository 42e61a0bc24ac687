import { type Snapshot, valueOf } from '@restate-preflight/core'
import {
  collectedAt,
  declareFact,
  deploymentFacts,
  instantOf,
  ofCluster,
  withFacts,
} from '@restate-preflight/core/host'
import type { ReplayReport } from './replay-report.ts'
import { replayIn, type ReplayInput } from './replay.ts'

/** Only in the snapshots of `can-i register --replay-on`. It is null if no calls can be pinned to the address. */
export const replayFact = declareFact<ReplayReport | null, 'cluster'>({
  id: 'admin.replay',
  per: 'cluster',
  summary: 'whether the calls that are pinned to a known address fit the new code (POST /query)',
})

/**
 * Adds `replayFact` to a snapshot with the dry run of a registration.
 * @throws PreflightError RP1055
 */
export const withReplay = async (snapshot: Snapshot, input: ReplayInput): Promise<Snapshot> => {
  const { outcome } = valueOf(snapshot, deploymentFacts.registration) ?? {}
  const report =
    outcome?.kind === 'known' ? await replayIn(snapshot, { ...input, deployment: outcome.deployment }) : null
  return withFacts(snapshot, ofCluster(replayFact, collectedAt(report, instantOf(input.clock.now()))))
}
