import type { PreflightError } from '@restate-preflight/core'
import type { Environment } from './config-search.ts'
import type { Sourced } from './layers.ts'
import type { LoadedConfig } from './load-config.ts'
import { type SettingRow, settingTable, type TlsPart } from './setting-table.ts'
import type { ValueType } from './value-types.ts'

/** The effective settings of a run: a value for each row of `settingTable`, and what follows from these. */
export interface Settings extends RowValues {
  /** Whether the nodes are found and reached through Kubernetes. */
  readonly usesKubernetes: boolean
  /** Whether the token in the environment is meant for another cluster of the configuration. */
  readonly withholdsToken: boolean
  /** Paths of PEM files for `adminUrl`. */
  readonly adminTls: Settings['tls']
  /** Checks that count although they match `advisory`, because the user has selected or required them by name. */
  readonly counted: readonly string[]
  /** The folder that plugins are resolved from. */
  readonly pluginDirectory: string
  /** The folders of the files that name plugins, if the configuration has imports. */
  readonly importDirectories?: readonly string[] | undefined
  /** The built-in gate that the profile is or extends; null for other profiles. */
  readonly gate: 'pre-deploy' | 'maintenance' | null
  /** Whether the profile is or extends `audit`. */
  readonly isAudit: boolean
  /** Whether a list comes from the profile, or from a flag or variable that replaces it. */
  readonly listedBy: Readonly<Record<'select' | 'skip', 'profile' | 'caller'>>
  /** Whether `select` comes from a built-in profile. It then names plugins that the configuration may have left out. */
  readonly hasBuiltinSelection: boolean
  /** The names of all clusters in the configuration. */
  readonly clusterNames: readonly string[]
  /** Why the selected cluster cannot be read: environment variables in its configuration are not set. */
  readonly clusterError: PreflightError | null
  /** Where each setting comes from, as shown to the user: `flag`, `env NAME`, `profile NAME`, `cluster NAME`, `file PATH`, `default`. */
  readonly origins: { readonly [Name in RowName]: string }
}

export interface SettingsInput {
  readonly flags: SettingFlags
  readonly env: Environment
  readonly config: LoadedConfig
  /** The profile from the command line. */
  readonly profile?: string | undefined
  /** The cluster whose turn it is, if a command reads all clusters of the configuration. */
  readonly listedCluster?: string | undefined
  /** Whether the current context of the kubeconfig is the default, instead of localhost. Default false. */
  readonly isKubectlPlugin?: boolean
}

type Table = typeof settingTable

export type RowName = keyof Table

type RowValues = {
  readonly [Name in keyof Table]: Table[Name]['type'] extends ValueType<infer T> ? T : never
}

/** The value of each row, with its origin. */
export type SourcedSettings = { readonly [Name in RowName]: Sourced<RowValues[Name]> }

/** The flags of all rows that match `Filter`, and those for TLS, before they are parsed. */
export type SettingFlags<Filter = unknown> = {
  readonly [Name in RowName as Table[Name] extends Filter ? FlagOf<Table[Name]> : never]?:
    Unparsed<RowValues[Name]> | undefined
} & { readonly [Flag in `tls-${TlsPart}`]?: string | undefined }

type FlagOf<Row> = Row extends { readonly flag: infer Flag extends string } ? Flag : never

type Unparsed<T> = T extends boolean | readonly string[] ? T : string

/** The rows of `settingTable` with their names. */
export const settingRows = Object.entries<SettingRow>(settingTable) as readonly (readonly [
  RowName,
  SettingRow,
])[]
