import type { ErrorRecord } from '@restate-preflight/core'
import { cachedVersion, isCachedKey } from '@restate-preflight/core/helpers'
import type { Ident } from '@restate-preflight/core/model'
import type { VersionCell } from '@restate-preflight/core/host'

/** How a version relates to the newest version in the store. */
export type VersionRelation = 'same' | 'behind' | 'ahead' | 'unknown'

/** The version of a key in one source, compared with the newest version in the store. */
export interface ComparedCell {
  readonly version: number | null
  readonly relation: VersionRelation
  /** Number of versions between them; 0 if unknown. */
  readonly distance: number
  readonly error: ErrorRecord | null
}

/** A key in all sources. */
export interface VersionRow {
  readonly key: string
  /** The newest version in the store, read through any node; null if the key does not exist or could not be read. */
  readonly store: number | null
  /** Whether the store could be read through at least one node. */
  readonly storeRead: boolean
  readonly agrees: boolean
  /** By node: the cached version; null if the node has no cache for this key. */
  readonly cached: { readonly [node: string]: ComparedCell | null }
  /** By node: the version in the store, read through this node. */
  readonly through: { readonly [node: string]: ComparedCell | null }
}

/** The versions of a key: in the caches, and in the store as read through each node. */
export interface VersionReadings {
  readonly key: string
  readonly cached: { readonly [node: string]: VersionCell }
  readonly through: { readonly [node: string]: VersionCell }
}

/** Compares all sources with the newest version in the store. Read the caches first, because versions in the store only increase. */
export const compareVersions = ({ key, cached, through }: VersionReadings): VersionRow => {
  const seen = Object.values(through).flatMap((cell) => (cell.status === 'read' ? [cell.version] : []))
  const store = seen.length === 0 ? undefined : Math.max(...seen.map((version) => version ?? 0))
  const compareAll = (cells: { readonly [node: string]: VersionCell }) =>
    Object.fromEntries(Object.entries(cells).map(([node, cell]) => [node, compare(cell, store)]))
  const row = {
    key,
    store: store === 0 ? null : (store ?? null),
    storeRead: store !== undefined,
    cached: compareAll(cached),
    through: compareAll(through),
  }
  const cells = [...Object.values(row.cached), ...Object.values(row.through)]
  return { ...row, agrees: cells.every((cell) => cell === null || cell.relation === 'same') }
}

/** The cache reports version 0 for a key that does not exist. */
const compare = (cell: VersionCell, store: number | undefined): ComparedCell | null => {
  switch (cell.status) {
    case 'none':
      return null
    case 'unread':
      return { version: null, relation: 'unknown', distance: 0, error: cell.error }
    case 'read': {
      const { version } = cell
      if (store === undefined) return { version, relation: 'unknown', distance: 0, error: null }
      const ahead = (version ?? 0) - store
      const relation = ahead === 0 ? 'same' : ahead < 0 ? 'behind' : 'ahead'
      return { version, relation, distance: Math.abs(ahead), error: null }
    }
  }
}

/** The cached version that a node reports in GetIdent. */
export const cachedVersionOf = (key: string, ident: Ident): VersionCell =>
  isCachedKey(key) ? { status: 'read', version: cachedVersion(ident, key) } : { status: 'none' }

/** `12`, `11 behind`, `absent`, `? RP2101`. Differences have a word, not only a color. */
export const cellText = (cell: ComparedCell | null): string => {
  if (cell === null) return '–'
  if (cell.error !== null) return `? ${cell.error.code}`
  const version = cell.version === null ? 'absent' : String(cell.version)
  return cell.relation === 'behind' || cell.relation === 'ahead' ? `${version} ${cell.relation}` : version
}
