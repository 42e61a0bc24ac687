import {
  clusterSubject,
  type CollectorContext,
  type ErrorCode,
  errorRecord,
  type ErrorRecord,
  type Fact,
  type HttpClient,
  facts,
  type Options,
  PreflightError,
  type Snapshot,
  type SubjectKind,
  valueOf,
} from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import {
  type Collector,
  type DeclaredFields,
  errorCodes,
  factOf,
  fileThatCreated,
  instantOf,
  maskText,
  measureJson,
  messageOf,
  messageWithPlace,
  plainJson,
  refuseUnlistedSettings,
  resolveOptions,
  toErrorRecord,
} from '@restate-preflight/core/host'
import type { PlannedCollector } from '../plugins/planned-collector.ts'
import { TimeLimitReached, withTimeLimit } from '../judge/time-limit.ts'
import { withDeadline } from '../with-deadline.ts'

/** The HTTP client of one collector, as the host opens it. */
export interface OpenedClient extends AsyncDisposable {
  readonly client: HttpClient
  redact(value: Json, fields: DeclaredFields): Json
  /** Also shortens the text. Shortening first could leave half of a secret. */
  redactText(text: string): string
}

export type OpenClient = (wanted: {
  /** The id of the fact. */
  readonly fact: string
  readonly snapshot: Snapshot
  readonly signal: AbortSignal
}) => OpenedClient | Promise<OpenedClient>

interface CollectorEnvironment {
  readonly snapshot: Snapshot
  readonly signal: AbortSignal
  readonly openClient: OpenClient
  readonly now: () => number
}

export interface CollectedOwn {
  readonly fact: string
  readonly bySubject: Record<string, Fact<Json>>
}

type Context = CollectorContext<Collector['facts'], Options>

const mostMs = 60_000
/** How long a collector may run before it first awaits something. After that, nothing can interrupt it. */
const synchronousMs = 2_000
const maxBytes = 256 << 10
/** Snapshots and reports contain the value, and may have 100 levels. */
const maxDepth = 80
const maxReasonLength = 2_000
const maxAtOnce = 8

/** Reads a custom fact for all its subjects. Never rejects: afterwards, each subject has a fact, collected or unavailable. */
export const collectOwn = async (
  { collector, options }: PlannedCollector,
  { snapshot, signal, openClient, now }: CollectorEnvironment,
): Promise<CollectedOwn> => {
  const { id, per } = collector.fact
  const askedAt = instantOf(now())
  const subjects = subjectsOf(per, snapshot)
  const limitMs = Math.min(collector.timeoutMs, mostMs)
  const atOnceMs = Math.min(limitMs, synchronousMs)
  const found = new Map<string, ValueOrError>()
  let opened: OpenedClient | undefined
  const run = async (ended: AbortSignal): Promise<null> => {
    const { client, redact } = (opened = await openClient({ fact: id, snapshot, signal: ended }))
    const base = { ...contextBase(collector, options, snapshot), http: client, signal: ended }
    // A collector that never returns blocks everything, so it is not called for other subjects.
    let stuck: ValueOrError | undefined
    const read = async (subject: string): Promise<ValueOrError> => {
      if (stuck !== undefined) return stuck
      try {
        const value = await withTimeLimit(atOnceMs, () => collector.collect({ ...base, subject }))
        return withTimeLimit(atOnceMs, () => keepable(value, collector, redact))
      } catch (error) {
        const kept = { error: reasonOf(id, error) }
        if (error instanceof TimeLimitReached) stuck = kept
        return kept
      }
    }
    // All loops take their next subject from the same iterator.
    const waiting = subjects.values()
    const work = async () => {
      for (const subject of waiting) found.set(subject, await read(subject))
    }
    await Promise.all(Array.from({ length: maxAtOnce }, work))
    return null
  }
  const whenLate = (): ErrorRecord => describeLateness(id, limitMs, signal)
  const failure = await withDeadline<ErrorRecord | null>(run, { limitMs, signal, whenLate }).catch(
    (error: unknown) => reasonOf(id, error),
  )
  const redactText = opened?.redactText ?? ((text: string) => maskText(text).slice(0, maxReasonLength))
  await opened?.[Symbol.asyncDispose]()
  const gaveUpAt = instantOf(now())
  const missing = failure ?? record(errorCodes.invalidCollectorValue, id, `${id} has no value`)
  const bySubject = Object.fromEntries(
    subjects.map((subject): [string, Fact<Json>] => {
      const kept = found.get(subject) ?? { error: missing }
      return 'error' in kept
        ? [subject, { status: 'unavailable', error: redacted(kept.error, redactText), askedAt, gaveUpAt }]
        : [subject, { status: 'collected', value: kept.value, node: null, readAt: gaveUpAt }]
    }),
  )
  return { fact: id, bySubject }
}

const subjectsOf = (per: SubjectKind, snapshot: Snapshot): readonly string[] => {
  switch (per) {
    case 'cluster':
      return [clusterSubject]
    case 'address':
      return snapshot.addresses
    case 'node':
      return snapshot.nodes.map(({ key }) => key)
    case 'partition':
      return (valueOf(snapshot, facts.partitionTable)?.partitions ?? []).map(({ id }) => String(id))
    case 'metadata-key':
      return Object.keys(snapshot.facts[facts.stored.id] ?? {})
  }
}

const contextBase = (
  collector: Collector,
  options: PlannedCollector['options'],
  snapshot: Snapshot,
): Pick<Context, 'options' | 'look'> => ({
  options: resolveOptions(collector.options, options).values,
  look: (name, subject) => {
    const definition = collector.facts[name]
    if (definition === undefined)
      throw new TypeError(
        `${collector.fact.id} uses the fact "${String(name)}" without declaring it in \`facts\``,
      )
    const fact = structuredClone(factOf(snapshot, definition, subject ?? clusterSubject))
    return definition.id === facts.settings.id ? refuseUnlistedSettings(fact) : fact
  },
})

const describeLateness = (id: string, limitMs: number, signal: AbortSignal): ErrorRecord => {
  if (!signal.aborted)
    return record(
      errorCodes.collectorTimedOut,
      id,
      `the collector of ${id} did not finish within ${limitMs} ms`,
    )
  return signal.reason === 'deadline'
    ? record(errorCodes.runTimedOut, id, 'the run timed out before it was collected')
    : record(errorCodes.interrupted, id, 'the run was interrupted before it was collected')
}

type ValueOrError = { readonly value: Json } | { readonly error: ErrorRecord }

/** A copy as JSON, limited in size and without secrets. */
const keepable = (
  value: unknown,
  { fact: { id, plain }, secrets }: Collector,
  redact: OpenedClient['redact'],
): ValueOrError => {
  const refused = (reason: string): ValueOrError => ({
    error: record(errorCodes.invalidCollectorValue, id, `the value of ${id} ${reason}`),
  })
  try {
    const text = plainJson(value)
    if (typeof text !== 'string') return refused('is not JSON')
    if (text.length > maxBytes) return refused(`has ${text.length} characters; the maximum is ${maxBytes}`)
    if (measureJson(text).depth > maxDepth) return refused(`is nested more than ${maxDepth} levels deep`)
    return { value: redact(JSON.parse(text) as Json, { secrets, plain }) }
  } catch (error) {
    return refused(`cannot be stored: ${messageOf(error)}`)
  }
}

/** Errors of the HTTP client are already complete. All others are errors of the collector. */
const reasonOf = (id: string, error: unknown): ErrorRecord => {
  if (PreflightError.is(error)) return toErrorRecord(error)
  if (error instanceof TimeLimitReached)
    return record(errorCodes.collectorTimedOut, id, `${id}: ${error.message}`)
  return record(
    errorCodes.collectorFailed,
    id,
    `the collector of ${id} threw an exception: ${messageWithPlace(error, thisFile)}`,
  )
}

const thisFile = fileThatCreated(new Error('here'))

const record = (code: ErrorCode, id: string, message: string): ErrorRecord =>
  errorRecord(code, { target: id, message, layers: [`collector ${id}`] })

const redacted = (error: ErrorRecord, redactText: (text: string) => string): ErrorRecord => ({
  ...error,
  message: redactText(error.message),
  layers: error.layers.map(redactText),
  target: error.target === null ? null : redactText(error.target),
  ...(error.actions === undefined
    ? {}
    : { actions: error.actions.map(({ text, ...command }) => ({ text: redactText(text), ...command })) }),
})
