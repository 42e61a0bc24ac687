import { parseArgs } from 'node:util'
import type { SettingFlags } from '@restate-preflight/config'
import { withoutCredentials } from '@restate-preflight/core/host'

/** The flags with which a user selects a cluster. */
export type ClusterFlags = Pick<
  SettingFlags,
  'cluster' | 'address' | 'namespace' | 'kube-context' | 'single-address' | TlsFlag | AdminFlag
> & {
  readonly config?: string | undefined
}

type TlsFlag = (typeof tlsFlags)[number]
type AdminFlag = (typeof adminFlags)[number]
type FlagName = keyof ClusterFlags

const tlsFlags = ['tls-ca', 'tls-cert', 'tls-key'] as const
const ofRecords = ['config', 'cluster', 'address', 'namespace', 'kube-context'] as const
const ofNodes = [...ofRecords, 'single-address', ...tlsFlags] as const
const adminFlags = ['admin-url', 'admin-token-file'] as const
const ofClusters = [...ofNodes, ...adminFlags] as const

/** The flags of the commands that reports and errors mention, by their first two words or their first one. Other commands need none. */
const flagsOfCommands: ReadonlyMap<string, readonly FlagName[]> = new Map<string, readonly FlagName[]>([
  ...['can-i', 'capture', 'check', 'gate', 'plan', 'status', 'verify', 'wait'].map(
    (name) => [name, ofClusters] as const,
  ),
  ['replay', ofClusters],
  ['metadata', ofNodes],
  ...['forecast', 'history', 'trend'].map((name) => [name, ofRecords] as const),
  ...['checks', 'config validate', 'history diff', 'history show', 'plugin list', 'waiver'].map(
    (name) => [name, ['config']] as const,
  ),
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

const shortFlags: { readonly [Name in FlagName]?: string } = {
  address: '-s',
  namespace: '-n',
  'single-address': '-S',
}

const missingFlag = (
  args: readonly string[],
  name: FlagName,
  value: ClusterFlags[FlagName],
): readonly string[] => {
  const flag = shortFlags[name] ?? `--${name}`
  if (value === undefined || value === false || String(value) === '' || args.includes(flag)) return []
  return value === true
    ? [flag]
    : [flag, name === 'admin-url' ? withoutCredentials(String(value)) : String(value)]
}

/** The flags in the arguments of a command that has failed. Those without a value are left out. */
export const clusterFlagsIn = (argv: readonly string[]): ClusterFlags => {
  const { values } = parseArgs({ args: [...argv], options: parsedFlags, strict: false })
  const isValid = ([name, value]: readonly [string, unknown]) =>
    name === 'single-address' || [value].flat().every((one) => typeof one === 'string')
  return Object.fromEntries(Object.entries(values).filter(isValid))
}

const text = { type: 'string' } as const
const parsedFlags = {
  config: text,
  cluster: text,
  address: { type: 'string', short: 's', multiple: true },
  'single-address': { type: 'boolean', short: 'S' },
  namespace: { type: 'string', short: 'n' },
  'kube-context': text,
  'admin-url': text,
  'admin-token-file': text,
  'tls-ca': text,
  'tls-cert': text,
  'tls-key': text,
} as const satisfies { readonly [Name in keyof ClusterFlags]: unknown }
