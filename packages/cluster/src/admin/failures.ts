import type { Deployment, DeploymentFailure, FailingCalls } from '@restate-preflight/core/model'
import { type CountRow, handlerKey } from './counts.ts'
import { errorText } from './error-text.ts'
import { freshSeconds } from './outcome-queries.ts'
import { type FailureSpan, secondsSince, utcMs, vagueError } from './queries.ts'

/** A row of `queries.failing`. */
export interface FailingRow {
  readonly service: string
  readonly handler: string
  readonly deployment?: string
  readonly count: number
  readonly example: string
  readonly now: string
  readonly is_paused: boolean
  readonly code?: string
  readonly since: string
  readonly newest: readonly string[]
  readonly partition_keys: readonly (string | null)[]
  readonly lately: number
  readonly is_requested: boolean
  /** The beginning of a JSON string, without the quotes. */
  readonly escaped_message?: string
  readonly last_failure?: string
  readonly queued?: number
  /** When the last attempt of any of the calls failed. Restate does not always show where it ran. */
  readonly attempted?: string
  readonly attempted_on?: string
}

/** What else is known about the calls of the rows. */
export interface FailureContext {
  /** Oldest first. */
  readonly deployments: readonly Deployment[]
  /** The keys of the handlers whose successful calls were mostly retried too. */
  readonly usuallyRetried: ReadonlySet<string>
  readonly recovering: ReadonlySet<FailingRow>
  /** Whether the server reports refused connections as closed streams. */
  readonly hidesRefusals: boolean
}

export const failingCallsIn = (
  rows: readonly FailingRow[],
  context: FailureContext,
): readonly FailingCalls[] => {
  const kindOf = kindsIn(rows, context.hidesRefusals)
  return rows.map((row) => {
    const { service, handler, deployment = null, count, example } = row
    const ageOf = (time: string): number => Math.max(secondsSince(time, row.now), 0)
    const [message, kind, failedOn] = [
      messageOf(row),
      kindOf(row),
      earlierDeployment(row, context.deployments),
    ]
    const isPolling = isThrown(row) && (row.is_requested || context.usuallyRetried.has(handlerKey(row)))
    return {
      service,
      handler,
      deployment,
      count,
      example,
      status: row.is_paused ? 'paused' : 'retrying',
      code: row.code ?? null,
      reason: message === undefined ? null : errorText(message),
      oldestSeconds: ageOf(row.since),
      newestSeconds: row.newest.map(ageOf),
      queued: row.queued ?? 0,
      ...(isPolling && { isPolling }),
      ...(kind !== undefined && { kind }),
      ...(failedOn !== undefined && { failedOn }),
      ...(context.recovering.has(row) && { isRecovering: true }),
      partitionKeys: row.partition_keys.flatMap((key) => (key === null ? [] : roughly(key))),
    }
  })
}

/** Whether the calls are retried because their handler has thrown an error. */
export const isThrown = ({ code, is_paused: isPaused }: FailingRow): boolean => code === 'RT0007' && !isPaused

/**
 * The time in which the calls failed, if their handler has succeeded after it and is not known to have succeeded within it. Without a
 * success in that time, the handler was down and is back. Otherwise, these calls fail for a reason of their own. `ofHandler`
 * has the counts of its successes.
 */
export const spanBeforeSuccess = (row: FailingRow, ofHandler: readonly CountRow[]): FailureSpan | null => {
  if (row.is_paused || row.attempted === undefined) return null
  const { service, handler, deployment } = row
  // Calls that had started before a fault can succeed a moment after it.
  const [fromMs, toMs] = [utcMs(row.since) + freshSeconds * 1_000, utcMs(row.attempted)]
  const successes = ofHandler
    .filter((one) => deployment === undefined || one.deployment === deployment)
    .flatMap(({ first_ms: first, last_ms: last, now }) => [utcMs(now) - first, utcMs(now) - last])
  return fromMs < toMs &&
    successes.some((ms) => ms > toMs) &&
    !successes.some((ms) => ms > fromMs && ms < toMs)
    ? { service, handler, deployment, fromMs, toMs }
    : null
}

const messageOf = ({ escaped_message: escaped, last_failure: failure }: FailingRow): string | undefined =>
  escaped === undefined ? failure : unescaped(escaped)

/** The server shortens the text, possibly in the middle of an escape sequence. */
const unescaped = (text: string): string =>
  JSON.parse(`"${/^(?:[^\\]|\\u[0-9a-f]{4}|\\[^u])*/i.exec(text)?.[0]}"`) as string

/** Restate gives most failures of a request the code RT0010, so only their texts differ. The first match applies. */
const kinds: readonly (readonly [code: string, text: RegExp, DeploymentFailure])[] = [
  ['RT0012', /status code: 40[137]\b/, 'denied'],
  ['RT0010', /AccessDenied|minting GCP ID token/, 'denied'],
  ['RT0010', /temporary unavailable '\d+/, 'unavailable'],
  ['RT0010', /reading the response body|stream error/, 'broken'],
  [
    'RT0010',
    /unable to reach|connection refused|timed out|keep-alive timeout|unreachable|no route|dns|lookup|resolve|tls|certificate|dispatch failure/i,
    'unreachable',
  ],
  ['RT0010', /./, 'broken'],
]

/**
 * If a request fails while Restate still writes it, the error can be only that its stream was closed. Other calls then show the reason.
 * Restate 1.6 reports most refused connections in this way.
 */
const kindsIn = (rows: readonly FailingRow[], hidesRefusals: boolean) => {
  const isVague = (row: FailingRow) => vagueError.test(messageOf(row) ?? '')
  const ownKind = (row: FailingRow) => {
    const text = messageOf(row)?.replace(/error when calling '\S*'/, '') ?? ''
    return kinds.find(([code, pattern]) => code === row.code && pattern.test(text))?.[2]
  }
  const clear = Map.groupBy(
    rows.filter((row) => !row.is_paused && !isVague(row) && ownKind(row) !== undefined),
    ({ service }) => service,
  )
  return (row: FailingRow): DeploymentFailure | undefined => {
    if (row.code !== 'RT0010' || !isVague(row)) return ownKind(row)
    const other = clear.get(row.service)?.find(({ deployment }) => deployment === row.deployment)
    return other === undefined ? (hidesRefusals ? 'unreachable' : 'broken') : ownKind(other)
  }
}

/** Where calls without a pin have failed, unless that is the latest deployment of their service. Null if it was removed. */
const earlierDeployment = (row: FailingRow, all: readonly Deployment[]): string | null | undefined => {
  const { service, deployment, attempted, attempted_on: id } = row
  if (deployment !== undefined || attempted === undefined || messageOf(row) === undefined) return undefined
  const own = all.filter(({ services }) => services.includes(service))
  // An attempt to connect can begin before a registration, and fail after it.
  const named = errorText(messageOf(row) ?? '').replace('***@', '')
  const used =
    id === undefined
      ? (own.findLast(({ address }) => named.includes(`error when calling '${address}'`)) ??
        own.findLast(({ createdAt }) => Date.parse(createdAt) <= utcMs(attempted)))
      : own.find((one) => one.id === id)
  return used === own.at(-1) ? undefined : (used?.id ?? null)
}

/** A partition key is a hash of the key of the user. Its first 16 bits show the partition, but not that key. */
const roughly = (partitionKey: string): string => String((BigInt(partitionKey) >> 48n) << 48n)
