import type { ErrorRecord } from '@restate-preflight/core'
import {
  isReplayed,
  type ReplaySelection,
  type Manifest,
  type PinnedCall,
  type Replayer,
  toErrorRecord,
} from '@restate-preflight/core/host'
import { abortCause } from '@restate-preflight/engine'
import { judgeJournal } from './judge-journal.ts'
import { doesNotFit, leftReplay, type Replayed, type ReplayedCall, unknown } from './outcome.ts'
import { untestedSdk } from './sdks.ts'

export interface ReplayOptions {
  /** Of the copy, without secrets. */
  readonly address: string
  /** Without a deployment and services, the services of the copy are selected. */
  readonly selection: ReplaySelection
  readonly limit: number
  readonly allowsUntestedSdk: boolean
  readonly signal: AbortSignal
  readonly onProgress?: ((done: number, all: number) => void) | undefined
}

/** What a replay has found, as far as it came. */
export interface ReplayResults {
  readonly manifest: Manifest | null
  /** The selected calls that have not ended in the meantime. */
  readonly open: number
  /** The number of open calls whose sequences of steps were not compared. */
  readonly unlisted: number
  /** One for each call of the sample. */
  readonly replayed: readonly Replayed[]
  readonly error: ErrorRecord | null
}

export const notStarted = (error: ErrorRecord, manifest: Manifest | null = null): ReplayResults => ({
  manifest,
  open: 0,
  unlisted: 0,
  replayed: [],
  error,
})

/** Replays a sample of the selected calls. Never rejects. */
export const replayCalls = async (replayer: Replayer, options: ReplayOptions): Promise<ReplayResults> => {
  const { deployment, services } = options.selection
  let manifest: Manifest | null = null
  try {
    manifest = await replayer.discover()
    const offered = manifest.services.map(({ name }) => name)
    const { count, calls } = await replayer.pinnedCalls({
      deployment,
      services: services ?? (deployment === undefined ? offered : undefined),
    })
    const sample = sampleOf(calls, options.limit)
    const { outcomes, error } = await judgeAll(replayer, manifest, sample, options)
    const replayed = sample.flatMap((call) => {
      const outcome = outcomes.get(call.id) ?? notReplayed(options.signal)
      return outcome === 'ended' ? [] : [{ call, outcome }]
    })
    const open = count - (sample.length - replayed.length)
    return { manifest, open, unlisted: count - calls.length, replayed, error }
  } catch (error) {
    return notStarted(toErrorRecord(error), manifest)
  }
}

const notReplayed = (signal: AbortSignal): ReplayedCall =>
  abortCause(signal) === 'deadline'
    ? unknown('timed-out', 'not replayed before the run timed out')
    : unknown('not-replayed', 'not replayed')

const concurrency = 8

const judgeAll = async (
  replayer: Replayer,
  manifest: Manifest,
  sample: readonly PinnedCall[],
  { address, allowsUntestedSdk, signal, onProgress }: ReplayOptions,
) => {
  const outcomes = new Map<string, ReplayedCall | 'ended'>()
  for (const call of sample) {
    const outcome = judgeByManifest(call, manifest)
    if (outcome !== undefined) outcomes.set(call.id, outcome)
  }
  const wanted = sample.filter(({ id }) => !outcomes.has(id))
  const isTested = isReplayed(manifest.sdk)
  if (wanted.length > 0 && !isTested && !allowsUntestedSdk)
    return { outcomes, error: toErrorRecord(untestedSdk(manifest.sdk, address)) }
  let hasLeftReplay = false
  const isOver = () => hasLeftReplay || signal.aborted
  try {
    for await (const batch of replayer.journals(wanted)) {
      const queue = batch.values()
      const work = async () => {
        for (const [call, read] of queue) {
          if (isOver()) return
          if (read.kind === 'ended') outcomes.set(call.id, 'ended')
          else {
            const outcome =
              read.kind === 'read' ? await judgeJournal(read.journal) : unknown('journal-unread', read.reason)
            if (outcome === leftReplay) hasLeftReplay = true
            if (outcome.verdict !== 'unknown' || outcome === leftReplay || !signal.aborted)
              outcomes.set(call.id, outcome)
          }
          onProgress?.(outcomes.size, sample.length)
        }
      }
      // If an untested SDK executes a step, it does so for one call only.
      await Promise.all(Array.from({ length: isTested ? concurrency : 1 }, work))
      if (isOver()) return { outcomes, error: null }
    }
    // A running call may have been read just before its own code ended it with the same error.
    const failing = wanted.filter(({ id }) => isFailing(outcomes.get(id)))
    for await (const batch of replayer.journals(failing))
      for (const [{ id }, { kind }] of batch) if (kind === 'ended') outcomes.set(id, 'ended')
    return { outcomes, error: null }
  } catch (error) {
    return { outcomes, error: toErrorRecord(error) }
  }
}

const isFailing = (outcome: ReplayedCall | 'ended' | undefined): boolean =>
  outcome !== 'ended' && outcome?.cause === 'fails'

const judgeByManifest = (
  { service, handler, protocol }: PinnedCall,
  { services, minProtocol, maxProtocol }: Manifest,
): ReplayedCall | undefined => {
  const handlers = services.find(({ name }) => name === service)?.handlers
  if (handlers?.some(({ name }) => name === handler) !== true)
    return doesNotFit(
      'handler-gone',
      `the code does not have this ${handlers === undefined ? 'service' : 'handler'}`,
    )
  if (protocol >= minProtocol && protocol <= maxProtocol) return undefined
  return doesNotFit(
    'protocol',
    `the journal has version ${protocol} of the service protocol, and the SDK supports ${minProtocol} to ${maxProtocol}`,
  )
}

/** One call of each distinct sequence of steps, however many there are, and then more of each in turn until there are `limit`. */
const sampleOf = (calls: readonly PinnedCall[], limit: number): readonly PinnedCall[] => {
  const alike = Map.groupBy(calls, ({ service, handler, deployment, protocol, sequence }) =>
    [service, handler, deployment, protocol, sequence].join('/'),
  )
  return [...alike.values()]
    .flatMap((group) => group.map((call, turn) => ({ call, turn })))
    .sort((a, b) => a.turn - b.turn)
    .slice(0, Math.max(limit, alike.size))
    .map(({ call }) => call)
}
