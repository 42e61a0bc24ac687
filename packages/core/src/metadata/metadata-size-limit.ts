import { derived } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import { parseByteSize } from '../input/byte-size.ts'
import type { NodeSettings } from '../model/index.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'

/** The size from which a metadata value is refused. */
export interface ValueLimit {
  readonly bytes: number
  /** `assumed`: the default of etcd, which does not report its limit. */
  readonly source: 'restate' | 'etcd' | 'assumed'
  /** What is known about the limit of etcd, in sentences; empty if it does not matter. */
  readonly note: string
}

/** The lower of the limits of Restate and etcd; null if neither is known. `statedBytes` is the value of `facts.etcdLimit`. */
export const findValueLimit = (
  settings: ReadonlyMap<string, NodeSettings>,
  stored: ReadonlyMap<string, { readonly bytes: number } | null>,
  statedBytes: number | undefined,
): ValueLimit | null => {
  const own = metadataSizeLimit(settings.values())
  const ofRestate = own === null ? null : ({ bytes: own, source: 'restate', note: '' } as const)
  // Before 1.7.1, nodes report no settings.
  const usesEtcd =
    settings.size === 0
      ? statedBytes !== undefined
      : settings.values().some((one) => one['metadata-client.type'] === 'etcd')
  const bytes = Math.min(statedBytes ?? etcdDefaultBytes, etcdClientBytes)
  if (!usesEtcd || bytes >= (own ?? Infinity)) return ofRestate
  if (statedBytes !== undefined) {
    const note = statedBytes > bytes ? unreadable : 'The limit of etcd is stated in `etcdMaxRequestBytes`.'
    return { bytes, source: 'etcd', note }
  }
  const state = 'State its `--max-request-bytes` as `etcdMaxRequestBytes` in the configuration.'
  if (stored.values().every((value) => (value?.bytes ?? 0) <= bytes))
    return { bytes, source: 'assumed', note: `The limit of etcd is assumed to be its default. ${state}` }
  const note = `The limit of etcd is unknown, and can be lower. ${state}`
  if (ofRestate !== null && ofRestate.bytes <= etcdClientBytes) return { ...ofRestate, note }
  return { bytes: etcdClientBytes, source: 'etcd', note: `${unreadable} ${note}` }
}

/** `findValueLimit` for a snapshot. */
export const valueLimitIn = (snapshot: Snapshot): ValueLimit | null =>
  findValueLimit(
    valuesOf(snapshot, facts.settings),
    valuesOf(snapshot, facts.stored),
    valueOf(snapshot, facts.etcdLimit),
  )

const etcdDefaultBytes = 1.5 * 2 ** 20
/** Restate writes larger values if etcd allows them, and has no services after its next start. */
const etcdClientBytes = 4 * 2 ** 20
const unreadable = 'Restate cannot read values above 4 MiB from etcd.'

/**
 * The size in bytes from which nodes reject a metadata value. Any node can write the next value, so the lowest limit counts. Null if no node
 * reports one; nodes do so since Restate 1.7.1.
 */
export const metadataSizeLimit = (settings: Iterable<NodeSettings>): number | null => {
  const limits = [...settings].map(limitOf).filter((limit) => limit != null)
  return limits.length === 0 ? null : Math.min(...limits)
}

/** Cached, because each metadata key is compared with the limits of all nodes. */
const limitOf = derived((own: NodeSettings) => parseByteSize(own['metadata-client.message-size-limit'] ?? ''))
