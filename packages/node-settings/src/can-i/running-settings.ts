import { createHash } from 'node:crypto'
import { facts, nodeKey, nodeNames, type Snapshot, valueOf } from '@restate-preflight/core'
import { listNodes, shownSetting } from '@restate-preflight/core/host'
import {
  type RegisteredNode,
  settingKinds,
  type SettingName,
  settingNames,
} from '@restate-preflight/core/model'
import type { SettingProblem } from './configure-report.ts'
import { type AppliedSetting, placeOf, settingProblem } from './examination.ts'

/** What differs from the settings with which these nodes run. A difference in where they keep their data is a problem. */
export const compareWithRunning = (
  applied: ReadonlyMap<string, AppliedSetting>,
  nodes: readonly RegisteredNode[],
  snapshot: Snapshot,
): { readonly problems: readonly SettingProblem[]; readonly notes: readonly string[] } => {
  const running = nodes.map(({ id }) => ({ id, settings: valueOf(snapshot, facts.settings, nodeKey(id)) }))
  const named = (some: typeof running) =>
    listNodes(
      some.map(({ id }) => id),
      nodeNames(snapshot.nodes),
    )
  const unread = running.filter(({ settings }) => settings?.['base-dir'] === undefined)
  const problems: SettingProblem[] = []
  const notes =
    unread.length === 0
      ? []
      : [
          `The running settings of ${named(unread)} could not be read. Check that base-dir and the metadata store stay the same.`,
        ]
  const store = applied.get('metadata-client.type')?.value
  for (const key of settingNames.filter(
    (name) => name !== 'cluster-name' && applied.get(name)?.isOpen !== true,
  )) {
    const { value = null, origin = null, isHidden = false } = applied.get(key) ?? {}
    const wanted = shownSetting(key, value, (text) => createHash('sha256').update(text).digest('hex'))
    for (const [used, same] of Map.groupBy(running, ({ settings }) => settings?.[key])) {
      if (used === undefined || used === 'withheld' || isSame(used, wanted)) continue
      const change =
        settingKinds[key] === 'plain' && !isHidden
          ? `${key} changes from ${used ?? 'not set'} to ${wanted ?? 'not set'} on ${named(same)}`
          : `${key} ${wanted === null ? 'is not set, but has a value' : 'differs from its value'} on ${named(same)}`
      const keepsStore = same.some(({ settings }) => settings?.['metadata-client.type'] === store)
      if (!keepsStore && key.startsWith('metadata-client.') && settingKinds[key] === 'place') continue
      // The members of etcd may change one by one. Restate finds its own metadata servers through any of them.
      const isOtherEtcd =
        key === 'metadata-client.addresses' &&
        store === 'etcd' &&
        !used?.split(' ').some((one) => wanted?.includes(one))
      const loss = isOtherEtcd ? otherStore : losses[key]
      if (loss === undefined) notes.push(`${origin === null ? '' : `${placeOf(origin)}: `}${change}.`)
      else problems.push(settingProblem('cut-off-from-data', change, { key, ...origin, details: [loss] }))
    }
  }
  return { problems, notes }
}

const otherStore =
  'The node would not find the metadata of its cluster. Keep the value, unless you have migrated the metadata.'

const losses: { readonly [Name in SettingName]?: string } = {
  'base-dir':
    'The node would start with an empty data directory. Keep the value, unless the data is there too.',
  'metadata-client.type': otherStore,
  'metadata-client.path': otherStore,
}

/** A node reports `2.0` for the number 2. */
const isSame = (a: string | null, b: string | null): boolean =>
  a === b || (a !== null && b !== null && Math.fround(Number(a)) === Math.fround(Number(b)))
