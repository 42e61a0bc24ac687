import { resolve } from 'node:path'
import { type Config, PreflightError } from '@restate-preflight/core'
import type { ClusterConfig } from '@restate-preflight/core/host'
import { adminSettings, getsSharedToken } from './admin-settings.ts'
import { kubernetesSettings } from './kubernetes-settings.ts'
import { asNamespace } from './namespace.ts'
import { firstSet, type Layer, said, type TextReader, variableOf } from './layers.ts'
import { asAddresses, asText } from './parse-text.ts'
import { settingTable, type TlsPart } from './setting-table.ts'
import type { Settings, SettingsInput, SourcedSettings } from './settings.ts'
import { suggestion } from './mistake.ts'

type TargetSettings = Pick<
  SourcedSettings,
  'cluster' | 'addresses' | 'namespace' | 'kubeContext' | 'adminUrl' | 'adminTokenFile' | 'tls'
> &
  Pick<Settings, 'usesKubernetes' | 'withholdsToken'>

/**
 * The nodes to connect to. A cluster name on the command line has the same priority as an address or a namespace, and all have priority over variables. The TLS files of a cluster are only used
 * with its name or its own addresses, never with an address from another source.
 */
export const targetOf = (
  { flags, config: loaded, listedCluster, isKubectlPlugin }: SettingsInput,
  reader: TextReader,
): TargetSettings => {
  const { config, file, directory } = loaded
  const address = variableOf('address')
  const addressFlag = reader.flag('address', flags.address?.join(','), asAddresses)
  const clusterFlag = reader.flag('cluster', flags.cluster ?? listedCluster, asText)
  const addressVariable = reader.variable([address], asAddresses)
  const adminFlag = reader.flag('admin-url', flags['admin-url'], asText)
  const namespaceFlag = reader.flag('namespace', flags.namespace, asNamespace)
  const namespaceVariable = reader.variable([variableOf('namespace')], asNamespace)
  const hasFlag = (addressFlag ?? namespaceFlag ?? clusterFlag) !== undefined
  const givenNamespace = hasFlag ? namespaceFlag : namespaceVariable
  const clusterVariable =
    (addressFlag ?? namespaceFlag ?? adminFlag) === undefined
      ? reader.variable([variableOf('cluster')], asText)
      : undefined
  const given = hasFlag ? addressFlag : addressVariable
  const adminVariable = reader.variable([variableOf('admin-url')], asText)
  const givenAdmin = adminFlag ?? (clusterFlag === undefined ? adminVariable : undefined)
  const clusterNames = Object.keys(config.clusters ?? {})
  const onlyCluster = clusterNames.length === 1 ? clusterNames[0] : undefined
  const name: Layer<string> =
    clusterFlag ??
    clusterVariable ??
    ((given ?? givenNamespace ?? givenAdmin) === undefined
      ? said(config.defaultCluster ?? onlyCluster, `file ${file ?? ''}`)
      : undefined)
  const cluster = name === undefined ? undefined : clusterOf(name.value, config)
  const inCluster = `cluster ${name?.value ?? ''}`
  const tls = (part: TlsPart): Layer<string> => {
    const path = cluster?.tls?.[part]
    return (
      reader.flag(`tls-${part}`, flags[`tls-${part}`], asText) ??
      reader.variable([variableOf(`tls-${part}`), `RESTATECTL_TLS_${part.toUpperCase()}`], asText) ??
      said(path === undefined ? undefined : resolve(directory, path), inCluster)
    )
  }
  const parts = { ca: tls('ca'), cert: tls('cert'), key: tls('key') }
  const origins = [...new Set(Object.values(parts).flatMap((part) => part?.origin ?? []))]
  const kubernetes = kubernetesSettings({
    given: givenNamespace,
    cluster: said(cluster, inCluster),
    flags,
    reader,
  })
  const hasNodes = given !== undefined || clusterNames.length > 0
  const usesKubernetes =
    (kubernetes.namespace.value ?? kubernetes.kubeContext.value) !== null ||
    (isKubectlPlugin === true && !hasNodes && givenAdmin === undefined)
  const withholdsToken =
    flags.cluster === undefined &&
    listedCluster !== undefined &&
    !getsSharedToken(listedCluster, clusterVariable?.value ?? config.defaultCluster, config)
  const { isTarget, ...admin } = adminSettings({
    given: givenAdmin,
    cluster: said(cluster, inCluster),
    hasTarget: hasNodes || usesKubernetes,
    withholdsToken,
    flags,
    loaded,
    reader,
  })
  return {
    ...admin,
    ...kubernetes,
    usesKubernetes,
    withholdsToken,
    cluster: { value: name?.value ?? null, origin: name?.origin ?? 'default' },
    addresses: firstSet<readonly string[]>(
      [given, said(cluster?.addresses, inCluster)],
      isTarget || usesKubernetes || (name === undefined && clusterNames.length > 1)
        ? []
        : settingTable.addresses.default,
    ),
    tls: {
      value: Object.fromEntries(
        Object.entries(parts).flatMap(([part, layer]) => (layer === undefined ? [] : [[part, layer.value]])),
      ),
      origin: origins.length === 0 ? 'default' : origins.join(', '),
    },
  }
}

const clusterOf = (name: string, { clusters = {} }: Config): ClusterConfig => {
  const cluster = Object.hasOwn(clusters, name) ? clusters[name] : undefined
  if (cluster !== undefined) return cluster
  const names = Object.keys(clusters)
  const known = names.length === 0 ? 'no clusters are configured' : `use one of ${names.join(', ')}`
  const message = `unknown cluster "${name}"${suggestion(name, names)}; ${known}`
  throw new PreflightError('RP1006', message, { target: name })
}
