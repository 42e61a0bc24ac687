import type { MetadataValue } from '@restate-preflight/core/model'
import type { Decode } from '@restate-preflight/wire'
import type { Reply } from '../transport/reply.ts'
import type { CallContext } from '../transport/session.ts'
import type { Collection } from './collection.ts'
import { fingerprintOf, type Route } from './contact.ts'
import { readKey, readVersion } from './routes.ts'

/** For a smaller value, asking for the version first would cost more than it saves. */
const largeBytes = 64 * 1_024

/** Like `readKey`, but asks only for the version of a large value that an earlier collection has kept. */
export const readUnlessKept = async <T>(
  route: Route,
  key: string,
  decode: Decode<T>,
  { context: { largeValues }, contacts }: Collection,
  call: CallContext,
): Promise<Reply<MetadataValue<T> | null>> => {
  if (largeValues === undefined) return readKey(route, key, decode, call)
  const cluster = () => [route.contact, ...contacts.values()].map(fingerprintOf).find(Boolean)
  const kept = largeValues.get(key)
  if (kept !== undefined) {
    const version = await readVersion(route, key, call)
    if (!version.ok) return version
    if (version.value === kept.value.version && cluster() === kept.fingerprint)
      return { ...version, value: kept.value as MetadataValue<T> }
  }
  const reply = await readKey(route, key, decode, call)
  if (!reply.ok) return reply
  const [{ value }, fingerprint] = [reply, cluster()]
  // A damaged value can be repaired under the same version.
  if (value?.body.ok === true && value.bytes >= largeBytes && fingerprint !== undefined)
    largeValues.set(key, { fingerprint, value })
  else largeValues.delete(key)
  return reply
}
