import type { FactOrigin } from './fact-origin.ts'
import { facts } from './facts.ts'
import { findDeclaredSetting } from './node-setting.ts'

/** IDs of the built-in facts. All others belong to plugins. */
export const hostFacts: ReadonlySet<string> = new Set(Object.values(facts).map(({ id }) => id))

/** The origin of the fact with this ID; empty for a custom fact. */
export const originOf = (id: string): FactOrigin =>
  origins.get(id) ?? (findDeclaredSetting(id) === undefined ? {} : { uses: [facts.settings] })

/** The IDs of these facts, and of those that they are derived from. */
export const withSources = (ids: Iterable<string>): ReadonlySet<string> => {
  const all = new Set(ids)
  for (const id of all) {
    const { compares = [], uses = [] } = originOf(id)
    for (const source of [...compares, ...uses]) all.add(source.id)
  }
  return all
}

const origins = new Map(Object.values(facts).map((fact) => [fact.id, fact as FactOrigin]))
