import { errorRecord, type ErrorRecord, type Fact, type MetadataDigest } from '@restate-preflight/core'
import type { Instant, MetadataValue, Undecoded } from '@restate-preflight/core/model'
import type { Reply } from './reply.ts'

/** A reply as a fact; `node` is the key of the node that answered. */
export const factOfReply = <T>(reply: Reply<T>, node: string | null): Fact<T> =>
  reply.ok
    ? { status: 'collected', value: reply.value, node, readAt: reply.readAt }
    : { status: 'unavailable', error: reply.error, askedAt: reply.askedAt, gaveUpAt: reply.gaveUpAt }

export const unavailable = (error: ErrorRecord, askedAt: Instant, gaveUpAt: Instant): Fact<never> => ({
  status: 'unavailable',
  error,
  askedAt,
  gaveUpAt,
})

export const digestOf = <T extends { readonly version: number }>({
  version,
  bytes,
  codec,
  body,
}: MetadataValue<T>): MetadataDigest => ({
  version,
  bodyVersion: body.ok ? body.value.version : null,
  bytes,
  codec,
  digest: body.ok && body.digest !== '' ? body.digest : null,
  failure: body.ok ? null : body.failure,
  unknownFields: body.ok ? body.unknownFields : [],
  ...(body.ok && body.refusal && { refusal: body.refusal }),
  ...(body.ok && body.order && { order: body.order }),
  ...(!body.ok && body.notUnpacked && { bodyVersion: version, failure: null, notUnpacked: body.notUnpacked }),
})

/** The error for a value that is damaged, or too large for this process. */
export const undecodable = (what: string, { failure, notUnpacked }: Omit<Undecoded, 'ok'>): ErrorRecord => {
  if (notUnpacked === 'too-large') return errorRecord('RP5010', { target: what })
  const { path, offset, reason } = failure
  return errorRecord('RP5001', {
    target: what,
    message: `${what} cannot be decoded: ${reason} (at ${path}, byte ${offset})`,
  })
}
