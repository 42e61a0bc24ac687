import { existsSync } from 'node:fs'
import { pastLimit } from '@restate-preflight/config'
import { placeOf } from '@restate-preflight/engine'
import { settingsAmong } from './env-settings.ts'
import { formOf, launchesIn } from './forms.ts'
import { type Launch, nextTo, notUnderstood, type TomlSource } from './launch.ts'
import { noToml, readToml, type Toml } from './read-toml.ts'
import { byId, isEmptyTable } from './setting.ts'
import { bytesOf, limits, textOf } from './settings-file.ts'

/** What the user has written for one server, without the settings that a later one overrides. */
export interface Configuration extends Toml {
  readonly notes: readonly string[]
}

/**
 * Reads the settings of each server that the files define. As in Restate, variables override the TOML file.
 * @throws PreflightError RP1081, or RP1026 past a limit.
 */
export const readConfigurations = async (
  argument: string | undefined,
  envFiles: readonly string[],
): Promise<readonly Configuration[]> => {
  let toml: Toml | undefined
  let servers: readonly (readonly Launch[])[] = [[]]
  for (const [index, file] of [argument, ...envFiles].entries()) {
    if (file === undefined) continue
    const bytes = bytesOf(file)
    const text = textOf(bytes)
    const form = formOf(file, text, index === 0 ? 'toml' : 'variables')
    if (form === 'toml') toml = readToml(file, bytes)
    else {
      const launches = await launchesIn(form, file, text)
      if (servers.length > 1 && launches.length > 1)
        throw notUnderstood(
          { file },
          'only one of the files may define several servers',
          'Merge the files first, for example with `docker compose config`.',
        )
      servers = servers.flatMap((before) => launches.map((launch) => [...before, launch]))
    }
  }
  return servers.map((launches) => configurationOf(toml, launches))
}

const configurationOf = (given: Toml | undefined, launches: readonly Launch[]): Configuration => {
  const { toml, settings: keys, invalid } = given ?? namedToml(launches)
  const variables = settingsAmong(launches.flatMap((launch) => launch.variables))
  const all = [...keys, ...variables.settings]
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
  launches.flatMap(({ variables }) => variables).findLast(({ key }) => key === 'RESTATE_CONFIG')

/** The file in `RESTATE_CONFIG` or `--config-file`. */
const namedToml = (launches: readonly Launch[]): Toml => {
  const named = configVariable(launches)
  if (named === undefined) return noToml
  const { text: path = '' } = named
  const { mounted } = launches.find(({ variables }) => variables.includes(named)) ?? {}
  const source: TomlSource | undefined =
    mounted === undefined ? { file: nextTo(named.file, path) } : mounted(path)
  // Empty lines in front give each key the line that it has in the outer file.
  if (source?.embedded !== undefined)
    return readToml(source.file, Buffer.from('\n'.repeat(source.embedded.line - 1) + source.embedded.text))
  if (source !== undefined && path !== '' && existsSync(source.file))
    return readToml(source.file, bytesOf(source.file))
  throw notUnderstood(
    named,
    `the configuration file "${source?.file ?? path}" was not found on this machine`,
    'Give a copy of that TOML file as the argument, and this file with --env-file.',
  )
}
