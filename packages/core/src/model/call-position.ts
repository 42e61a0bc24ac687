/** Where an open call is. */
export interface CallPosition {
  /**
   * - `step`: it executes a step.
   * - `code`: the service has it, and reports neither a step nor a wait.
   * - `timer`, `signal`, `call`: it sleeps, waits for a promise, an awakeable or a signal, or waits for another call.
   * - `key`, `limit`, `queue`: it waits for its key, for a limit, or for an unknown reason.
   * - `retry`, `pause`: it is retried, or paused.
   */
  readonly kind: PositionKind
  /** The step, the promise or signal, the called handler, the key, or the rule of the limit. For `code`, the last step, for `timer`, a step that repeats, and for `retry` and `pause`, the failing one. It can contain payload. */
  readonly name?: string | undefined
  /** For `retry` and `pause`, where the error was thrown: a few lines of its stack trace, the innermost first. Only `calls` reads them. */
  readonly thrownAt?: readonly string[] | undefined
  /** For `timer`, the time until it fires. */
  readonly dueSeconds?: number | undefined
  /** Set if the call has begun the same step, or a timer, at least three times: how long its last complete round took, and how long ago it began. */
  readonly lastRound?: { readonly seconds: number; readonly ageSeconds: number } | undefined
  /** For `limit`, its kind as Restate's scheduler names it. */
  readonly resource?: string | undefined
  /** For `key`, the ID of the call that holds it. For `call`, the ID of that call. */
  readonly awaitedCall?: string | undefined
  /** For `key`, the size of its state. */
  readonly stateBytes?: number | undefined
  /** For `key`, where the call is that holds it. Only set if that call has not moved for some seconds, and does not fail. */
  readonly holder?: KeyHolder | undefined
}

/** The call that holds a key. Its other fields are those of a position. */
export interface KeyHolder {
  readonly handler: string
  readonly kind: PositionKind
  /** It can contain payload. */
  readonly name?: string | undefined
  readonly dueSeconds?: number | undefined
  readonly awaitedCall?: string | undefined
}

/** What a call does or waits for. `CallPosition` explains each kind. */
export type PositionKind =
  'step' | 'code' | 'timer' | 'signal' | 'call' | 'key' | 'limit' | 'queue' | 'retry' | 'pause'
