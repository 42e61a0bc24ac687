/**
 * `definePlugin`, for a set of checks that is loaded by name.
 * @packageDocumentation
 */

import { isRecord } from '../words/unknown-values.ts'
import type { Check } from './check.ts'
import { collectorOf, type Collector } from './collector.ts'
import { severities } from './finding.ts'
import { hostFacts } from '../facts/host-facts.ts'
import { findDeclaredSetting } from '../facts/node-setting.ts'
import { isListOption } from './option.ts'
import { isStandardSchema } from './standard-schema.ts'

/** The plugin API version. */
export const pluginApiVersion = 1

/** A set of checks that is loaded by name. */
export interface Plugin {
  /** The first part of its check IDs. */
  readonly namespace: string
  readonly checks: readonly Check[]
  /** Package name, or another name that identifies the plugin. */
  readonly name: string
  readonly version: string
  readonly apiVersion: number
  /** Returns the documentation of a check as Markdown; undefined if there is none. It is only called if needed. */
  page?(checkId: string): Promise<string | undefined>
}

/** Optional properties of a plugin. */
export interface PluginDetails {
  /** The default is the namespace. */
  readonly name?: string
  /** The default is `0.0.0`. */
  readonly version?: string
  /** Returns the documentation of a check as Markdown, for `restate-preflight explain`. */
  page?(checkId: string): Promise<string | undefined>
}

/** Defines a plugin. `namespace` is the first part of the IDs of its checks. */
export const definePlugin = (
  namespace: string,
  checks: readonly Check[],
  details: PluginDetails = {},
): Plugin =>
  Object.freeze({
    namespace,
    checks,
    name: namespace,
    version: '0.0.0',
    ...details,
    apiVersion: pluginApiVersion,
  })

/** The page of a check. If its plugin reads it from a file that does not exist, the result names that file. */
export const readPage = async (
  plugin: Plugin | undefined,
  checkId: string,
): Promise<{ readonly text?: string | undefined; readonly missingFile?: string }> => {
  try {
    return { text: await plugin?.page?.(checkId) }
  } catch (error) {
    if (isRecord(error) && error['code'] === 'ENOENT') return { missingFile: String(error['path']) }
    throw error
  }
}

/** The collectors of the custom facts that a plugin uses, without duplicates. */
export const collectorsOf = (checks: readonly Check[]): readonly Collector[] => {
  const used = checks.flatMap(({ facts }) => Object.values(facts).flatMap((fact) => collectorOf(fact) ?? []))
  return [...new Map(used.map((collector) => [collector.fact.id, collector])).values()]
}

/**
 * Why a value is not a valid plugin of this API version, or null if it is. It only checks the structure, so plugins can be built with
 * another copy of this package.
 */
export const pluginDefect = (value: unknown): string | null => {
  if (value === undefined) return 'expected the result of definePlugin as default export, found none'
  if (!isRecord(value)) return `expected the result of definePlugin, found ${shown(value)}`
  const { namespace, name, version, apiVersion, checks } = value
  if (typeof apiVersion !== 'number')
    return `expected the result of definePlugin, but apiVersion is ${shown(apiVersion)}`
  // The structure of other API versions is unknown, so the version is reported instead.
  if (apiVersion !== pluginApiVersion) return null
  if (typeof namespace !== 'string' || !/^[a-z][a-z0-9-]*$/.test(namespace))
    return `namespace is ${shown(namespace)}; use lowercase letters, digits and hyphens, and start with a letter`
  if (typeof name !== 'string' || name === '') return `name is ${shown(name)}; use a text`
  if (typeof version !== 'string') return `version is ${shown(version)}; use a text`
  if (!Array.isArray(checks)) return `checks is ${shown(checks)}; use a list of checks`
  for (const [index, check] of checks.entries()) {
    const defect = checkDefect(check, namespace)
    const id = isRecord(check) && isText(check['id']) ? shown(check['id']) : index + 1
    if (defect !== null) return `check ${id}: ${defect}`
  }
  return null
}

type Test = readonly [accepts: (value: unknown) => boolean, allowed: string]

const isText = (value: unknown): value is string => typeof value === 'string'
const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every(isText)
const oneOf = (values: readonly string[]): Test => [
  (value) => values.includes(String(value)),
  `one of ${values.join(', ')}`,
]

/** What the fields of a check may contain. */
const checkFields: Readonly<Record<string, Test>> = {
  should: [(value) => isText(value) && value !== '', 'a text'],
  severity: oneOf(severities),
  per: oneOf(['cluster', 'address', 'node', 'partition', 'log', 'metadata-key']),
  phase: oneOf(['provisioned', 'always', 'compared']),
  settleMs: [(value) => typeof value === 'number' && value >= 0, 'milliseconds, such as 2000'],
  run: [(value) => typeof value === 'function', 'a function'],
  messages: [(value) => isRecord(value) && Object.values(value).every(isMessage), 'messages with a summary'],
  options: [
    (value) => isStandardSchema(value) || (isRecord(value) && !('~standard' in value)),
    'defaults, or a Standard Schema',
  ],
  applies: [
    appliesToSomething,
    "`{ restate: '>=1.7' }` or `{ features: ['controlled-idempotent-sharding'] }`",
  ],
}

const checkDefect = (check: unknown, namespace: string): string | null => {
  if (!isRecord(check)) return `it is ${shown(check)}; use the result of defineCheck`
  const { id, facts } = check
  if (!isText(id) || !/^[a-z][a-z0-9-]*\/[a-z][a-z0-9-]*$/.test(id) || !id.startsWith(`${namespace}/`))
    return `id is ${shown(id)}; use the form ${namespace}/condition`
  for (const [field, [accepts, allowed]] of Object.entries(checkFields))
    if (!accepts(check[field])) return `${field} is ${shown(check[field])}; use ${allowed}`
  const option = invalidOption(check['options'])
  if (option !== null) return option
  if (!isRecord(facts)) return `facts is ${shown(facts)}; use an object of facts`
  for (const [name, fact] of Object.entries(facts)) {
    const defect = factDefect(fact, namespace)
    if (defect !== null) return `facts.${name} ${defect}`
  }
  return null
}

const factDefect = (fact: unknown, namespace: string): string | null => {
  if (!isRecord(fact) || !isText(fact['id']) || !isText(fact['per']))
    return `is ${shown(fact)}; use a fact of \`facts\` or of defineFact`
  const { id, collector, plain = [] } = fact
  const isOwn = id.startsWith(`${namespace}.`)
  if (collector === undefined)
    return hostFacts.has(id) || findDeclaredSetting(id) !== undefined
      ? null
      : `is the unknown fact ${shown(id)}; use a fact of \`facts\` or of defineFact`
  if (hostFacts.has(id) || !id.includes('.')) return `has the ID ${shown(id)}; use ${namespace}.NAME`
  if (!isTexts(plain)) return `has the plain fields ${shown(plain)}; use a list of names`
  return isOwn && isRecord(collector) && !areOptions(collector['options'])
    ? `has invalid options: ${shown(collector['options'])}; use defaults, or a Standard Schema`
    : null
}

const areOptions = (value: unknown): boolean =>
  isStandardSchema(value) ||
  (isRecord(value) && !('~standard' in value) && Object.values(value).every(isOptionDeclaration))

/** The first option by name that is declared in a wrong way. */
const invalidOption = (options: unknown): string | null => {
  if (isStandardSchema(options) || !isRecord(options)) return null
  const found = Object.entries(options).find(([, value]) => !isOptionDeclaration(value))
  return found === undefined
    ? null
    : `options.${found[0]} is ${shown(found[1])}; use its default, or an object with type, default and summary, and for integers minimum and maximum`
}

const isOptionDeclaration = (value: unknown): boolean => {
  if (isListOption(value)) return true
  if (!isRecord(value)) return ['number', 'boolean', 'string'].includes(typeof value)
  const { type, default: initial, summary } = value
  if (!isText(summary)) return false
  if (type === 'integer')
    return ['default', 'minimum', 'maximum'].every((part) => Number.isInteger(value[part]))
  return (type === 'boolean' || type === 'string') && typeof initial === type
}

function appliesToSomething(value: unknown): boolean {
  return (
    isRecord(value) &&
    ['string', 'undefined'].includes(typeof value['restate']) &&
    (value['features'] === undefined || isTexts(value['features']))
  )
}

const isMessage = (value: unknown): boolean => isRecord(value) && isText(value['summary'])

const maxShown = 60

const shown = (value: unknown): string => {
  const text = typeof value === 'function' ? 'a function' : (JSON.stringify(value) ?? 'missing')
  return text.length > maxShown ? `${text.slice(0, maxShown)}…` : text
}
