import { derived } from '../facts/derived.ts'
import type { Fact } from '../facts/fact.ts'
import { facts } from '../facts/facts.ts'
import { settingKinds } from '../model/index.ts'
import type { Snapshot } from '../snapshot/snapshot.ts'

/** A snapshot in which `facts.settings` throws an error for a name that is not in its list. It would be undefined, and the check might pass. */
export const withOnlyListedSettings = derived((snapshot: Snapshot): Snapshot => ({
  ...snapshot,
  facts: restrictSettings(snapshot.facts),
  previous: snapshot.previous && restrictSettings(snapshot.previous),
}))

/** The same for the settings of one node. */
export const refuseUnlistedSettings = <T>(fact: Fact<T>): Fact<T> => {
  if (fact.status !== 'collected') return fact
  const value = new Proxy(fact.value as object, {
    get: (settings, name) => Reflect.get(settings, requireListed(settings, name)) as unknown,
    has: (settings, name) => Reflect.has(settings, requireListed(settings, name)),
    getOwnPropertyDescriptor: (settings, name) =>
      Reflect.getOwnPropertyDescriptor(settings, requireListed(settings, name)),
  })
  return { ...fact, value: value as T }
}

/** Why `facts.settings` cannot have a name, and what to do instead. */
export const describeUnlistedSetting = (name: string): string =>
  `facts.settings does not have "${name}"; declare it in \`facts\` with nodeSetting('${name}')`

const restrictSettings = (all: Snapshot['facts']): Snapshot['facts'] => {
  const byNode = all[facts.settings.id]
  if (byNode === undefined) return all
  const restricted = Object.entries(byNode).map(
    ([node, fact]) => [node, refuseUnlistedSettings(fact)] as const,
  )
  return { ...all, [facts.settings.id]: Object.fromEntries(restricted) }
}

/** `JSON.stringify` asks for `toJSON`, and `await` for `then`. */
const requireListed = (settings: object, name: string | symbol): string | symbol => {
  if (typeof name === 'symbol' || name in settings || name in settingKinds) return name
  if (name === 'toJSON' || name === 'then') return name
  throw new TypeError(describeUnlistedSetting(name))
}
