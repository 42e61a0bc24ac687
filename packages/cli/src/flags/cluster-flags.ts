import { parseArgs, type ParseArgsOptionDescriptor } from 'node:util'
import { type SettingFlags, type SettingRow, settingRows, type Settings } from '@restate-preflight/config'
import { looksLikeDatabase, withoutCredentials } from '@restate-preflight/core/host'
import { acceptanceFlags, configFlags, connectionFlags, recordFlags } from './flags.ts'

/** The flags with which a user selects a cluster. */
export type ClusterFlags = SettingFlags<{ readonly repeatInAdvice: string }> & {
  readonly config?: string | undefined
  readonly environment?: string | undefined
  readonly waivers?: string | undefined
  readonly history?: string | undefined
}

type FlagName = keyof ClusterFlags

const definitions = { ...configFlags, ...connectionFlags, ...acceptanceFlags, ...recordFlags }

const repeatedFor = (source: SettingRow['repeatInAdvice']): readonly FlagName[] =>
  settingRows.flatMap(([, { flag, repeatInAdvice }]) => (repeatInAdvice === source ? (flag as FlagName) : []))

const tlsFlags = ['tls-ca', 'tls-cert', 'tls-key'] as const
const ofRecords = ['config', ...repeatedFor('history')] as const
const ofNodes = [...ofRecords, ...repeatedFor('nodes'), ...tlsFlags] as const
const ofClusters = [...ofNodes, ...repeatedFor('admin'), 'environment'] as const
const ofRestarts = [...ofClusters, 'history'] as const

/** The flags of the commands that reports and errors mention, by their first two words or their first one. Other commands need none. */
const flagsOfCommands: ReadonlyMap<string, readonly FlagName[]> = new Map<string, readonly FlagName[]>([
  ...['can-i', 'capture', 'check', 'gate', 'status', 'verify', 'wait'].map(
    (name) => [name, ofClusters] as const,
  ),
  ...['can-i restart', 'can-i stop', 'can-i upgrade', 'can-i remove', 'check maintenance', 'plan'].map(
    (name) => [name, ofRestarts] as const,
  ),
  ['calls', ofClusters],
  ['replay', ofClusters],
  ['metadata', ofNodes],
  ['explain settings', ofNodes],
  ...['forecast', 'history', 'trend'].map((name) => [name, ofRecords] as const),
  ...['checks', 'config validate', 'history diff', 'history show', 'plugin list'].map(
    (name) => [name, ['config']] as const,
  ),
  ['waiver add', ['config', ...repeatedFor('history'), 'admin-url', 'environment', 'waivers']],
  ['waiver', ['config', 'waivers']],
  ['history copy', []],
])

/** The arguments that make a `restate-preflight` command use the same cluster and configuration as the user. */
export const preflightFlags = (args: readonly string[], flags: ClusterFlags): readonly string[] => {
  if (args.includes('--help')) return []
  const names = flagsOfCommands.get(args.slice(0, 2).join(' ')) ?? flagsOfCommands.get(args[0] ?? '') ?? []
  const hasAddress = args.includes('-s') || args.includes('--address')
  return names
    .filter((name) => !(hasAddress && (name === 'address' || name === 'cluster')))
    .flatMap((name) => missingFlag(args, name, flags[name]))
}

/** The arguments with which a `restatectl` command reaches a cluster. */
export const restatectlFlags = (args: readonly string[], flags: ClusterFlags): readonly string[] => {
  const hasAddress = ['-s', '-S', '--address', '--single-address'].some((flag) => args.includes(flag))
  const names: readonly FlagName[] = hasAddress ? tlsFlags : ['address', ...tlsFlags]
  return names.flatMap((name) => missingFlag(args, name, flags[name]))
}

/** The flags that reach the cluster in the settings without a configuration. */
export const buildClusterFlags = (settings: Settings): ClusterFlags => ({
  ...Object.fromEntries(
    settingRows
      .filter(([name, { repeatInAdvice }]) => repeatInAdvice !== undefined && name !== 'cluster')
      .map(([name, { flag = '' }]) => [flag, settings[name] ?? undefined]),
  ),
  environment: settings.environment ?? undefined,
  'tls-ca': settings.tls.ca,
  'tls-cert': settings.tls.cert,
  'tls-key': settings.tls.key,
})

const missingFlag = (
  args: readonly string[],
  name: FlagName,
  value: ClusterFlags[FlagName],
): readonly string[] => {
  const { char } = definitions[name]
  const flag = char === undefined ? `--${name}` : `-${char}`
  if (value === undefined || value === false || String(value) === '' || args.includes(flag)) return []
  return value === true
    ? [flag]
    : [flag, mayHaveCredentials(name, String(value)) ? withoutCredentials(String(value)) : String(value)]
}

const mayHaveCredentials = (name: FlagName, value: string): boolean =>
  name === 'admin-url' || name === 'proxy' || (name === 'history' && looksLikeDatabase(value))

/** The flags in the arguments of a command that has failed. Those without a value are left out. */
export const pickClusterFlags = (argv: readonly string[]): ClusterFlags => {
  const options = Object.fromEntries(ofClusters.map((name) => [name, optionOf(name)]))
  const { values } = parseArgs({ args: [...argv], options, strict: false })
  const isValid = ([name, value]: readonly [string, unknown]) =>
    options[name]?.type === 'boolean' || [value].flat().every((one) => typeof one === 'string')
  return Object.fromEntries(Object.entries(values).filter(isValid))
}

const optionOf = (name: FlagName): ParseArgsOptionDescriptor => {
  const flag = definitions[name]
  const short = flag.char === undefined ? {} : { short: flag.char }
  return flag.type === 'boolean'
    ? { type: 'boolean', ...short }
    : { type: 'string', multiple: flag.multiple === true, ...short }
}
