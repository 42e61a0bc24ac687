/**
 * Looks up where open calls are. Restate finds calls, journals, locks and state by their IDs and partition keys, without a scan.
 * @packageDocumentation
 */

import { PreflightError } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import { freshSeconds, handlerKey, isOpen, maskText, sqlText } from '@restate-preflight/core/host'
import type { CallGroup, CallPosition, InvocationStatus } from '@restate-preflight/core/model'
import type { Query } from './query-budget.ts'

/** The most calls that each read looks up, and the most keys whose state is measured. */
const [maxExamples, maxKeys] = [50, 5]

/** The groups with the positions of their examples. The oldest and the newest calls of each handler come first. Without an answer, the groups stay as they are. */
export const withPositions = async (
  groups: readonly CallGroup[],
  query: Query,
  version: string,
): Promise<readonly CallGroup[]> => {
  const lasting = groups
    .filter((group) => isOpen(group) && group.error === undefined && group.seconds >= freshSeconds)
    .sort((a, b) => b.seconds - a.seconds)
  const ids = [...Map.groupBy(lasting, (group) => `${handlerKey(group)} ${group.state}`).values()]
    .flatMap((own) =>
      own.map(({ example }, index) => ({ example, turn: Math.min(index, own.length - index - 0.5) })),
    )
    .sort((a, b) => a.turn - b.turn)
    .flatMap(({ example }) => example ?? [])
  try {
    const positions = await readCallPositions(ids.slice(0, maxExamples), query, version)
    return groups.map((group) => {
      const position = positions.get(group.example ?? '')
      return position === undefined ? group : { ...group, position }
    })
  } catch (error) {
    if (PreflightError.is(error)) return groups
    throw error
  }
}

/** The positions of these calls. Those that have ended meanwhile are missing. */
export const readCallPositions = async (
  ids: readonly string[],
  query: Query,
  version: string,
): Promise<ReadonlyMap<string, CallPosition>> => {
  if (ids.length === 0) return new Map()
  const readCalls = (wanted: readonly string[]) =>
    query<CallRow>(positionsQuery(wanted, hasAbility(version, 'scheduler')))
  const rows = await readCalls(ids)
  const queues = [...Map.groupBy(rows.filter(waitsForKey), keyOf).values()]
    .sort((a, b) => b.length - a.length)
    .flatMap((own) => own.slice(0, 1))
    .slice(0, maxKeys)
  const keys =
    queues.length === 0 ? [] : await query<KeyRow>(keysQuery(queues, hasAbility(version, 'queue-counters')))
  const byKey = new Map(keys.map((row) => [keyOf(row), row]))
  const holderIds = keys.flatMap(({ holder }) => holder ?? [])
  const holders = new Map(rows.map((row) => [row.id, row]))
  if (holderIds.some((id) => !holders.has(id)))
    for (const row of await readCalls(holderIds)) holders.set(row.id, row)
  return new Map(
    rows.map((row) => {
      const key = byKey.get(keyOf(row))
      return [row.id, positionIn(row, key, holders.get(key?.holder ?? ''))]
    }),
  )
}

interface Keyed {
  readonly service: string
  readonly partition_key: string
}

interface KeyRow extends Keyed {
  readonly holder?: string
  readonly bytes: number
}

interface CallRow extends Keyed {
  readonly id: string
  readonly handler: string
  readonly status:
    Exclude<InvocationStatus, 'pending' | 'ready' | 'running' | 'backing-off'> | 'inboxed' | 'invoked'
  readonly in_flight?: boolean
  readonly key?: string
  /** What the SDK has last reported that it waits for, as JSON. */
  readonly future?: string
  readonly blocked_on?: string
  readonly blocked_on_json?: string
  /** The latest commands without a result, the newest first, and the last entry of the journal. */
  readonly pending?: readonly string[]
  readonly last_entry?: string
  readonly last_entry_ms?: number
  readonly last_step?: string
  /** The entries of the latest steps. */
  readonly steps?: readonly string[]
  /** When these steps and the latest timers began, the newest first. */
  readonly step_times?: readonly number[]
  readonly sleep_times?: readonly number[]
  readonly now_ms: number
}

/** The commands that a call can wait for, as `entry_lite_json` has them. */
interface JournalCommand {
  readonly Run?: { readonly name?: string }
  readonly Sleep?: { readonly wake_up_time: number }
  readonly GetPromise?: { readonly key: string }
  readonly AttachInvocation?: object
  readonly Call?: {
    readonly invocation_id: string
    readonly invocation_target: Readonly<Record<string, { readonly name: string; readonly handler: string }>>
  }
}

const keyOf = ({ service, partition_key: key }: Keyed): string => `${service} ${key}`

const waitsForKey = ({ status, key, blocked_on: resource = 'lock' }: CallRow): boolean =>
  status === 'inboxed' && key !== undefined && resource === 'lock'

const named = (kind: CallPosition['kind'], name: string | null | undefined): CallPosition =>
  name ? { kind, name: maskText(name).slice(0, 100).toWellFormed() } : { kind }

const positionIn = (row: CallRow, key?: KeyRow, holder?: CallRow): CallPosition => {
  const { status, blocked_on: resource = 'lock' } = row
  if (status === 'paused') return { kind: 'pause' }
  if (status === 'suspended' || row.in_flight === true)
    return { ...positionInJournal(row), ...findLastRound(row) }
  if (waitsForKey(row))
    return {
      ...named('key', row.key),
      ...(key?.holder !== undefined && { awaitedCall: key.holder }),
      ...(key && { stateBytes: key.bytes }),
      ...(holder && describeHolder(holder)),
    }
  if (resource === 'lock') return { kind: 'queue' }
  const { blocked_rule: rule } = JSON.parse(row.blocked_on_json ?? '{}') as { blocked_rule?: string | null }
  return { ...named('limit', rule), resource }
}

/** A call that has just taken a step does not explain its queue. */
const standstillMs = 5_000

const describeHolder = (row: CallRow): Pick<CallPosition, 'holder'> => {
  const { handler, status, now_ms: nowMs, last_entry_ms: lastMs = nowMs } = row
  if ((status !== 'suspended' && row.in_flight !== true) || nowMs - lastMs < standstillMs) return {}
  return { holder: { handler, ...positionInJournal(row) } }
}

/** A timer next to another wait is its timeout. Signals below 16 belong to Restate, such as the cancellation. */
const positionInJournal = (row: CallRow): CallPosition => {
  const { status, future, pending = [], last_entry: last = '' } = row
  const inCode = named('code', row.last_step)
  const step = commandsIn(pending).Run
  if (step !== undefined) return named('step', step.name)
  // Restate keeps the report of a wait after its result has arrived.
  const [, arrived] = /"id":(\{"(?:CompletionId":\d+|SignalIndex":\d{2,})\})/.exec(last) ?? []
  if (status !== 'suspended' && arrived !== undefined && future?.includes(arrived) === true) return inCode
  const { Call, AttachInvocation, GetPromise, Sleep } = commandsIn(
    pending.filter((entry) => future?.includes(`"CompletionId":${completion.exec(entry)?.[1]}}`) ?? true),
  )
  const [target] = Object.values(Call?.invocation_target ?? {})
  if (Call && target)
    return { ...named('call', `${target.name}/${target.handler}`), awaitedCall: Call.invocation_id }
  if (AttachInvocation) return { kind: 'call' }
  const [signal, name = 'null'] =
    /"SignalIndex":\d{2,}|"SignalName":("(?:[^"\\]|\\.)*")/.exec(future ?? '') ?? []
  if (GetPromise ?? signal) return named('signal', GetPromise?.key ?? (JSON.parse(name) as string | null))
  if (Sleep)
    return {
      ...named('timer', repeatedStep(row)),
      dueSeconds: Math.round((Sleep.wake_up_time - row.now_ms) / 1_000) || 0,
    }
  return status === 'suspended' ? { kind: 'signal' } : inCode
}

const minRounds = 3

/** The last step, if the call has taken it at least three times. */
const repeatedStep = ({ steps = [] }: CallRow): string | undefined => {
  const names = steps.map((entry) => commandsIn([entry]).Run?.name)
  return names.filter((name) => name === names[0]).length >= minRounds ? names[0] : undefined
}

/** A round lasts from one beginning of a step that repeats to the next. A loop without such a step has its timers. */
const findLastRound = (row: CallRow): Pick<CallPosition, 'lastRound'> => {
  const { steps = [], step_times: stepTimes = [], sleep_times: sleepTimes = [], now_ms: nowMs } = row
  const name = repeatedStep(row)
  const times = name
    ? stepTimes.filter((_, index) => commandsIn(steps.slice(index, index + 1)).Run?.name === name)
    : sleepTimes
  const [endMs, startMs] = times
  if (times.length < minRounds || endMs === undefined || startMs === undefined) return {}
  return { lastRound: { seconds: (endMs - startMs) / 1_000, ageSeconds: (nowMs - startMs) / 1_000 } }
}

/** The first command of each kind. */
const commandsIn = (entries: readonly string[]): JournalCommand =>
  entries.reduce<JournalCommand>(
    (all, entry) => ({ ...(JSON.parse(entry) as { Command?: JournalCommand }).Command, ...all }),
    {},
  )

/** The number that a command shares with its result. */
const completion = /"(?:result_completion_id|completion_id|CompletionId)":(\d+)/

const positionsQuery = (ids: readonly string[], hasScheduler: boolean): string => {
  const wanted = `id IN (${ids.map(sqlText).join(', ')})`
  return `-- restate-preflight: positions
    WITH entries AS (
      SELECT id, index, entry_type, entry_lite_json AS entry, CAST(appended_at AS BIGINT) AS appended,
        count(*) OVER (PARTITION BY id, regexp_match(entry_lite_json, '${completion.source}')[1]) = 1 AS is_alone
      FROM sys_journal WHERE ${wanted}
    ), journals AS (
      SELECT id AS owner, last_value(entry ORDER BY index) AS last_entry, max(appended) AS last_entry_ms,
        regexp_match(last_value(entry ORDER BY index) FILTER (WHERE entry_type = 'Command: Run'), '"name":"([^"\\\\]*)')[1] AS last_step,
        array_slice(array_agg(entry ORDER BY index DESC) FILTER (WHERE entry_type = 'Command: Run'), 1, 10) AS steps,
        array_slice(array_agg(appended ORDER BY index DESC) FILTER (WHERE entry_type = 'Command: Run'), 1, 10) AS step_times,
        array_slice(array_agg(appended ORDER BY index DESC) FILTER (WHERE entry_type = 'Command: Sleep'), 1, ${minRounds}) AS sleep_times,
        array_slice(array_agg(entry ORDER BY index DESC) FILTER (WHERE is_alone AND entry ~ '^."Command":."(Run|Sleep|Call|GetPromise|AttachInvocation)"'), 1, 10) AS pending
      FROM entries GROUP BY 1
    )
    SELECT c.id, c.status, in_flight, target_service_name AS service, target_handler_name AS handler, left(target_service_key, 100) AS key,
      CAST(c.partition_key AS VARCHAR) AS partition_key, last_entry, last_entry_ms, last_step, steps, step_times, sleep_times, pending, CAST(now() AS BIGINT) / 1000000 AS now_ms
      ${hasScheduler ? ', coalesce(suspended_waiting_future_json, last_awaiting_on_future_json) AS future, blocked_on, blocked_on_json' : ''}
    FROM (SELECT * FROM sys_invocation_status WHERE ${wanted} AND status <> 'completed') c
    LEFT JOIN sys_invocation_state s ON s.id = c.id LEFT JOIN journals ON owner = c.id
    ${hasScheduler ? 'LEFT JOIN sys_scheduler q ON q.id = c.vqueue_id' : ''}`
}

/** It reads the lengths of the state, and no value. */
const keysQuery = (keys: readonly Keyed[], hasLocks: boolean): string => {
  const wanted = `partition_key IN (${keys.map(({ partition_key: key }) => BigInt(key)).join(', ')})`
  const holders = hasLocks
    ? "split_part(lock_name, '/', 1) AS service, acquired_by AS holder FROM sys_locks"
    : 'service_name AS service, invocation_id AS holder FROM sys_keyed_service_status'
  return `-- restate-preflight: keys
    SELECT CAST(partition_key AS VARCHAR) AS partition_key, service, min(holder) AS holder, sum(bytes) AS bytes FROM (
      SELECT partition_key, 0 AS bytes, ${holders} WHERE ${wanted}
      UNION ALL SELECT partition_key, CAST(value_length AS BIGINT), service_name, NULL FROM state WHERE ${wanted}
    ) GROUP BY 1, 2`
}
