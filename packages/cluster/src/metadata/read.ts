import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import type { MetadataContent, MetadataNode, MetadataReading } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import type { VersionedValue } from '@restate-preflight/wire'
import type { Reply } from '../transport/reply.ts'
import { contentOf, type Secrets } from './content.ts'

/** The result of reading a key from one source. */
export type MetadataRead = {
  readonly reading: MetadataReading
} & (
  | { readonly status: 'present'; readonly content: MetadataContent; readonly raw: Uint8Array }
  /** The store does not have the key. */
  | { readonly status: 'absent' }
  | { readonly status: 'unread'; readonly error: ErrorRecord }
)

/** Converts a reply to the final result. */
export const toMetadataRead = (
  asked: Asked,
  node: MetadataNode | null,
  reply: Reply<VersionedValue | undefined>,
): MetadataRead => {
  if (!reply.ok) return unread(asked, node, reply.error, reply.gaveUpAt)
  const reading = { ...describeRequest(asked, node), readAt: reply.readAt, tookMs: reply.tookMs }
  if (reply.value === undefined) return { reading, status: 'absent' }
  const { bytes, version } = reply.value
  const stored = asked.at === 'cached' ? undefined : (version?.value ?? 0)
  return {
    reading,
    status: 'present',
    content: contentOf(asked.key, bytes, stored, asked.secrets),
    raw: bytes,
  }
}

/** The result if the read failed or there was no node to read from. */
export const unread = (
  asked: Asked,
  node: MetadataNode | null,
  error: ErrorRecord = errorRecord('RP6004'),
  readAt: Instant | null = null,
): MetadataRead => ({ reading: { ...describeRequest(asked, node), readAt }, status: 'unread', error })

type Asked = Pick<MetadataReading, 'key' | 'at'> & { readonly secrets?: Secrets }

const describeRequest = ({ key, at }: Asked, node: MetadataNode | null): MetadataReading => ({
  key,
  at,
  node: node === null ? null : { key: node.key, name: node.name, address: node.address },
  readAt: null,
  tookMs: null,
})
