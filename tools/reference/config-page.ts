import { builtinProfiles, type Mistake, settingRows } from '@restate-preflight/config'
import { configMistakes } from '@restate-preflight/config/schema'
import type { Plugin } from '@restate-preflight/core'
import {
  bytesText,
  costOf,
  foundationFacts,
  lifecycleFacts,
  markdownTable,
  neededFacts,
  type ProfileConfig,
  typicalSize,
} from '@restate-preflight/core/host'
import { planChecks } from '@restate-preflight/engine'
import { interfacesOf, type Interfaces, type Property, type Shape } from './interfaces.ts'
import { code, listed, referencePage } from './page.ts'

/** A key of the configuration, and its properties. */
interface Key {
  readonly path: string
  readonly property: Property
  /** Creates a configuration in which the key has this value. */
  readonly within: (value: unknown) => unknown
}

/**
 * `docs/reference/configuration.md`. The keys and descriptions come from the type `ConfigFile`, the allowed values from the error
 * messages of the validation, and the defaults from the settings.
 * @throws Error if a key has no doc comment.
 */
export const configPage = (file: string, plugins: readonly Plugin[]): Promise<string> => {
  const interfaces = new Map([...interfacesOf(file)].filter(([name]) => name !== 'Config'))
  const sections = [...interfaces.keys()].map((name) => [name, keysOf(name, interfaces)] as const)
  const missing = sections.flatMap(([name, keys]) =>
    keys.filter(({ property }) => property.meaning === '').map(({ path }) => `${name}.${path}`),
  )
  if (missing.length > 0) throw new Error(`${file}: no doc comment of ${listed(missing)}`)
  return referencePage(
    { title: 'Configuration', from: 'packages/core/src/settings/config.ts' },
    'This page lists all settings of `restate-preflight.config.yaml`. Each of them is optional, and flags and [environment variables](environment.md) override it. For a whole file, the other file names and the search order, see [Write a configuration](../how-to/configure.md).',
    'In YAML and JSON, `${NAME}` is replaced by the environment variable, and `${NAME:-TEXT}` by `TEXT` if the variable is empty or not set. A variable under `clusters` or `serve` is only needed by commands that use that section, unless it is under `checks`. For example, `check` runs without `SLACK_URL`. Editors can complete and validate the file with the schema `restate-preflight/dist/schema/config-v1.schema.json`.',
    'Durations may be written as `90s`, `1h30m`, `5 min`, `2d`, `2w` or `PT5M`, and sizes as `500GB`, `500G`, `500GiB` or `500Gi`. YAML may use anchors, aliases and merge keys (`<<`). Top-level keys that start with `x-` are ignored, so they can hold anchors. Files may be UTF-8, or UTF-16 with a byte order mark. See also the [limits](limits.md#files).',
    '`$import: FILE` or a list of files includes shared settings, which the importing file overrides. A file can be in an installed package: `$import: "@acme/rules/base.yaml"`. Objects are merged, so a new severity of a check keeps its options. It also replaces the imported severities under `messages`. Lists are joined, and a file that is imported twice is applied once. To replace a list or an object instead, write `allowed: { $replace: [a] }`. `config print` shows which file sets each value.',
    'Paths are relative to the main configuration file. A plugin is also searched relative to the imported file that names it, and a package next to the installed command. If a path exists in both places, both plugins run. If they have the same namespace, the imported one is left out with a warning.',
    ...sections.flatMap(([name, keys]) => [`## ${titleOf(name, interfaces)}`, table(name, keys)]),
    '## Built-in profiles',
    `A profile with the same name in the configuration changes only the settings that it names. To start without the others, add \`extends: default\`. The cost is for a healthy cluster with ${typicalSize.nodes} nodes and ${typicalSize.partitions} partitions, while its metadata does not change.`,
    markdownTable(
      ['profile', 'purpose', 'cost', 'settings'],
      Object.entries(builtinProfiles).map(([name, profile]) => [
        code(name),
        purposes[name as keyof typeof purposes],
        costText(profile, plugins),
        Object.entries(profile)
          .map(([key, value]) => code(`${key}: ${JSON.stringify(value)}`))
          .join(', ') || 'none',
      ]),
    ),
  )
}

const purposes: { readonly [Name in keyof typeof builtinProfiles]: string } = {
  default: 'regular checks',
  'pre-deploy': 'before a deployment',
  maintenance: 'before a node is stopped, for example for an upgrade',
  audit: 'on a schedule, to find problems early: all checks except those that run on request',
}

const costText = ({ select = [], costly = false }: ProfileConfig, plugins: readonly Plugin[]): string => {
  const { planned } = planChecks(plugins, { select, skip: [], settings: {}, costly })
  const needs = [...foundationFacts, ...lifecycleFacts, ...neededFacts(planned.map(({ check }) => check))]
  const { rpcs, bytes } = costOf(needs, typicalSize)
  return `${rpcs} RPCs, ${bytesText(bytes)}`
}

/** The outermost interface is the file itself. The others are named by the keys that lead to them. */
const titleOf = (name: string, interfaces: Interfaces): string => wayTo(name, interfaces)?.path ?? 'The file'

const table = (name: string, keys: readonly Key[]): string =>
  markdownTable(
    ['key', 'value', ...(name === 'ConfigFile' ? ['default'] : []), 'meaning'],
    keys.map((key) => [
      key.property.required ? `${code(key.path)} (required)` : code(key.path),
      allowed(key),
      ...(name === 'ConfigFile' ? [defaultOf(key)] : []),
      key.property.meaning,
    ]),
  )

interface Way {
  readonly path: string
  readonly within: (value: unknown) => unknown
}

/** A path from the root of a configuration to a value of the interface. */
const wayTo = (name: string, interfaces: Interfaces): Way | null => {
  for (const [owner, properties] of interfaces) {
    for (const property of properties) {
      const steps = stepsTo(name, property.shape)
      if (steps === null || owner === name) continue
      const outer = wayTo(owner, interfaces)
      const own = { ...required(properties), [property.name]: null }
      return {
        path: `${outer === null ? '' : `${outer.path}.`}${property.name}${steps.path}`,
        within: (value) => {
          const inner = { ...own, [property.name]: steps.within(value) }
          return outer === null ? inner : outer.within(inner)
        },
      }
    }
  }
  return null
}

const stepsTo = (name: string, shape: Shape): Way | null => {
  if (shape.kind === 'named' && shape.interface === name) return { path: '', within: (value) => value }
  if (shape.kind !== 'table' && shape.kind !== 'list') return null
  const steps = stepsTo(name, shape.of)
  if (steps === null) return null
  return shape.kind === 'table'
    ? { path: `.NAME${steps.path}`, within: (value) => ({ [tableKeys[0]]: steps.within(value) }) }
    : { path: `[]${steps.path}`, within: (value) => [steps.within(value)] }
}

/** Valid names for tables: a check ID and a fact ID. */
const tableKeys = ['plugin/condition', 'plugin.fact'] as const

/** Valid values for all required keys, so that errors are only about the tested key. */
const required = (properties: readonly Property[]): { readonly [name: string]: unknown } =>
  Object.fromEntries(properties.filter((one) => one.required).map(({ name }) => [name, ['x']]))

const keysOf = (name: string, interfaces: Interfaces): readonly Key[] => {
  const outer = wayTo(name, interfaces)
  const properties = interfaces.get(name) ?? []
  const within = (value: unknown) => (outer === null ? value : outer.within(value))
  return properties.flatMap((property) =>
    flattened(property, '', (value) => within({ ...required(properties), [property.name]: value })),
  )
}

const flattened = (property: Property, prefix: string, within: Key['within']): readonly Key[] => {
  const path = `${prefix}${property.name}`
  const { shape } = property
  if (shape.kind !== 'record') return [{ path, property, within }]
  return shape.properties.flatMap((inner) =>
    flattened(inner.meaning === '' ? { ...inner, meaning: property.meaning } : inner, `${path}.`, (value) =>
      within({ [inner.name]: value }),
    ),
  )
}

/** The allowed values, from the error messages of the validation for invalid values. */
const allowed = ({ property: { name, shape }, within }: Key): string => {
  const words = refusals(name, within)
  if (shape.kind !== 'list' && shape.kind !== 'table') return words || 'anything'
  const [inner = ''] = entries(shape.kind)
    .map((entry) => refusals(name, (value) => within(entry(value))))
    .toSorted((a, b) => a.length - b.length)
  return inner === '' ? words : `${words}; each is ${inner}`
}

/** Values with one entry. Some tables require names of a certain format: the valid one causes the fewest errors. */
const entries = (kind: 'list' | 'table'): readonly Key['within'][] =>
  kind === 'list' ? [(value) => [value]] : tableKeys.map((name) => (value: unknown) => ({ [name]: value }))

/** Only errors about this key, because other parts of the value may also be invalid. */
const refusals = (key: string, within: Key['within']): string => {
  const [ofNull, ofText] = [null, '?'].map((probe) =>
    configMistakes(within(probe))
      .filter(({ path }) => path.includes(key))
      .flatMap(wordsOf),
  )
  const words = [...new Set([...(ofNull ?? []), ...(ofText ?? [])])]
  const takesText = ofText?.length === 0 && words.length > 0 && !words.includes('a string')
  return [...(takesText ? ['a string'] : []), ...words].join(', or ')
}

/** `null is not a list (did you mean …)` → `a list`. */
const wordsOf = ({ reason }: Mistake): readonly string[] => {
  const [, words] =
    /^(?:.*: )?(?:the value|\S+) is not (.*?)(?: \(did you mean .*|: expected .*)?$/.exec(reason) ?? []
  return words === undefined ? [] : [words]
}

/** From the settings of a run, or else from the doc comment. */
const defaultOf = ({ path, property }: Key): string => {
  const [, row] = settingRows.find(([, { keys }]) => keys.some((key) => key === path)) ?? []
  const plain = row?.type.toConfig?.(row.default) ?? row?.default
  if (Array.isArray(plain)) return plain.length === 0 ? 'none' : code(plain.join(', '))
  if (plain !== undefined && typeof plain !== 'object') return code(String(plain))
  const [, said] = /Default ([^.]*)\./.exec(property.meaning) ?? []
  return said === undefined ? 'none' : code(said)
}
