/**
 * Without `--force`, Restate ignores a second registration of an address. The ingress then refuses requests for new handlers. These never
 * become calls, so only the manifest of the endpoint shows the mistake.
 * @packageDocumentation
 */

import { facts, preflight, type Snapshot, valueOf } from '@restate-preflight/core'
import { addressArgument, type Manifest, toAction } from '@restate-preflight/core/host'
import { type DriveInput, shortList } from '@restate-preflight/engine/parts'
import { changedServices } from '../can-i/changes.ts'
import { findNamedDeployment, type ReleaseQuestion, type VerifyProgress } from './find-release.ts'
import type { SmokeResult } from './smoke-test.ts'

export interface ComparisonInput extends DriveInput<VerifyProgress>, ReleaseQuestion {
  /** Resolves to null if the manifests of the deployment cannot be compared. */
  readonly readManifests?:
    | ((
        snapshot: Snapshot,
        id: string,
      ) => Promise<{ readonly registered: Manifest; readonly offered: Manifest } | null>)
    | undefined
}

const pauseMs = 500
/** Even if `--for` has ended, a new pod among old ones gets this long to answer. */
const minimumMs = 10_000

/** The result, which is inconclusive if the endpoint differs from its registration until `untilMs`. A failure stays as it is. */
export const withStaleRegistration = async (
  result: SmokeResult,
  input: ComparisonInput,
  snapshot: Snapshot,
  untilMs: number,
): Promise<SmokeResult> => {
  if (result.result === 'failed' || result.error !== null || result.rule === 'superseded') return result
  const deployment = findNamedDeployment(valueOf(snapshot, facts.deployments) ?? [], input.deployment)
  if (deployment === undefined) return result
  const endMs = Math.max(untilMs, input.clock.now() + minimumMs)
  const changes = await lastingChanges(input, snapshot, deployment.id, endMs)
  if (changes.length === 0) return result
  const step = toAction({
    text: 'If old pods still answer, finish the rollout and verify again. Otherwise, register with --force, because Restate ignores a known address without it. First check that this is safe:',
    command: preflight('can-i', 'register', addressArgument(deployment.address), '--force'),
  })
  return {
    ...result,
    result: 'inconclusive',
    rule: result.result === 'passed' ? 'stale-registration' : result.rule,
    because: reasonFor(changes),
    notes: [`Apart from that, ${result.because}.`, ...result.notes],
    // The steps of a pass remove the previous deployment.
    nextSteps: [step, ...(result.result === 'passed' ? [] : result.nextSteps)],
  }
}

/** Each read has a new connection. One answer that matches is enough, because the others can come from old pods. */
const lastingChanges = async (
  { readManifests, clock, signal, onProgress }: ComparisonInput,
  snapshot: Snapshot,
  id: string,
  untilMs: number,
): Promise<readonly string[]> => {
  if (readManifests === undefined) return []
  let changes: readonly string[] = []
  let differsAtMs = -Infinity
  while (!signal.aborted && clock.now() < untilMs) {
    const manifests = await readManifests(snapshot, id)
    if (manifests !== null) {
      changes = changedServices(manifests.registered, manifests.offered)
      differsAtMs = clock.now()
    }
    // A single lost answer does not undo what was seen.
    if (changes.length === 0 || clock.now() - differsAtMs > minimumMs / 2) return []
    onProgress?.({ because: reasonFor(changes), leftMs: Math.max(untilMs - clock.now(), 0) })
    await clock.sleep(pauseMs, signal)
  }
  return changes
}

const reasonFor = (changes: readonly string[]): string =>
  `the endpoint differs from what Restate has registered: ${shortList(changes)}`
