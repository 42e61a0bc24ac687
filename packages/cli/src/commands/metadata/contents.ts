import { contentOf, type MetadataRead } from '@restate-preflight/cluster'
import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import type { MetadataContent } from '@restate-preflight/core/host'
import type { MetadataContents } from '@restate-preflight/engine'

/** The contents of one source, and the keys that could not be read. */
export interface PlaceContents {
  readonly contents: MetadataContents
  readonly unread: ReadonlyMap<string, ErrorRecord>
}

/** Converts reads to contents. Removes possible secrets if `redact` is set. */
export const contentsIn = (reads: readonly MetadataRead[], redact: boolean): PlaceContents => {
  const contents = new Map<string, MetadataContent | null>()
  const unread = new Map<string, ErrorRecord>()
  for (const read of reads) {
    const { key } = read.reading
    if (read.status === 'unread') unread.set(key, read.error)
    else if (read.status === 'absent') contents.set(key, null)
    else if (read.content.notUnpacked === 'too-large') unread.set(key, errorRecord('RP5010', { target: key }))
    else {
      const { content, raw } = read
      contents.set(key, redact ? content : contentOf(key, raw, content.version ?? undefined, 'keep'))
    }
  }
  return { contents, unread }
}
