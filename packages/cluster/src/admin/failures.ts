import { compareText } from '@restate-preflight/core'
import { countOf, freshSeconds, handlerKey, maskAddress } from '@restate-preflight/core/host'
import type { CallState, Deployment, DeploymentFailure, FailingCalls } from '@restate-preflight/core/model'
import { type CountRow, type GroupRow, type HandlerRow, secondsOf, successesBy } from './counts.ts'
import { errorText } from './error-text.ts'
import { maxIds, vagueError } from './outcome-queries.ts'
import { utcMs } from './queries.ts'

/** The columns of `openQuery` that describe a failure. */
export interface FailingRow extends HandlerRow, Pick<GroupRow, 'retention'> {
  readonly state: CallState
  readonly count: number
  readonly example: string
  readonly ids?: readonly string[]
  readonly code?: string
  readonly error_status?: number
  /** When the first call and the 20 last calls began to fail or last moved, in milliseconds since the epoch. */
  readonly first_since: number
  readonly newest: readonly number[]
  readonly partition_keys: readonly string[]
  /** The beginning of a JSON string, without the quotes. */
  readonly escaped_message?: string
  readonly escaped_step?: string
  readonly last_failure?: string
  readonly queued?: number
  readonly resumed?: 'waiting' | 'failed'
  /** When the last attempt of any of the calls failed. Restate does not always show where it ran. */
  readonly attempted?: string
  readonly attempted_on?: string
}

/** What else is known about the calls of the rows. */
export interface FailureContext {
  /** Oldest first. */
  readonly deployments: readonly Deployment[]
  readonly counts: readonly CountRow[]
  readonly nowMs: number
  /** Whether the server reports refused connections as closed streams. */
  readonly hidesRefusals: boolean
}

/** The calls that are retried or paused, by handler, deployment and error code. */
export const failingCallsIn = (
  open: readonly FailingRow[],
  context: FailureContext,
): readonly FailingCalls[] => {
  const keyOf = (row: FailingRow) =>
    `${handlerKey(row)} ${row.deployment ?? '~'} ${row.state === 'paused'} ${row.code ?? '~'} ${row.resumed ?? ''}`
  const rows = [...Map.groupBy(open.filter(isFailing), keyOf)]
    .sort(([a], [b]) => compareText(a, b))
    .map(([, same]) => same.sort((a, b) => a.first_since - b.first_since).reduce(merged))
  const kindOf = kindsIn(rows, context.hidesRefusals)
  const successes = successesBy(context.counts, handlerKey)
  const ageOf = (ms: number): number => secondsOf(context.nowMs - ms)
  return rows.map((row) => {
    const { service, handler, deployment = null, count, example } = row
    const [message, kind, failedOn] = [
      readLastError(row),
      kindOf(row),
      earlierDeployment(row, context.deployments),
    ]
    const own = successes.get(handlerKey(row)) ?? []
    return {
      service,
      handler,
      deployment,
      count,
      example,
      ...(row.ids?.length === count && { ids: row.ids.toSorted() }),
      status: row.state === 'paused' ? 'paused' : 'retrying',
      code: row.code ?? null,
      reason: message === undefined ? null : errorText(message),
      ...stepOf(row),
      oldestSeconds: ageOf(row.first_since),
      newestSeconds: row.newest.map(ageOf),
      queued: row.queued ?? 0,
      ...(isPolling(row, own) && { isPolling: true }),
      ...(kind !== undefined && { kind }),
      ...(failedOn !== undefined && { failedOn }),
      ...(isRecovering(row, own, context.nowMs) && { isRecovering: true }),
      ...(row.resumed === 'failed' && { hasFailedAgain: true }),
      ...(row.retention !== undefined && { lacksJournal: true }),
      partitionKeys: row.partition_keys.map(roughly),
    }
  })
}

/** Whether the calls are retried or paused. */
export const isFailing = ({ state }: FailingRow): boolean => state === 'retrying' || state === 'paused'

/** Both rows as one, with the last clear error. */
const merged = (older: FailingRow, newer: FailingRow): FailingRow => {
  const rank = (row: FailingRow) =>
    isVague(row) || row.attempted === undefined ? -Number(isVague(row)) : utcMs(row.attempted)
  return {
    ...(rank(older) > rank(newer) ? older : newer),
    count: older.count + newer.count,
    queued: (older.queued ?? 0) + (newer.queued ?? 0),
    example: older.example,
    ...((older.retention ?? newer.retention) !== undefined && { retention: 'nothing' }),
    ids: [...(older.ids ?? []), ...(newer.ids ?? [])].slice(0, maxIds),
    first_since: older.first_since,
    newest: [...newer.newest, ...older.newest].sort((a, b) => b - a).slice(0, 20),
    partition_keys: [...newer.partition_keys, ...older.partition_keys].slice(0, 20),
  }
}

const isVague = (row: FailingRow): boolean => vagueError.test(readLastError(row) ?? '')

const isPolling = (
  { state, code, error_status: status = 500 }: FailingRow,
  successes: readonly CountRow[],
): boolean => {
  const polled = successes.filter(({ erred, steps }) => erred !== undefined && steps > 0)
  return (
    state === 'retrying' && code === 'RT0007' && (status < 500 || 4 * countOf(polled) > countOf(successes))
  )
}

/** Whether the handler was down while these calls failed, and has succeeded since. Otherwise, they fail for a reason of their own. */
const isRecovering = (row: FailingRow, successes: readonly CountRow[], nowMs: number): boolean => {
  if (row.state === 'paused' || row.attempted === undefined) return false
  // Calls that had started before a fault can succeed a moment after it.
  const [fromMs, toMs] = [row.first_since + freshSeconds * 1_000, utcMs(row.attempted)]
  const since = successes
    .filter(({ deployment }) => row.deployment === undefined || deployment === row.deployment)
    .flatMap(({ first_ms: first, last_ms: last }) => [nowMs - first, nowMs - last])
    .filter((ms) => ms > fromMs)
  return fromMs < toMs && since.length > 0 && since.every((ms) => ms > toMs)
}

/** The text of the last error; undefined if an operator has paused a call without one. */
export const readLastError = ({
  escaped_message: escaped,
  last_failure: failure,
}: FailingRow): string | undefined => (escaped === undefined ? failure : unescaped(escaped))

/** The step that has failed, if the error was thrown in a step with a name. */
export const stepOf = ({
  escaped_step: step,
}: Pick<FailingRow, 'escaped_step'>): Pick<FailingCalls, 'step'> =>
  step === undefined ? {} : { step: errorText(unescaped(step)) }

/** The server shortens the text, possibly in the middle of an escape sequence. */
export const unescaped = (text: string): string =>
  JSON.parse(`"${/^(?:[^\\]|\\u[0-9a-f]{4}|\\[^u])*/i.exec(text)?.[0]}"`) as string

/** Restate gives most failures of a request the code RT0010, so only their texts differ. The first match applies. */
const kinds: readonly (readonly [code: string, text: RegExp, DeploymentFailure])[] = [
  ['RT0012', /status code: 40[137]\b/, 'denied'],
  ['RT0010', /AccessDenied|minting GCP ID token/, 'denied'],
  ['RT0010', /temporary unavailable '\d+/, 'unavailable'],
  ['RT0010', /reading the response body|stream error/, 'broken'],
  [
    'RT0010',
    /unable to reach|connection refused|timed out|(?:connect|keep-alive) timeout|unreachable|no route|dns|lookup|resolve|tls|certificate|dispatch failure/i,
    'unreachable',
  ],
  ['RT0010', /./, 'broken'],
]

/**
 * If a request fails while Restate still writes it, the error can be only that its stream was closed. Other calls then show the reason.
 * Restate 1.6 reports most refused connections in this way.
 */
const kindsIn = (rows: readonly FailingRow[], hidesRefusals: boolean) => {
  const ownKind = (row: FailingRow) => {
    const text = readLastError(row)?.replace(/error when calling '\S*'/, '') ?? ''
    return kinds.find(([code, pattern]) => code === row.code && pattern.test(text))?.[2]
  }
  const clear = Map.groupBy(
    rows.filter((row) => row.state !== 'paused' && !isVague(row) && ownKind(row) !== undefined),
    ({ service }) => service,
  )
  return (row: FailingRow): DeploymentFailure | undefined => {
    if (row.code !== 'RT0010' || !isVague(row)) return ownKind(row)
    const other = clear.get(row.service)?.find(({ deployment }) => deployment === row.deployment)
    return other === undefined ? (hidesRefusals ? 'unreachable' : 'broken') : ownKind(other)
  }
}

/** Where calls without a pin, or calls that were moved, have failed, unless that is the latest deployment of their service. Null if it was removed. */
export const earlierDeployment = (row: FailingRow, all: readonly Deployment[]): string | null | undefined => {
  const { service, deployment, attempted, attempted_on: id } = row
  if (attempted === undefined || readLastError(row) === undefined) return undefined
  const own = all.filter(({ services }) => services.includes(service))
  const latestAt = (ms: number) => own.findLast(({ createdAt }) => Date.parse(createdAt) <= ms)
  if (deployment !== undefined) {
    const first = latestAt(row.first_since)
    const wasMoved = row.resumed === 'waiting' && deployment === own.at(-1)?.id && first?.id !== deployment
    return wasMoved ? (first?.id ?? null) : undefined
  }
  // An attempt to connect can begin before a registration, and fail after it.
  const named = maskAddress(/error when calling '(\S*)'/.exec(readLastError(row) ?? '')?.[1] ?? '')
  const used =
    id === undefined
      ? (own.findLast(({ address }) => address === named) ?? latestAt(utcMs(attempted)))
      : own.find((one) => one.id === id)
  return used === own.at(-1) ? undefined : (used?.id ?? null)
}

/** A partition key is a hash of the key of the user. Its first 16 bits show the partition, but not that key. */
const roughly = (partitionKey: string): string => String((BigInt(partitionKey) >> 48n) << 48n)
