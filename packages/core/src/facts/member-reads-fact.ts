/**
 * The fact from which the members of the metadata store are judged.
 * @packageDocumentation
 */

import type { MemberRead } from '../model/index.ts'
import { builtInFact } from './fact-origin.ts'
import { reads } from './shared-reads.ts'

/** `facts.memberReads`. The helper `membersOf` judges it. */
export const memberReads = builtInFact<readonly MemberRead[], 'cluster'>({
  id: 'run.member-reads',
  per: 'cluster',
  summary:
    'the counters of each node for its disk and the metadata store, read several times, the oldest first',
  reads: [reads.metrics, { ...reads.metrics }],
  costly: true,
  brief: (all) => ({ reads: all.length, since: all[0]?.takenAt ?? null }),
})
