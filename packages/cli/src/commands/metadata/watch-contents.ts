import { counted } from '@restate-preflight/core'
import type { MetadataRead } from '@restate-preflight/cluster'
import type { MetadataChange } from '@restate-preflight/engine'
import { contentsIn } from './contents.ts'
import { contentChanges, watch, watchedContents, watchLine, type WatchedContents } from './watch.ts'

export interface WatchContentsOptions {
  readonly read: () => Promise<readonly MetadataRead[]>
  /** Whether to print a change. */
  readonly isShown: (change: MetadataChange) => boolean
  readonly redact: boolean
  readonly asJson: boolean
  readonly intervalMs: number
  readonly signal: AbortSignal
}

/** Prints the changes of some keys as they happen. The initial values are printed to stderr. */
export const watchContents = async (options: WatchContentsOptions): Promise<void> => {
  const { read, isShown, redact, asJson, intervalMs, signal } = options
  let before: WatchedContents | undefined
  await watch({
    read: async () => (before = watchedContents(before, contentsIn(await read(), redact))),
    changes: contentChanges(isShown),
    begin: ({ known, unread }) => {
      const missing = [...unread.values()][0]
      const problem =
        missing === undefined ? '' : `; ${unread.size} cannot be read (${missing.code} ${missing.message})`
      process.stderr.write(`watching ${counted(known.size, 'key')}${problem}\n`)
    },
    onChange: (change) => process.stdout.write(watchLine(new Date().toISOString(), change, asJson)),
    intervalMs,
    signal,
  })
}
