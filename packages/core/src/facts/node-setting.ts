/**
 * `nodeSetting`: any setting of a node as a fact.
 * @packageDocumentation
 */

import { declareFact, type FactDefinition } from './fact.ts'

/** Optional properties of a setting that a check declares. */
export interface NodeSettingDetails {
  /**
   * Whether the value is null if a node does not report the setting. Restate leaves out some settings while they have their default. A
   * misspelled name is then null too, so try the check on a node that has the setting. Default false: the check is unknown.
   */
  readonly mayBeOmitted?: boolean
}

/**
 * Declares a setting of a node as a fact, by its name in `restate-preflight explain settings`. Its value is a text in which secrets are
 * masked, or null if it is not set. The check is unknown if a node does not report the setting, or hides its value.
 * @throws TypeError if the name is empty or contains a space.
 */
export const nodeSetting = (
  name: string,
  { mayBeOmitted = false }: NodeSettingDetails = {},
): FactDefinition<string | null, 'node'> => {
  if (typeof name !== 'string' || !/^\S+$/.test(name))
    throw new TypeError(`nodeSetting needs the name of a setting, not ${JSON.stringify(name)}`)
  const id = `node.${mayBeOmitted ? 'optional-setting' : 'setting'}:${name}`
  return declareFact({ id, per: 'node', summary: `the setting ${name}` })
}

/** A setting that `nodeSetting` has declared. */
export interface DeclaredSetting extends Required<NodeSettingDetails> {
  readonly name: string
}

/** The setting that the fact with this ID holds; undefined for other facts. */
export const findDeclaredSetting = (factId: string): DeclaredSetting | undefined => {
  const [, optional, name] = /^node\.(optional-)?setting:(.+)$/.exec(factId) ?? []
  return name === undefined ? undefined : { name, mayBeOmitted: optional !== undefined }
}

/** The values of all settings of a node, by name. Null: not set. */
export type AllSettings = { readonly [name: string]: string | null }

/** All settings that a node reports, with secrets masked. Checks cannot declare it, so it is never stored. */
export const allSettings: FactDefinition<AllSettings, 'node'> = declareFact({
  id: 'node.all-settings',
  per: 'node',
  summary: 'all settings of the node',
})
