import { PreflightError } from '@restate-preflight/core'
import * as z from 'zod/mini'

const entrySchema = z.object({
  pod: z.string(),
  uid: z.string(),
  at: z.iso.datetime(),
  /** For an approval: when the node of the next pod was first seen to serve. */
  servesAt: z.optional(z.iso.datetime()),
  /** For an approval: it is not given yet, because another guard may have approved a pod at the same time. */
  isPending: z.optional(z.literal(true)),
})

const weakMemberSchema = z.object({
  node: z.string(),
  slowness: z.object({
    cause: z.enum(['disk', 'network']),
    ms: z.number(),
    othersMs: z.nullable(z.number()),
    stalls: z.optional(z.enum(['once', 'repeatedly'])),
    stalled: z.optional(z.object({ firstAt: z.string(), lastAt: z.string() })),
  }),
})

const stateSchema = z.object({
  version: z.literal(1),
  sequence: z.int(),
  approvals: z.array(entrySchema),
  waiting: z.array(entrySchema),
  weakMembers: z.optional(z.array(weakMemberSchema)),
})

/** A pod, and when the guard decided about it. The UID distinguishes it from its successor with the same name. */
export type PodEntry = Readonly<z.infer<typeof entrySchema>>

/** What all replicas of the guard share. */
export interface State {
  readonly version: 1
  /** Counts approvals. A decision only stands if this has not changed since its reads began. */
  readonly sequence: number
  /** Pods that were allowed to stop. */
  readonly approvals: readonly PodEntry[]
  /** Pods whose deletion was denied. */
  readonly waiting: readonly PodEntry[]
  /** Nodes that were slow when they were last measured. Missing if there are none. */
  readonly weakMembers?: readonly z.infer<typeof weakMemberSchema>[] | undefined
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

export const withApproval = (state: State, entry: PodEntry): State => ({
  ...state,
  sequence: state.sequence + 1,
  approvals: [...others(state.approvals, entry), entry],
  waiting: others(state.waiting, entry),
})

export const withWaiting = (state: State, entry: PodEntry): State => ({
  ...state,
  waiting: [...others(state.waiting, entry), entry],
})

/** What became of entries: their new value, or null if they have ended. */
export type Updates = Readonly<
  Record<'approvals' | 'waiting', readonly (readonly [PodEntry, PodEntry | null])[]>
>

/** Changes and removes entries, unless a later decision has replaced them. */
export const withUpdates = (state: State, updates: Updates): State => {
  const updated = (list: keyof Updates) =>
    state[list].flatMap((entry) => {
      const [, next = entry] =
        updates[list].find(([{ uid, at }]) => uid === entry.uid && at === entry.at) ?? []
      return next ?? []
    })
  return { ...state, approvals: updated('approvals'), waiting: updated('waiting') }
}

const others = (entries: readonly PodEntry[], { pod }: PodEntry): readonly PodEntry[] =>
  entries.filter((entry) => entry.pod !== pod)
