import { randomUUID } from 'node:crypto'
import type { Settings } from '@restate-preflight/config'
import { facts, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import {
  abortCause,
  allClustersStatus,
  type AllClustersStatus,
  buildStatus,
  type StatusReport,
  runStatus,
} from '@restate-preflight/engine'
import { inParallel } from '../../check/all-clusters.ts'
import { openOrExplain } from '../../connect/open-or-explain.ts'
import type { Progress } from '../../output/progress.ts'
import { openSource } from '../../connect/source.ts'
import type { OpenSource } from '../../connect/disposable-source.ts'
import { openHistoryOfRun } from '../../history/ban-history.ts'
import { judgingOf } from '../../check/judging.ts'
import type { StatusChecks } from './checks.ts'

/** A cluster with its checks. */
export interface StatusTarget extends StatusChecks {
  readonly settings: Settings
}

export interface StatusContext {
  readonly tool: { readonly name: string; readonly version: string }
  /** Whether to read the metadata store as seen by each node. */
  readonly withStore: boolean
  readonly signal: AbortSignal
  readonly progress: Progress
}

/** Reads the state of one or all clusters. Connections stay open between reads. */
export interface OpenStatus<Status> extends AsyncDisposable {
  read(): Promise<Status>
}

/**
 * The cluster in the settings, or a saved snapshot.
 * @throws PreflightError RP1001, RP1008, or RP1201 to RP1204.
 */
export const openOne = async (
  target: StatusTarget,
  file: string | undefined,
  context: StatusContext,
): Promise<OpenStatus<StatusReport>> => {
  const source = await openSource(target.settings, file, context.progress, target.prepared.collectors)
  return {
    read: () => readStatus(source, target, context),
    [Symbol.asyncDispose]: () => source[Symbol.asyncDispose](),
  }
}

/** Several clusters. They are read in parallel. */
export const openAll = async (
  clusters: readonly StatusTarget[],
  context: StatusContext,
): Promise<OpenStatus<AllClustersStatus>> => {
  const opened = await Promise.all(
    clusters.map(async (target) => ({
      target,
      source: await openOrExplain(target.settings, target.prepared.collectors),
    })),
  )
  return {
    read: async () => {
      const reports = await inParallel(opened, context.progress, ({ target, source }) =>
        readStatus(source, target, context),
      )
      return allClustersStatus(reports, abortCause(context.signal))
    },
    [Symbol.asyncDispose]: async () => {
      await Promise.all(opened.map(({ source }) => source[Symbol.asyncDispose]()))
    },
  }
}

const readStatus = (
  source: OpenSource,
  { settings, prepared, waivers }: StatusTarget,
  context: StatusContext,
): Promise<StatusReport> => {
  const { tool, withStore, signal } = context
  return runStatus({
    ...judgingOf(settings, prepared, waivers, tool),
    source,
    history: openHistoryOfRun(source, settings, prepared),
    // Partitions with a single replica can start on another node if its log is complete.
    also: [facts.trimPoint, ...(withStore ? [facts.metrics, facts.memberReads] : [])],
    withStore,
    runId: randomUUID(),
    signal,
  })
}

/** The state of the cluster and its nodes in a snapshot. */
export const buildSnapshotStatus = (
  snapshot: Snapshot,
  { profile, cluster }: Settings,
  { tool, withStore, signal }: Pick<StatusContext, 'tool' | 'withStore' | 'signal'>,
): StatusReport =>
  buildStatus({
    tool: { ...tool, plugins: [] },
    run: { id: randomUUID(), profile, cluster, abortedBy: abortCause(signal) },
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    withStore,
  })
