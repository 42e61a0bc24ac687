import { existsSync } from 'node:fs'
import { type Located, pastLimit } from '@restate-preflight/config'
import { placeOf } from '../can-i/examination.ts'
import { settingsAmong } from './env-settings.ts'
import { formOf, type Input, serversIn } from './forms.ts'
import { type Launch, nextTo, notUnderstood, orElse } from './launch.ts'
import { noToml, readToml, type Toml } from './read-toml.ts'
import { shownKey, shownPath } from './secrets.ts'
import { byId, isEmptyTable } from './setting.ts'
import { bytesOf, limits, pipedBytes, stdin, decodeSettings } from './settings-file.ts'

/** What the user has written for one server, without the settings that a later one overrides. */
export interface Configuration extends Toml, Pick<Launch, 'switches' | 'replicas' | 'image' | 'fix'> {
  /** The variables of all programs. */
  readonly environment?: ReadonlyMap<string, string | undefined>
  /** The field `autoProvision` of a RestateCluster that restate-operator refuses to provision. */
  readonly refusedProvision?: Launch['replicas']
  readonly notes: readonly string[]
}

/**
 * Reads the settings of each server that the files define. As in Restate, variables override the TOML file.
 * @throws PreflightError RP1081, or RP1026 past a limit.
 */
export const readConfigurations = async (
  argument: string | undefined,
  envFiles: readonly string[],
  { accept = [], input }: Options = {},
): Promise<readonly Configuration[]> => {
  let toml: Toml | undefined
  const inputs: Input[] = []
  for (const [index, name] of [argument, ...envFiles].entries()) {
    if (name === undefined) continue
    const [file, bytes] =
      name === '-' ? [stdin, await pipedBytes(input ?? process.stdin)] : [name, bytesOf(name)]
    const text = decodeSettings(bytes)
    const form = formOf(file, text, index === 0 ? 'toml' : 'variables')
    if (form === 'toml') toml = readToml(file, bytes)
    else inputs.push({ file, text, form })
  }
  return (await serversIn(inputs)).map((launches) => configurationOf(toml, launches, accept))
}

interface Options {
  /** The names in `--accept`. They are printed in any form, because the user has typed them. */
  readonly accept?: readonly string[]
  /** The content of `-`. */
  readonly input?: AsyncIterable<Buffer>
}

/**
 * The operator does not see variables from references, or flags. Source: `validate_config_for_provisioning` in
 * `src/controllers/restatecluster/reconcilers/provisioning.rs` of restate-operator 3.4.3.
 */
const leavesProvisioning = (variable: string | undefined, keys: Toml['settings']): boolean =>
  (variable?.toLowerCase() ?? byId(keys).get('auto-provision')?.text) === 'false'

const configurationOf = (
  given: Toml | undefined,
  launches: readonly Launch[],
  accept: readonly string[],
): Configuration => {
  const { toml, settings: keys, invalid } = given ?? namedToml(launches)
  const environment = launches.flatMap((launch) => launch.variables)
  const variables = settingsAmong(environment)
  const all = [...keys, ...variables.settings].map((setting) =>
    accept.includes(setting.key) ? setting : { ...setting, key: shownKey(setting) },
  )
  const {
    switches = [],
    replicas,
    image,
    fix,
    operator,
  } = launches.find(({ mounted }) => mounted !== undefined) ?? {}
  const excess = all[limits.values]
  if (excess !== undefined) throw pastLimit(excess.file, limits, limits.values, 'settings')
  const last = byId(all)
  const overridden = all.flatMap((setting) => {
    const later = last.get(setting.id) ?? setting
    return later === setting || isEmptyTable(setting)
      ? []
      : `${placeOf(setting)}: ${setting.key} is overridden by ${later.key} in ${placeOf(later)}.`
  })
  const settings = all.filter((setting) => last.get(setting.id) === setting)
  const replaced = given?.toml == null ? undefined : configVariable(launches)
  return {
    toml,
    settings,
    invalid,
    switches,
    replicas,
    image,
    ...(operator !== undefined &&
      !leavesProvisioning(operator.variable, keys) && { refusedProvision: operator.field }),
    ...(fix !== undefined && { fix }),
    environment: new Map(environment.map(({ key, text }) => [key, text])),
    notes: [
      ...(replaced === undefined
        ? []
        : [`${placeOf(replaced)}: ${toml?.file} was read instead of this configuration file.`]),
      ...overridden,
      ...settings.flatMap((one) =>
        one.isOpen
          ? `${placeOf(one)}: the value of ${one.key} is only known at the start, and was not checked.`
          : [],
      ),
      ...variables.notes,
      ...launches.flatMap(({ notes = [] }) => notes),
    ],
  }
}

const configVariable = (launches: readonly Launch[]) =>
  launches
    .flatMap(({ variables }) => variables)
    .findLast(({ key, text }) => key === 'RESTATE_CONFIG' && text !== undefined)

/** The file in `RESTATE_CONFIG` or `--config-file`. */
const namedToml = (launches: readonly Launch[]): Toml => {
  const named = configVariable(launches)
  if (named === undefined) return noToml
  const { text: path = '' } = named
  const { mounted, fix } = launches.find(({ variables }) => variables.includes(named)) ?? {}
  const source = mounted === undefined ? nextTo(named.file, path) : mounted(path)
  if (typeof source === 'object') return embeddedToml(source)
  if (source !== undefined && path !== '' && existsSync(source)) return readToml(source, bytesOf(source))
  throw notUnderstood(
    named,
    `the configuration file ${shownPath(source ?? path)} was not found on this machine`,
    orElse('Give a copy of that TOML file as the argument, and this file with --extra-file.', fix),
  )
}

/** In a block, empty lines in front give each key its line in the outer file. Other text has only the line on which it starts. */
const embeddedToml = ({ file, line, text = '', style }: Located): Toml => {
  const read = readToml(file, Buffer.from('\n'.repeat(line - 1) + text))
  if (style === 'block') return read
  return {
    ...read,
    settings: read.settings.map((one) => ({ ...one, line })),
    invalid: read.invalid && { ...read.invalid, line },
  }
}
