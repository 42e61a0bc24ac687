import {
  type NodeSettings,
  settingKinds,
  type SettingName,
  settingNames,
} from '@restate-preflight/core/model'
import { shownSetting } from '@restate-preflight/core/host'
import { plainIdOf } from './gossip.ts'

/**
 * Converts the rows of the query `config`, by plain node ID. Settings that were not requested are removed. For places, only the
 * scheme and a digest are kept, so that no possible secret is stored. `digest` returns a hexadecimal digest of a text.
 */
export const toNodeSettings = (
  rows: readonly (readonly (string | null)[])[],
  digest: (text: string) => string,
): ReadonlyMap<number, NodeSettings> => {
  const byNode = new Map<number, Map<string, string | null>>()
  for (const [node, key, value = null] of rows) {
    const id = plainIdOf(node)
    if (id === null || key === null || key === undefined || !isSettingName(key)) continue
    byNode.getOrInsertComputed(id, () => new Map()).set(key, shownSetting(key, value, digest))
  }
  return new Map(
    [...byNode].map(([id, settings]) => [
      id,
      Object.fromEntries(settingNames.flatMap((name) => entryOf(settings, name))),
    ]),
  )
}

/** The rows of the query `allConfig` as the server has sent them, by plain node ID and name. They can contain secrets. */
export const toRawSettings = (
  rows: readonly (readonly (string | null)[])[],
): ReadonlyMap<number, ReadonlyMap<string, string | null>> => {
  const byNode = new Map<number, Map<string, string | null>>()
  for (const [node, key, value = null] of rows) {
    const id = plainIdOf(node)
    if (id !== null && key != null) byNode.getOrInsertComputed(id, () => new Map()).set(key, value)
  }
  return byNode
}

const isSettingName = (key: string): key is SettingName => Object.hasOwn(settingKinds, key)

const entryOf = (settings: ReadonlyMap<string, string | null>, name: SettingName) => {
  const value = settings.get(name)
  return value === undefined ? [] : [[name, value] as const]
}
