/** How far the log servers have received the loglets that are in use; table `loglet_workers`, since 1.7. */
export interface LogletTails {
  readonly copies: readonly LogletCopy[]
  /** IDs of the log servers that the admin node could not ask. */
  readonly unanswered: readonly number[]
}

/** A loglet on one log server. A server lists it once another node has sent a request for it. */
export interface LogletCopy {
  readonly logId: number
  /** The index of the segment in the log. */
  readonly segment: number
  readonly node: number
  /** The offset after the last record that the server has received, even if it is not on disk yet. */
  readonly tail: number
  /** The offset after the last record that the server knows to be committed. */
  readonly globalTail: number
  readonly isSealed: boolean
  /** Time since the last request of any node for this loglet. */
  readonly silentSeconds: number
}
