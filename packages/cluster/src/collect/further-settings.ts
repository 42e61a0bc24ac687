import { errorRecord, type Fact, nodeKey, nodeName } from '@restate-preflight/core'
import type { RegisteredNode } from '@restate-preflight/core/model'
import {
  type AllSettings,
  type DeclaredSetting,
  findDeclaredSetting,
  maskSetting,
  nearestWord,
  withheldSetting,
} from '@restate-preflight/core/host'
import { unavailable } from '../transport/fact-of-reply.ts'
import type { SettingsRead } from './settings.ts'

type RawSettings = ReadonlyMap<string, string | null>

/** The fact of a declared setting, or of all settings. `listed` is `facts.settings` of the node, which comes from the same reply. */
export const pickSettings = (
  factId: string,
  listed: Fact<unknown>,
  read: SettingsRead | undefined,
  node: RegisteredNode,
): Fact<unknown> => {
  if (listed.status === 'unavailable') return listed
  const raw: RawSettings = (read?.reply.ok === true && read.reply.value.raw.get(node.id)) || new Map()
  const declared = findDeclaredSetting(factId)
  if (declared === undefined) return { ...listed, value: showAll(raw) }
  const gap = findGap(declared, raw)
  if (gap === null) return { ...listed, value: show(declared.name, raw.get(declared.name) ?? null) }
  const target = nodeKey(node.id)
  const message = `${nodeName({ id: target, name: node.name })} ${gap.problem}`
  return unavailable(errorRecord('RP5011', { target, message, fix: gap.fix }), listed.readAt, listed.readAt)
}

/** Why a setting has no value, not even null. */
const findGap = (
  { name, mayBeOmitted }: DeclaredSetting,
  raw: RawSettings,
): { readonly problem: string; readonly fix: string } | null => {
  if (raw.get(name) === withheldSetting)
    return {
      problem: `hides the setting ${name}, and whether it is set`,
      fix: 'Remove the setting from the check. See `restate-preflight explain RP5011`.',
    }
  if (raw.has(name)) return null
  const names = [...raw.keys()]
  const part = names.find((other) => other.startsWith(`${name}.`) || other.startsWith(`${name}[`))
  if (part !== undefined)
    return { problem: `reports ${name} in parts`, fix: `Declare each part, such as ${part}.` }
  if (mayBeOmitted) return null
  const meant = names.findLast((other) => other.endsWith(`.${name}`)) ?? nearestWord(name, names)
  return {
    problem: `does not report the setting ${name}${meant === null ? '' : ` (did you mean ${meant}?)`}`,
    fix: 'Compare the name with `restate-preflight explain settings`. If Restate leaves out its default, pass `{ mayBeOmitted: true }` to nodeSetting.',
  }
}

const showAll = (raw: RawSettings): AllSettings =>
  Object.fromEntries(
    [...raw].map(([name, value]) => [name, value === withheldSetting ? value : show(name, value)]),
  )

const show = (name: string, value: string | null): string | null =>
  value === null || value === 'null' ? null : maskSetting(name, value)
