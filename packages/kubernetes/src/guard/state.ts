import { PreflightError } from '@restate-preflight/core'
import * as z from 'zod/mini'

const entrySchema = z.object({ pod: z.string(), uid: z.string(), at: z.iso.datetime() })

const stateSchema = z.object({
  version: z.literal(1),
  sequence: z.int(),
  approvals: z.array(entrySchema),
  waiting: z.array(entrySchema),
})

/** A pod, and when the guard decided about it. The UID distinguishes it from its successor with the same name. */
export type Entry = Readonly<z.infer<typeof entrySchema>>

/** What all replicas of the guard share. */
export interface State {
  readonly version: 1
  /** Counts approvals. A decision only stands if this has not changed since its reads began. */
  readonly sequence: number
  /** Pods that were allowed to stop. */
  readonly approvals: readonly Entry[]
  /** Pods whose deletion was denied. */
  readonly waiting: readonly Entry[]
}

export const emptyState: State = { version: 1, sequence: 0, approvals: [], waiting: [] }

/**
 * Parses the state in the ConfigMap with this name.
 * @throws PreflightError RP1271
 */
export const parseState = (text: string, name: string): State => {
  try {
    return stateSchema.parse(JSON.parse(text))
  } catch (cause) {
    throw new PreflightError('RP1271', `The ConfigMap ${name} does not contain a valid state.`, { cause })
  }
}

export const withApproval = (state: State, entry: Entry): State => ({
  ...state,
  sequence: state.sequence + 1,
  approvals: [...others(state.approvals, entry), entry],
  waiting: others(state.waiting, entry),
})

export const withWaiting = (state: State, entry: Entry): State => ({
  ...state,
  waiting: [...others(state.waiting, entry), entry],
})

/** Removes entries, unless a later decision has replaced them. */
export const without = (state: State, ended: Pick<State, 'approvals' | 'waiting'>): State => {
  const kept = (list: 'approvals' | 'waiting') =>
    state[list].filter((entry) => !ended[list].some(({ uid, at }) => uid === entry.uid && at === entry.at))
  return { ...state, approvals: kept('approvals'), waiting: kept('waiting') }
}

const others = (entries: readonly Entry[], { pod }: Entry): readonly Entry[] =>
  entries.filter((entry) => entry.pod !== pod)
