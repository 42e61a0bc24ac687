/**
 * A node that starts, and each new leader, must write to the metadata store. A store that is full still answers reads.
 * @packageDocumentation
 */

import { facts, hasExternalMetadataStore, preflight, valueOf } from '@restate-preflight/core'
import { factOf, toAction } from '@restate-preflight/core/host'
import { needsRecheck } from '@restate-preflight/engine/parts'
import { compared, progressPauseMs } from './progress.ts'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { askAgain } from './ways-out.ts'

/** The writes of the nodes fail. No pause can be accepted, because a node that stops cannot start again. */
export const writesRefused = (situation: KnownSituation): RuleAnswer | null => {
  if (situation.areDown || valueOf(compared(situation), facts.metadataWrites)?.state !== 'refused')
    return null
  const reason = 'the metadata store refuses writes'
  return {
    ...noDetails,
    answer: 'no',
    because: reason,
    blockers: [{ subsystem: 'metadata', reason, count: 1, examples: [] }],
    notes: ['Until it accepts them, partitions get no new leader, and nodes that stop cannot start again.'],
    nextSteps: [
      toAction({
        text: 'Check the free space and the permissions of etcd or the object store. For the steps, see:',
        command: preflight('explain', 'health/metadata-writes-accepted'),
      }),
    ],
  }
}

/** Writes have failed, and the reads so far do not show whether they still do. A recording has only one read. */
export const judgeFailedWrites = (situation: KnownSituation): RuleAnswer | null => {
  const writes = factOf(compared(situation), facts.metadataWrites)
  if (situation.areDown || situation.earlier === null) return null
  if (writes.status === 'collected' || !needsRecheck(writes.error)) return null
  return {
    ...noDetails,
    answer: 'not-now',
    because: writes.error.message,
    nextSteps: [askAgain(situation)],
    recheckMs: progressPauseMs,
  }
}

/** What a yes knows about an external metadata store; null for Restate's own. */
export const externalStoreNote = (situation: KnownSituation): string | null => {
  if (!hasExternalMetadataStore(situation.parts.configuration)) return null
  if ((valueOf(situation.snapshot, facts.storeHealth)?.healthy ?? 0) > 0)
    return 'The metadata is stored outside of the cluster, and etcd reports that it is healthy.'
  return valueOf(compared(situation), facts.metadataWrites)?.state === 'accepted'
    ? 'The metadata is stored outside of the cluster, and the store has just accepted a write.'
    : 'The metadata is stored outside of the cluster. The store answers reads, but was not seen to accept writes, which a node needs to start. Check that it is not full.'
}
