/**
 * Once all nodes have started with a loss, no memory is left to protect. What was lost is then noted once, and comparisons start anew. A node
 * is only known to have started with an edit if a run saw that edit before. Lower versions show a restore, which starts all nodes.
 * @packageDocumentation
 */

import type {
  EarlierMetadata,
  EarlierSnapshot,
  MetadataEdit,
  Setback,
  Witnesses,
} from '../facts/earlier-run-facts.ts'
import { facts } from '../facts/facts.ts'
import { maskTexts } from '../secrets/mask-text.ts'
import { dropExpired, passOnLoss } from './reported-losses.ts'
import { parseEpochKey } from '../model/index.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { changesOfEdit, valuesByKey, witnessesByKey } from './edits.ts'
import { cachedVersion, isCachedKey } from './places.ts'

const maxSetbacks = 4
const maxChanges = 3

/** Moves the losses whose witnesses have all ended from `compared` into its setbacks. `earlier` has the last values that were read. */
export const withSetbacks = (
  compared: EarlierSnapshot,
  snapshot: Snapshot,
  earlier: Snapshot,
): EarlierSnapshot => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  if (configuration !== undefined && configuration.clusterFingerprint !== compared.fingerprint)
    return compared
  const recent: Setback[] = []
  for (const one of valueOf(earlier, facts.earlierSnapshot)?.setbacks ?? []) {
    const kept = dropExpired(passOnLoss(one, 'setbacks', earlier, one.noticedAt), snapshot.takenAt)
    if (kept !== undefined) recent.push(addLostDeployments(kept, snapshot))
  }
  const { metadata, edits = [] } = compared
  if (configuration === undefined || metadata === undefined) return { ...compared, setbacks: recent }

  const allFallen = findFallen(metadata, snapshot)
  const isForgotten = allFallen.some(
    (one) => one.witnesses?.areAssumed === true && isInNoCache(one, snapshot),
  )
  const haveEnded = ({ witnesses }: { readonly witnesses?: Witnesses | undefined }): boolean =>
    witnesses?.started === 'all' || (isForgotten && witnesses?.areAssumed === true)
  const fallen = allFallen.filter(haveEnded)
  const fallenKeys = new Set(fallen.map(({ key }) => key))
  const values = valuesByKey(snapshot)
  const isOver = (edit: MetadataEdit): boolean => {
    if (edit.noticed?.started === 'all') return true
    const isRestore = fallen.length > 0 || edit.version < edit.good.value.version
    return isRestore && haveEnded(edit)
  }
  const ended = edits.filter(isOver).flatMap((edit) => {
    const now = values.get(edit.key)
    // A value from the cache of a node may only be outdated.
    const isStored =
      now !== undefined && now.value.version === valueOf(snapshot, facts.stored, edit.key)?.bodyVersion
    return isStored && !fallenKeys.has(edit.key) ? { edit, now } : []
  })
  const witnesses = (fallen[0] ?? ended[0]?.edit)?.witnesses
  if (witnesses === undefined) return { ...compared, setbacks: recent }

  const nameOf = nodeNames(snapshot.nodes)
  const setback: Setback = {
    seenAt: witnesses.seenAt,
    ...(witnesses.areAssumed && { isOlder: true }),
    noticedAt: snapshot.takenAt,
    fallen: fallen.map(({ key, before, after }) => ({ key, before, after })),
    edited: ended.map(({ edit, now }) => ({
      key: edit.key,
      before: edit.good.value.version,
      after: edit.version,
      changes: changesOfEdit(edit, now, nameOf).slice(0, maxChanges),
    })),
    deployments: [],
    // Histories before 0.2.0 have the secrets in the path of an address.
    earlierDeployments: maskTexts(metadata.deployments ?? valueOf(earlier, facts.deployments)),
  }
  const endedEdits = new Set(ended.map(({ edit }) => edit))
  return {
    ...compared,
    setbacks: [addLostDeployments(setback, snapshot), ...recent].slice(0, maxSetbacks),
    edits: edits.filter((edit) => !fallenKeys.has(edit.key) && !endedEdits.has(edit)),
    nodes: compared.nodes.map((node) => ({ ...node, generation: null })),
    metadata: withoutKeys(metadata, fallenKeys),
  }
}

type Fallen = Setback['fallen'][number] & { readonly witnesses: Witnesses | undefined }

/** The epochs come last, because there is one for each partition. */
const findFallen = (metadata: EarlierMetadata, snapshot: Snapshot): readonly Fallen[] => {
  const witnesses = witnessesByKey(metadata)
  const fallen: Fallen[] = []
  for (const [key, stored] of valuesOf(snapshot, facts.stored)) {
    const before = metadata.versions[key] ?? 0
    const after = stored === null ? 0 : stored.bodyVersion
    if (after !== null && after < before) fallen.push({ key, before, after, witnesses: witnesses.get(key) })
  }
  const rank = ({ key }: Fallen): string => `${parseEpochKey(key) === null ? 0 : 1} ${key}`
  return fallen.sort((a, b) => (rank(a) < rank(b) ? -1 : 1))
}

/** A cache never goes back. So this shows that all nodes have started, even if an older version has recorded no processes. */
const isInNoCache = ({ key, before }: Fallen, snapshot: Snapshot): boolean =>
  isCachedKey(key) &&
  snapshot.nodes.every((node) => {
    const ident = valueOf(snapshot, facts.ident, node.key)
    return ident !== undefined && cachedVersion(ident, key) < before
  })

/** The run that notices a loss may not read the deployments. The first run that does completes it. */
const addLostDeployments = (setback: Setback, snapshot: Snapshot): Setback => {
  const { earlierDeployments, ...completed } = setback
  const now = valueOf(snapshot, facts.deployments)
  if (earlierDeployments === undefined || now === undefined) return setback
  const ids = new Set(now.map(({ id }) => id))
  const lost = earlierDeployments.filter(({ id }) => !ids.has(id))
  return { ...completed, deployments: lost.map(({ address, services }) => ({ address, services })) }
}

const withoutKeys = (metadata: EarlierMetadata, keys: ReadonlySet<string>): EarlierMetadata => ({
  ...metadata,
  versions: Object.fromEntries(Object.entries(metadata.versions).filter(([key]) => !keys.has(key))),
  deployments: [],
  policies: {},
})
