import type { ActionText, Finding, Lifecycle, NameOf, Snapshot } from '@restate-preflight/core'
import type { RegisteredNode } from '@restate-preflight/core/model'

/** Something unusual in a snapshot that can explain a finding. */
export interface Clue {
  /** What was seen, in sentences. */
  readonly details: string
  /** They come before the steps of the finding. */
  readonly steps?: readonly ActionText[]
  /** Replaces the impact of the finding, if the clue disproves it. */
  readonly impact?: string
}

/** A finding with the cluster that it is about. */
export interface ClueSearch {
  readonly finding: Finding
  readonly snapshot: Snapshot
  /** The snapshots of the run, the oldest first. A re-check has only some facts. */
  readonly reads: readonly Snapshot[]
  readonly lifecycle: Lifecycle
  /** All nodes in nodes_config. */
  readonly registered: readonly RegisteredNode[]
  /** Those of them that are targets of the finding. */
  readonly nodes: readonly RegisteredNode[]
  readonly nameOf: NameOf
}
