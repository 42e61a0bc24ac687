import { setTimeout as delay } from 'node:timers/promises'
import {
  compareContents,
  type MetadataChange,
  type MetadataDiffReport,
  nodesInContents,
} from '@restate-preflight/engine'
import { nodeNames, type ErrorRecord } from '@restate-preflight/core'
import { formatTime, type MetadataContent } from '@restate-preflight/core/host'
import { isStdoutLost } from '../../output/standard-streams.ts'
import type { PlaceContents } from './contents.ts'
import { jsonLine, printable } from '@restate-preflight/reporters/formats'

/** A change, as text and as data. */
export interface WatchedChange {
  readonly text: string
  readonly data: object
}

export interface WatchInput<State> {
  readonly read: () => Promise<State>
  readonly changes: (before: State, after: State) => readonly WatchedChange[]
  /** Called with the first result, before any change. */
  readonly begin: (first: State) => void
  readonly onChange: (change: WatchedChange) => void
  readonly intervalMs: number
  readonly signal: AbortSignal
}

/** Reads repeatedly until the signal fires or stdout is closed. An interrupted read is ignored. */
export const watch = async <State>(watching: WatchInput<State>): Promise<void> => {
  const { read, changes, begin, onChange, intervalMs, signal } = watching
  let last = await read()
  if (signal.aborted) return
  begin(last)
  while (!signal.aborted) {
    await delay(intervalMs, undefined, { signal }).catch(() => undefined)
    if (signal.aborted || isStdoutLost()) return
    const next = await read()
    if (signal.aborted) return
    for (const change of changes(last, next)) onChange(change)
    last = next
  }
}

/** The changed texts, by what they describe. That includes what has disappeared, such as a removed node. */
export const changedPlaces = (
  earlier: ReadonlyMap<string, string>,
  later: ReadonlyMap<string, string>,
): readonly WatchedChange[] =>
  [...new Set([...later.keys(), ...earlier.keys()])].flatMap((place) => {
    const before = earlier.get(place) ?? 'unknown'
    const after = later.get(place) ?? 'not listed'
    return before === after ? [] : [{ text: `${place} ${before} → ${after}`, data: { place, before, after } }]
  })

/** Contents over time. If a key cannot be read for a while, it is later compared with its last known value. */
export interface WatchedContents {
  readonly known: ReadonlyMap<string, MetadataContent | null>
  readonly unread: ReadonlyMap<string, ErrorRecord>
}

export const watchedContents = (
  before: WatchedContents | undefined,
  { contents, unread }: PlaceContents,
): WatchedContents => ({ known: new Map([...(before?.known ?? []), ...contents]), unread })

/** The changes between two reads. `isShown` selects the changes to print. */
export const contentChanges =
  (isShown: (change: MetadataChange) => boolean) =>
  (before: WatchedContents, after: WatchedContents): readonly WatchedChange[] => {
    const name = nodeNames(nodesInContents(after.known))
    // A key that appears later is new, for example the epoch of a new partition.
    const earlier = new Map([...after.known.keys()].map((key) => [key, before.known.get(key) ?? null]))
    return [
      ...[...after.unread].flatMap(([key, error]) =>
        before.unread.has(key)
          ? []
          : [
              {
                text: `${key}: can no longer be read (${error.code} ${error.message})`,
                data: { key, unread: error },
              },
            ],
      ),
      ...[...before.unread.keys()].flatMap((key) =>
        after.unread.has(key) || !after.known.has(key)
          ? []
          : [{ text: `${key}: can be read again`, data: { key, unread: null } }],
      ),
      ...compareContents({ contents: earlier }, { contents: after.known }, name)
        .filter(isShown)
        .map((change) => ({ text: lineOf(change), data: { ...change, text: lineOf(change) } })),
    ]
  }

/** A change with its key. */
export const lineOf = ({ key, text }: MetadataDiffReport['changes'][number]): string =>
  text.startsWith(`${key}: `) ? text : `${key}: ${text}`

/** `14:03:21.123  nodes_config: n1 (N3): storage state read-write → data-loss`, or one line of JSON. */
export const watchLine = (at: string, { text, data }: WatchedChange, asJson: boolean): string =>
  asJson ? jsonLine({ at, text, ...data }) : `${formatTime(at, 'hh:mm:ss.sss')}  ${printable(text)}\n`
