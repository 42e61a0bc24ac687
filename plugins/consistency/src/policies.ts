import { isRecord } from '@restate-preflight/core/helpers'
import type { Json } from '@restate-preflight/core/model'

/** The node that a leader is pinned to (`{"affinity": {"Node": 2}}`); null if there is none, or a location instead. */
export const pinnedNode = (policy: Json): number | null => {
  const affinity = isRecord(policy) ? policy['affinity'] : undefined
  const node = isRecord(affinity) ? affinity['Node'] : undefined
  if (typeof node === 'number') return node
  const id = typeof node === 'string' ? /^N?(\d{1,10})$/.exec(node)?.[1] : undefined
  return id === undefined ? null : Number(id)
}

/** A policy in one line, as it is stored. */
export const describePolicy = (policy: Json): string =>
  policy === null ? 'no policy' : JSON.stringify(policy)
