/**
 * On a cluster with traffic, most re-checks only show that a leader was busy or that a view was about to be refreshed. A brief read tries
 * to show this sooner, and without probes. It only counts if it leaves nothing undecided. Otherwise, the whole re-check follows at its time.
 * @packageDocumentation
 */

import { facts } from '@restate-preflight/core'
import type { NextRead } from '../../drive/decide.ts'
import { listFactsToRecheck } from '../confirm/derived-facts.ts'
import { countUndecided, lastRefreshMs, pendingIn } from '../confirm/rechecks.ts'
import { briefRequest } from './requests.ts'
import type { RunSituation } from './situation.ts'

/** Admin nodes refresh their view every 1.5 s. */
const refreshedAfterMs = 1_600
const pauseMs = 500
const maxReads = 4

/** The brief read to try before a re-check that is due this long after the snapshot; null if there is none. */
export const briefReadBefore = (
  situation: RunSituation,
  afterMs: number,
  nowMs: number,
): Pick<NextRead<never>, 'request' | 'atMs'> | null => {
  const { snapshot, briefReads } = situation
  const isOver = briefReads !== undefined && (briefReads.hasChanged || briefReads.count >= maxReads)
  if (isOver || !onlyAwaitsRecheck(situation)) return null
  const request = briefRequest(snapshot)
  const againAtMs = briefReads && briefReads.endedMs + pauseMs
  if (countUndecided(situation) === 0) return { request, atMs: againAtMs ?? nowMs }
  const atMs = Math.max(nowMs, againAtMs ?? (lastRefreshMs(snapshot) ?? nowMs) + refreshedAfterMs)
  return atMs < Date.parse(snapshot.endedAt) + afterMs ? { request, atMs } : null
}

/** Findings and failed writes need their whole time. A change that a re-check has shown may only be in its probes. */
const onlyAwaitsRecheck = (situation: RunSituation): boolean =>
  situation.lifecycle.state === 'serving' &&
  !situation.changes.hasNewFailure &&
  pendingIn(situation).length === 0 &&
  !listFactsToRecheck(situation.snapshot).includes(facts.metadataWrites)
