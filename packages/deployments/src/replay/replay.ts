import { type ErrorRecord, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { factOf, instantOf, type Replayer, toErrorRecord } from '@restate-preflight/core/host'
import {
  abortCause,
  type Clock,
  reportSchemaVersion,
  signalExitCode,
  type SnapshotSource,
} from '@restate-preflight/engine'
import { everyRunReads, findDeployment, fullRequest } from '@restate-preflight/engine/parts'
import { notStarted, replayCalls, type ReplayOptions, type ReplayResults } from './replay-calls.ts'
import { defaultReplayLimit } from './replay-limit.ts'
import type { ReplayReport } from './replay-report.ts'
import { requireCopy, requireServices } from './selection.ts'
import { summarizeReplays } from './summary.ts'

export interface ReplayInput extends Omit<ReplayOptions, 'selection' | 'limit'> {
  readonly tool: ReplayReport['tool']
  readonly clock: Pick<Clock, 'now'>
  /** Connects to the Admin API that the snapshot was read from, and to the copy. */
  readonly open: (snapshot: Snapshot) => Promise<Replayer & AsyncDisposable>
  /** An ID, the beginning of one, or an address without secrets. */
  readonly deployment?: string | undefined
  readonly services?: readonly string[] | undefined
  readonly limit?: number | undefined
  /** The URL and the flags with which advice repeats this replay, without secrets. Default: the address. */
  readonly repeatWith?: readonly string[]
}

const request = fullRequest([...everyRunReads, facts.adminApi, facts.deployments, facts.services])

/**
 * Which open calls can continue on the code of a copy of their service.
 * @throws PreflightError RP1007, RP1052 or RP1055.
 */
export const replay = async (source: SnapshotSource, input: ReplayInput): Promise<ReplayReport> =>
  replayIn(await source.collect({ ...request, calls: 'none', signal: input.signal }), input)

/** The same for a snapshot with the deployments and services. */
export const replayIn = async (snapshot: Snapshot, input: ReplayInput): Promise<ReplayReport> => {
  const { tool, clock, address, services, signal, repeatWith = [address] } = input
  const startedMs = clock.now()
  const deployments = valueOf(snapshot, facts.deployments)
  const named =
    input.deployment === undefined || deployments === undefined
      ? undefined
      : findDeployment(deployments, input.deployment)
  if (deployments !== undefined) {
    requireCopy(address, deployments)
    requireServices(services ?? [], named === undefined ? deployments : [named])
  }
  const unread = registryError(snapshot)
  const results = unread === undefined ? await resultsOf(snapshot, input, named?.id) : notStarted(unread)
  const summary = summarizeReplays(results, {
    snapshot,
    deployment: named?.id,
    hasServices: services !== undefined,
    repeatWith,
  })
  const api = valueOf(snapshot, facts.adminApi)
  return {
    schemaVersion: reportSchemaVersion,
    tool,
    run: {
      adminUrl: api?.address ?? null,
      startedAt: instantOf(startedMs),
      durationMs: clock.now() - startedMs,
    },
    cluster: { versions: api === undefined ? [] : [api.version] },
    copy: { address, sdk: results.manifest?.sdk ?? null },
    deployment: named?.id ?? null,
    exitCode: signalExitCode(abortCause(signal)) ?? exitCodes[summary.verdict],
    ...summary,
  }
}

const exitCodes = { fits: 0, 'does-not-fit': 1, unknown: 3 } as const

/** Without the deployments, a registered address could not be refused. */
const registryError = (snapshot: Snapshot): ErrorRecord | undefined =>
  [factOf(snapshot, facts.adminApi), factOf(snapshot, facts.deployments), factOf(snapshot, facts.services)]
    .flatMap((fact) => (fact.status === 'unavailable' ? [fact.error] : []))
    .at(0)

const resultsOf = async (
  snapshot: Snapshot,
  input: ReplayInput,
  deployment?: string,
): Promise<ReplayResults> => {
  const { services, limit = defaultReplayLimit } = input
  try {
    await using replayer = await input.open(snapshot)
    return await replayCalls(replayer, { ...input, limit, selection: { deployment, services } })
  } catch (error) {
    return notStarted(toErrorRecord(error))
  }
}
