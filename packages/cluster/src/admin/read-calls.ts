import { freshSeconds, handlerKey, needsMoreCalls, lateGroups } from '@restate-preflight/core/host'
import type { CallGroup, Deployment, InvocationStatus } from '@restate-preflight/core/model'
import type { CollectOptions } from '../options.ts'
import { callGroupsIn, type OpenRow } from './call-groups.ts'
import type { CountRow } from './counts.ts'
import { falseWaitsIn } from './ended-waits.ts'
import { once } from './once.ts'
import { type CallScope, countsQuery, openQuery } from './outcome-queries.ts'
import { utcMs } from './queries.ts'
import type { Query } from './query-budget.ts'
import { chooseSample, deeperFactor, maxScanned, retainedIn, type CallSample } from './sample.ts'
import { readTimers } from './timers.ts'

/** What to read, and from which server. */
export interface CallSource extends Pick<CollectOptions, 'release' | 'services'> {
  readonly query: Query
  readonly version: string
  readonly deployments: readonly Deployment[]
  readonly scopeOf: (sample: CallSample | undefined) => CallScope
}

/** The counts of the calls, and the details of open calls if the counts show some that may be stuck. */
export interface CallRead {
  readonly source: CallSource
  readonly sample: CallSample | undefined
  readonly counts: readonly CountRow[]
  /** The time of the counts, from which the ages of later queries are measured too. It is 0 without any calls. */
  readonly nowMs: number
  readonly open: () => Promise<readonly OpenRow[] | undefined>
}

/** Reads all calls, or those of a sample. */
export const readCalls = async (source: CallSource, sample?: CallSample): Promise<CallRead> => {
  const { query, scopeOf } = source
  const counts = withEstimates(await query<CountRow>(countsQuery(scopeOf(sample))), sample)
  const nowMs = counts[0] === undefined ? 0 : utcMs(counts[0].now)
  const open = once(async () => {
    if (idleIn(counts, 'pending', 'paused', 'ready', 'running', 'backing-off').length === 0) return undefined
    const rows = await query<OpenRow>(openQuery(scopeOf(sample)))
    const waiting = new Set(
      rows.filter((row) => row.waits === true && row.first_since <= nowMs - freshSeconds * 1_000),
    )
    const states = await falseWaitsIn(
      [...waiting].sort((a, b) => a.first_since - b.first_since),
      query,
    )
    return rows.map((row): OpenRow =>
      waiting.has(row) ? { ...row, state: states.get(row) ?? 'waiting' } : row,
    )
  })
  return { source, sample, counts, nowMs, open }
}

/** Reads a sample. If that leaves handlers in doubt, it reads all calls where this is affordable, and otherwise more of their services. */
export const sampleCalls = async (source: CallSource): Promise<CallRead> => {
  const { query, deployments, release } = source
  const services = new Set(deployments.flatMap((one) => one.services)).size
  const focus = release?.services ?? source.services ?? []
  const first = await readCalls(source, await chooseSample(query, { services, focus, isDeeper: false }))
  if (first.sample === undefined) return first
  const { sampled, unsampled } = callGroupsIn(first.counts, await first.open(), deployments, first.nowMs)
  const others = new Set(unsampled)
  const doubted = byHandler([...sampled, ...unsampled], first)
    .filter(({ groups, releaseSeconds }) =>
      needsMoreCalls(
        groups.filter((one) => !others.has(one)),
        groups.filter((one) => others.has(one)),
        releaseSeconds,
      ),
    )
    .map(({ service }) => service)
    .filter((service) => source.services?.includes(service) ?? true)
  if (doubted.length === 0) return first
  if (retainedIn(first.sample) <= deeperFactor * maxScanned) return readCalls(source)
  const plan = { services, focus: [...new Set([...focus, ...doubted])], isDeeper: true }
  return readCalls(source, await chooseSample(query, plan))
}

/** The groups for the judge, with the timers of those that seem late. */
export const readGroups = async (read: CallRead): Promise<readonly CallGroup[]> => {
  const { query, deployments, version } = read.source
  const { sampled } = callGroupsIn(read.counts, await read.open(), deployments, read.nowMs)
  const timers = await readTimers(selectLate(sampled, read), query, version)
  return sampled.map((group) => (timers.has(group) ? { ...group, timerSeconds: timers.get(group) } : group))
}

/** The groups that seem late before their timers are known. */
export const findLateGroups = async (read: CallRead): Promise<readonly CallGroup[]> =>
  selectLate(callGroupsIn(read.counts, await read.open(), read.source.deployments, read.nowMs).sampled, read)

const selectLate = (all: readonly CallGroup[], read: CallRead): readonly CallGroup[] =>
  byHandler(all, read).flatMap(({ groups, releaseSeconds }) => lateGroups(groups, releaseSeconds))

/** The rows of calls with one of these statuses that are paused or have not moved for a moment. */
export const idleIn = (
  counts: readonly CountRow[],
  ...statuses: readonly InvocationStatus[]
): readonly CountRow[] =>
  counts.filter(
    ({ status, first_ms: ms }) =>
      statuses.some((one) => one === status) && (status === 'paused' || ms >= freshSeconds * 1_000),
  )

/** The rows with estimates that add up to the ended calls which Restate counts for each service. */
const withEstimates = (rows: readonly CountRow[], sample: CallSample | undefined): readonly CountRow[] =>
  sample === undefined
    ? rows
    : [...Map.groupBy(rows, ({ service }) => service)].flatMap(([service, own]) => {
        const ended = own.filter(({ status }) => status === 'completed')
        const sum = ended.reduce((all, { count, estimate = count }) => all + estimate, 0)
        const factor = (sample.retained.get(service) ?? sum) / sum
        return own.map(({ estimate = 0, ...row }) =>
          row.status === 'completed'
            ? { ...row, estimate: Math.max(Math.round(estimate * factor), row.count) }
            : row,
        )
      })

const byHandler = (all: readonly CallGroup[], { source: { deployments, release }, nowMs }: CallRead) => {
  const since = new Map([
    ...deployments.flatMap(({ services, createdAt }) => services.map((name) => [name, createdAt] as const)),
    ...(release?.services.map((name) => [name, release.since] as const) ?? []),
  ])
  return [...Map.groupBy(all, handlerKey).values()].map((groups) => {
    const service = groups[0]?.service ?? ''
    const time = since.get(service)
    return {
      service,
      groups,
      releaseSeconds: time === undefined ? Infinity : (nowMs - Date.parse(time)) / 1_000,
    }
  })
}
