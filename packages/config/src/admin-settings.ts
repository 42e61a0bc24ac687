import { resolve } from 'node:path'
import type { Config } from '@restate-preflight/core'
import type { ClusterConfig } from '@restate-preflight/core/host'
import { firstSet, said, type Layer, type Sourced, type TextReader } from './layers.ts'
import type { LoadedConfig } from './load-config.ts'
import { asText } from './parse-text.ts'
import type { SettingFlags } from './settings.ts'

/** Before the services plugin was built in, the Admin API was set in the options of this collector. They still apply. */
export const servicesCollector = 'services.deployments'

/** The variable of Restate's CLI. Many shells have it for other reasons, so it only applies if nothing else names a cluster. */
const restateAdminVariable = 'RESTATE_ADMIN_URL'

interface AdminInput {
  /** From `--admin-url` or our own variable. */
  readonly given: Layer<string>
  readonly cluster: Layer<ClusterConfig>
  /** Whether an address was given, or the configuration has clusters. */
  readonly hasTarget: boolean
  /** Whether the token in the environment is meant for another cluster. */
  readonly withholdsToken: boolean
  readonly flags: SettingFlags
  readonly loaded: LoadedConfig
  readonly reader: TextReader
}

interface AdminSettings {
  readonly adminUrl: Sourced<string | null>
  readonly adminTokenFile: Sourced<string | null>
  /** Whether the URL replaces the default address. */
  readonly isTarget: boolean
}

/** The Admin API and its token file. The token file of a cluster is only used with the URL of that cluster. */
export const adminSettings = ({
  given,
  cluster,
  hasTarget,
  withholdsToken,
  flags,
  loaded,
  reader,
}: AdminInput): AdminSettings => {
  const inCluster = cluster?.origin ?? ''
  const { adminUrl, adminTokenFile } = cluster?.value ?? {}
  const option = loaded.config.collectors?.[servicesCollector]?.options?.['adminUrl']
  const ofCollector = said(
    typeof option === 'string' && option !== '' ? option : undefined,
    `file ${loaded.file ?? ''}`,
  )
  const ofShell =
    hasTarget || ofCollector !== undefined ? undefined : reader.variable([restateAdminVariable], asText)
  const ownFile =
    given === undefined && adminTokenFile !== undefined
      ? resolve(loaded.directory, adminTokenFile)
      : undefined
  return {
    adminUrl: firstSet<string | null>([given, said(adminUrl, inCluster), ofCollector, ofShell], null),
    adminTokenFile: firstSet<string | null>(
      [
        reader.flag('admin-token-file', flags['admin-token-file'], asText),
        withholdsToken ? undefined : reader.variable(['RESTATE_PREFLIGHT_ADMIN_TOKEN_FILE'], asText),
        said(ownFile, inCluster),
      ],
      null,
    ),
    isTarget: (given ?? adminUrl ?? ofShell) !== undefined,
  }
}

/** Whether a cluster gets the token in the environment while all clusters are read. Of several Admin URLs, only that of `owner` does. */
export const getsSharedToken = (
  cluster: string,
  owner: string | undefined,
  { clusters = {} }: Config,
): boolean => {
  const urls = new Set(Object.values(clusters).flatMap(({ adminUrl }) => adminUrl ?? []))
  if (urls.size < 2) return true
  return owner !== undefined && clusters[owner]?.adminUrl === clusters[cluster]?.adminUrl
}
