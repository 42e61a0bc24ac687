import { dirname, resolve } from 'node:path'
import { isRecord } from '@restate-preflight/core/host'
import { gateOnOf, taken, useWaivers, withoutWaiverChecks, withUnit } from './earlier-settings.ts'
import { deprecated, removed } from './notice.ts'

interface Source {
  readonly file: string
  /** The file name for messages. */
  readonly label: string
}

/** The value that replaces a setting; undefined to remove it. */
type Translation = (value: unknown, where: string, source: Source) => unknown

/**
 * The current form of a configuration that may have settings of earlier versions. Invalid values are left to the validation.
 * @throws PreflightError RP1040 for a plugin that is a program.
 */
export const translateConfig = (config: unknown, source: Source): unknown =>
  settings(config, `${source.label}: `, source)

/** Translates some settings of an object, and keeps the others. */
const object =
  (translations: Readonly<Record<string, Translation>>): Translation =>
  (value, where, source) => {
    if (!isRecord(value)) return value
    const entries = Object.entries(value).flatMap(([name, part]) => {
      const translate = Object.hasOwn(translations, name) ? translations[name] : undefined
      if (translate === undefined || part === undefined) return [[name, part] as const]
      const translated = translate(part, where.endsWith(' ') ? where + name : `${where}.${name}`, source)
      return translated === undefined ? [] : [[name, translated] as const]
    })
    return Object.fromEntries(entries)
  }

const time: Translation = (value, where) => withUnit(where, value)

const withoutEffect =
  (advice: string): Translation =>
  (_, where) =>
    deprecated(where, `It has no effect. ${advice}`)

const selectors: Translation = (value) => (Array.isArray(value) ? withoutWaiverChecks(value) : value)

const profile = object({
  timeout: time,
  skip: selectors,
  policy: object({ maxAge: time, requiredChecks: selectors }),
  // An empty selection would mean all checks.
  select: (value) => {
    const kept = Array.isArray(value) ? withoutWaiverChecks(value) : []
    return kept.length === 0 ? value : kept
  },
  gateOn: (_, where) => deprecated(where, useWaivers),
})

const profiles: Translation = (value, where, source) => {
  if (!isRecord(value)) return value
  const entries = Object.entries(value).map(([name, own]) => {
    const { gateOn, extends: base } = isRecord(own) ? own : {}
    taken.profiles.set(name, {
      gateOn: gateOn === undefined ? undefined : gateOnOf(`${where}.${name}.gateOn`, gateOn),
      extends: base,
    })
    return [name, profile(own, `${where}.${name}`, source)] as const
  })
  return Object.fromEntries(entries)
}

const settings = object({
  connectTimeout: time,
  rpcTimeout: time,
  timeout: time,
  serve: object({ interval: time }),
  profiles,
  isolate: withoutEffect('Remove it.'),
  installedPlugins: withoutEffect('Install plugins with npm, and name them under `plugins`.'),
  baseline: (value, where, { file }) => {
    if (typeof value !== 'string') return value
    taken.file.baseline = resolve(dirname(file), value)
    return deprecated(where, useWaivers)
  },
  gateOn: (value, where) => {
    taken.file.gateOn = gateOnOf(where, value)
    deprecated(where, useWaivers)
  },
  checks: (value) =>
    isRecord(value)
      ? Object.fromEntries(withoutWaiverChecks(Object.keys(value)).map((id) => [id, value[id]]))
      : value,
  plugins: (value, where) => {
    const program = [value].flat().find((each) => typeof each === 'string' && each.startsWith('exec:'))
    if (typeof program !== 'string') return value
    throw removed(
      `${where}: "${program}" is a program. Plugins as programs were removed.`,
      'Write the plugin in TypeScript or JavaScript. `restate-preflight plugin new` creates one.',
    )
  },
})
