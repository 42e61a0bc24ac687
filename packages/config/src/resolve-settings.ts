import { dirname } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { builtinNamespaces, errorCodes, isRecord } from '@restate-preflight/core/host'
import { servicesCollector } from './admin-settings.ts'
import { applyClusterChecks } from './cluster-checks.ts'
import { countedChecks } from './counted-checks.ts'
import {
  firstSet,
  type Layer,
  type Misuse,
  said,
  type Sourced,
  type TextReader,
  textReader,
  variableOf,
} from './layers.ts'
import type { LoadedConfig } from './load-config.ts'
import { outageLimitsOf } from './outage-limits.ts'
import { asText } from './parse-text.ts'
import { gateOfProfile, isAuditProfile, isBuiltinLayer, layersOf, profileOf } from './profiles.ts'
import { mergeSchedules } from './schedules/merge-schedules.ts'
import { type ConfigKey, type SettingRow, settingTable } from './setting-table.ts'
import {
  type SettingFlags,
  settingRows,
  type Settings,
  type SettingsInput,
  type SourcedSettings,
} from './settings.ts'
import { targetOf } from './target.ts'
import { formatPath } from './validation/refusal.ts'
import { readCheckSettings } from './value-types.ts'

/**
 * Determines all settings. The order of priority is: flag, environment, profile, file, default. Lists are replaced, not merged.
 * @throws PreflightError RP1007 for flags, RP1004 for variables, RP1003 for the profile, RP1006 for the cluster.
 */
export const resolveSettings = (input: SettingsInput): Settings => {
  const { flags, env, config: loaded, profile: named } = input
  const reader = textReader(env)
  const inFile = `file ${loaded.file ?? ''}`
  const profileName = firstSet(
    [said(named, 'flag'), reader.variable([variableOf('profile')], asText)],
    settingTable.profile.default,
  )
  const profile = profileOf(profileName.value, loaded.config)
  const inProfile = `profile ${profileName.value}`
  const { usesKubernetes, withholdsToken, ...target } = targetOf(input, reader)
  const cluster = target.cluster.value
  const config = applyClusterChecks(loaded.config, cluster)
  const sections: Sections = {
    file: { value: config, origin: inFile },
    profile: { value: profile, origin: inProfile },
    cluster: {
      value: cluster === null ? undefined : config.clusters?.[cluster],
      origin: `cluster ${cluster ?? ''}`,
    },
  }
  /** These depend on other settings or on several keys, which a row cannot express. */
  const computed: Partial<SourcedSettings> = {
    ...target,
    profile: profileName,
    plugins: {
      // A configuration may name a plugin that is built in.
      value: [
        ...new Set([
          ...(config.builtinPlugins === false ? [] : Object.keys(builtinNamespaces)),
          ...(config.plugins ?? []),
        ]),
      ],
      origin: config.plugins === undefined && config.builtinPlugins === undefined ? 'default' : inFile,
    },
    checks: {
      value: readCheckSettings(config.checks ?? {}),
      origin: config === loaded.config ? (config.checks ? inFile : 'default') : sections.cluster.origin,
    },
    schedules: {
      value: mergeSchedules(config, cluster),
      origin:
        writtenAt('cluster.schedules', sections)?.origin ??
        ((config.serve?.schedules ?? config.serve?.interval) === undefined ? 'default' : inFile),
    },
    outageLimits: {
      value: outageLimitsOf(config),
      origin: config.outages === undefined ? 'default' : inFile,
    },
  }
  const fromRow = (row: SettingRow): Sourced<unknown> =>
    firstSet([...givenLayers(row, flags, reader), ...configuredLayers(row, sections, loaded)], row.default)
  const decided = Object.fromEntries(
    settingRows.map(([name, row]) => [name, computed[name] ?? fromRow(row)]),
  ) as SourcedSettings

  refuseMisuse(reader.misuses)
  const settings = Object.entries(decided)
  const listedBy = (name: 'select' | 'skip') =>
    givenLayers(settingTable[name], flags, reader).some((layer) => layer !== undefined) ? 'caller' : 'profile'
  const selecting = layersOf(profileName.value, config).find(({ select }) => select !== undefined)
  return {
    ...Object.fromEntries(settings.map(([name, { value }]) => [name, value])),
    usesKubernetes,
    withholdsToken,
    gate: gateOfProfile(profileName.value, config),
    isAudit: isAuditProfile(profileName.value, config),
    listedBy: { select: listedBy('select'), skip: listedBy('skip') },
    hasBuiltinSelection: listedBy('select') === 'profile' && isBuiltinLayer(selecting),
    counted: countedChecks(
      profileName.value,
      config,
      decided.select.origin === inProfile ? null : decided.select.value,
    ),
    adminTls: decided.collectors.value[servicesCollector]?.tls ?? target.tls.value,
    pluginDirectory: loaded.directory,
    importDirectories: loaded.files?.['plugins']?.map(dirname),
    clusterNames: Object.keys(config.clusters ?? {}),
    clusterError: loaded.unset?.get(formatPath(['clusters', cluster ?? ''])) ?? null,
    origins: Object.fromEntries(settings.map(([name, { origin }]) => [name, origin])),
  } as unknown as Settings
}

/** The parts of the configuration that apply. */
type Sections = Readonly<Record<'file' | 'profile' | 'cluster', Sourced<unknown>>>

/** The flag of a setting, and its variable. */
const givenLayers = (
  { flag, isFlagVerbatim, type: { parse = asText } }: SettingRow,
  flags: SettingFlags,
  reader: TextReader,
): readonly Layer<unknown>[] => {
  if (flag === undefined) return []
  const given = flags[flag as keyof SettingFlags]
  return [
    // The values of a repeated flag are joined with commas.
    isFlagVerbatim === true ? said(given, 'flag') : reader.flag(flag, given?.toString(), parse),
    reader.variable([variableOf(flag)], parse),
  ]
}

const configuredLayers = (
  { keys, type: { fromConfig } }: SettingRow,
  sections: Sections,
  { directory }: LoadedConfig,
): readonly Layer<unknown>[] =>
  keys.map((key) => {
    const written = writtenAt(key, sections)
    if (written === undefined || fromConfig === undefined) return written
    // The schema has checked the type of the value.
    return said(fromConfig(written.value as never, directory) ?? undefined, written.origin)
  })

const writtenAt = (key: ConfigKey, sections: Sections): Layer<unknown> => {
  const [section, ...path] = key.includes('.') ? key.split('.') : ['file', key]
  const { value, origin } = sections[section as keyof Sections]
  return said(
    path.reduce<unknown>((part, name) => (isRecord(part) ? part[name] : undefined), value),
    origin,
  )
}

/** Errors in flags come first, because the user has just typed them. */
const refuseMisuse = (misuses: readonly Misuse[]): void => {
  const [first] = misuses.toSorted((a, b) => (a.kind === b.kind ? 0 : a.kind === 'flag' ? -1 : 1))
  if (first === undefined) return
  const message = misuses.map(({ name, reason }) => `${name}: ${reason}`).join('\n')
  throw new PreflightError(
    first.kind === 'flag' ? errorCodes.invalidUsage : errorCodes.invalidConfiguration,
    message,
    {
      target: first.name,
      ...(first.kind === 'environment' ? { fix: 'Fix or unset the environment variable.' } : {}),
    },
  )
}
