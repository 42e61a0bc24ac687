import type { Manifest } from './deployment-facts.ts'

// What `cluster` offers for a replay, and `engine` uses. Journals are production data, so none of these types contains a payload.

/** The kinds of commands in a journal. */
export type StepKind =
  | 'input'
  | 'output'
  | 'get-state'
  | 'get-state-keys'
  | 'set-state'
  | 'clear-state'
  | 'clear-all-state'
  | 'get-promise'
  | 'peek-promise'
  | 'complete-promise'
  | 'sleep'
  | 'call'
  | 'send'
  | 'signal'
  | 'run'
  | 'attach'
  | 'get-output'
  | 'complete-awakeable'

/** A command of a journal. */
export interface JournalStep {
  readonly kind: StepKind
  /** The name that the code gave it, or `SERVICE/HANDLER` for a recorded call; null if it has none. */
  readonly name: string | null
}

/** A call that is pinned to a deployment and has not ended. */
export interface PinnedCall {
  readonly id: string
  readonly service: string
  readonly handler: string
  readonly deployment: string
  /** Whether it is running or being retried, and not suspended or paused. */
  readonly isInvoked: boolean
  /** The version of the service protocol, which a call keeps when it is moved. */
  readonly protocol: number
  /** Equal for calls whose journals have entries with the same types and names. */
  readonly sequence: string
}

/** How the code responded to a journal that ends with a command that no code issues. */
export type ReplayAnswer =
  /** The command with this index is not the one that was sent. `fields` differ if both have the same kind. */
  | {
      readonly kind: 'differs'
      readonly index: number
      readonly now: JournalStep
      readonly fields: readonly string[]
      /** Whether the code ends the call with a terminal error. Only known after the last step that was sent. */
      readonly isFailure: boolean
      /** Set if that error has the status of a timeout. */
      readonly isTimeout?: true
    }
  /** The code reads state instead of a step that the SDK does not name, or after the last step that was sent. */
  | { readonly kind: 'reads-state'; readonly isAtEnd: boolean }
  | { readonly kind: 'waits' }
  | { readonly kind: 'throws'; readonly errorName: string | null; readonly asksForRetry: boolean }
  /** The SDK has left its replay phase, so it may have executed a step. */
  | { readonly kind: 'left-replay' }
  | { readonly kind: 'unusable'; readonly reason: string }

/** The journal of a call, ready to be sent. */
export interface Journal {
  /** The index of a step is its number in Restate. Step 0 is the input. */
  readonly steps: readonly JournalStep[]
  /** Whether a cancellation or an error has arrived since the last step. */
  readonly hasFailure: boolean
  /** Whether a sleep or a timeout has ended since the last step. */
  readonly hasFiredTimer: boolean
  /** Restate does not show the seed of `ctx.rand`, so it is computed. */
  readonly seeds: {
    readonly likely: readonly bigint[]
    readonly unlikely: readonly bigint[]
    /** False if the call may have inherited its seed from a call that is no longer stored. */
    readonly isComplete: boolean
  }
  /** Sends the first `steps` steps and all results to the code. Never rejects. */
  replay(steps: number, seed: bigint): Promise<ReplayAnswer>
}

/** The journal of a call, or why there is none. */
export type JournalRead =
  | { readonly kind: 'read'; readonly journal: Journal }
  | { readonly kind: 'ended' }
  | { readonly kind: 'unreadable'; readonly reason: string }

/** Which calls to read. Undefined selects all. */
export interface ReplaySelection {
  readonly deployment: string | undefined
  readonly services: readonly string[] | undefined
}

/** The journals of a cluster, and a copy of a service to send them to. Methods reject with a PreflightError. */
export interface Replayer {
  /** What the copy offers. */
  discover(): Promise<Manifest>
  /** The number of selected calls, and as many of them as can be listed. Each handler and length of a journal comes first once. */
  pinnedCalls(
    selection: ReplaySelection,
  ): Promise<{ readonly count: number; readonly calls: readonly PinnedCall[] }>
  /** Reads the journals of listed calls, in batches that fit into memory. */
  journals(calls: readonly PinnedCall[]): AsyncIterable<readonly (readonly [PinnedCall, JournalRead])[]>
}
