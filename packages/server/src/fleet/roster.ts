import type { FleetParts } from '@restate-preflight/history'
import { stableId } from '../alerts/state.ts'
import { rhythmKey, type Task } from '../task.ts'
import type { Outline } from './outline.ts'

/** What a serve worker reports about itself. */
export interface Presence {
  /** Unique for each process. */
  readonly id: string
  /** Its host and port. */
  readonly name: string
  readonly labels: readonly string[]
  /** How far the clock of its machine is ahead of the database. */
  readonly clockAheadMs: number
}

/** An outline with the tasks that it leads to. */
export interface ServeWorkerConfiguration extends Outline {
  readonly id: string
  readonly tasks: readonly Pick<Task, 'key' | 'label' | 'variant'>[]
}

/** A worker of a database, or one that has left a short time ago. */
export interface FleetMember extends Presence {
  readonly configuration: ServeWorkerConfiguration
  /** The same for all workers with its configuration, and higher if that has reached the database later. */
  readonly rank: number
  /** Whether it runs tasks. */
  readonly isActive: boolean
}

/** The stored form of all members. */
interface Roster extends FleetParts {
  readonly workers: {
    readonly version: 1
    /** The time of the last change. */
    readonly at: number
    readonly lastRank: number
    readonly entries: readonly Entry[]
  }
  readonly configurations: readonly ServeWorkerConfiguration[]
}

interface Entry extends Presence {
  readonly configuration: string
  readonly rank: number
  /** How long other workers have reported since it did. */
  readonly silentMs: number
}

/** After this silence, other workers take over the tasks on which they do not agree with it. */
const activeMs = 15_000
/** A worker may only be restarting. For this time, its incidents stay open, and alerts wait for its receivers. */
const rememberedMs = 120_000
/** A longer time without any report is an outage of the database, or a step of its clock. It says nothing about a worker. */
const maxStepMs = 5_000

export const configurationOf = (outline: Outline, all: readonly Task[]): ServeWorkerConfiguration => {
  const tasks = all.map(({ key, label, variant, ...rhythm }) => ({
    key,
    label,
    variant: stableId(variant, rhythmKey(rhythm), label ?? ''),
  }))
  return { id: stableId(JSON.stringify([outline, tasks])), ...outline, tasks }
}

/** The roster after a worker has reported. `now` is the time of the database. */
export const withPresence = (
  stored: FleetParts,
  presence: Presence,
  configuration: ServeWorkerConfiguration,
  now: number,
): Roster => {
  const { workers, configurations } = rosterIn(stored)
  const stepMs = Math.min(Math.max(now - workers.at, 0), maxStepMs)
  const rank =
    workers.entries.find((one) => one.configuration === configuration.id)?.rank ?? workers.lastRank + 1
  const entries = workers.entries
    .filter(({ id }) => id !== presence.id)
    .map((entry) => ({ ...entry, silentMs: entry.silentMs + stepMs }))
    .filter(({ silentMs }) => silentMs < rememberedMs)
    .concat({ ...presence, configuration: configuration.id, rank, silentMs: 0 })
  const isKnown = configurations.some(({ id }) => id === configuration.id)
  return {
    workers: { version: 1, at: now, lastRank: Math.max(workers.lastRank, rank), entries },
    configurations: [...configurations, ...(isKnown ? [] : [configuration])].filter(({ id }) =>
      entries.some((entry) => entry.configuration === id),
    ),
  }
}

/** The roster after a worker has stopped. */
export const afterLeaving = (stored: FleetParts, id: string): Roster => {
  const { workers, configurations } = rosterIn(stored)
  const entries = workers.entries.map((entry) => (entry.id === id ? { ...entry, silentMs: activeMs } : entry))
  return { workers: { ...workers, entries }, configurations }
}

/** The members in the order in which their configurations count: the active ones first, and of these the newest. */
export const rankFleetMembers = (stored: FleetParts): readonly FleetMember[] => {
  const { workers, configurations } = rosterIn(stored)
  return workers.entries
    .flatMap(({ configuration: id, silentMs, ...entry }) => {
      const configuration = configurations.find((one) => one.id === id)
      return configuration === undefined ? [] : { ...entry, configuration, isActive: silentMs < activeMs }
    })
    .toSorted((a, b) => Number(b.isActive) - Number(a.isActive) || b.rank - a.rank || (a.id < b.id ? -1 : 1))
}

/** A damaged roster is replaced, because all workers report again within seconds. */
const rosterIn = (stored: FleetParts): Roster => {
  const { workers, configurations } = stored as { readonly [Part in keyof Roster]: Roster[Part] | null }
  return {
    workers:
      workers?.version === 1 && Array.isArray(workers.entries)
        ? workers
        : { version: 1, at: 0, lastRank: 0, entries: [] },
    configurations: configurations !== null && Array.isArray(configurations) ? configurations : [],
  }
}
