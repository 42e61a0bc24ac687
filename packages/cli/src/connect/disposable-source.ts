import type { SnapshotSource } from '@restate-preflight/engine'

/** A source that keeps connections open until it is disposed. */
export type OpenSource = SnapshotSource & AsyncDisposable
