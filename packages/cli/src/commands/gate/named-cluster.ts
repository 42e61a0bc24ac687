import { parseAddress, parseAdminUrl } from '@restate-preflight/cluster'
import type { Settings } from '@restate-preflight/config'
import { type Config, PreflightError } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { isUrlOfCli, ownShell } from '../../connect/admin-token.ts'
import { forDeployments, ofRestateCli } from '../../connect/for-deployments.ts'

/** The variables with which a job selects the cluster of Restate's CLI. */
const cliVariables = ['RESTATE_ADMIN_URL', 'RESTATE_HOST', 'RESTATE_ENVIRONMENT', 'RESTATE_PROFILE']

/**
 * Verifies that a saved report shows the cluster that a flag or a variable names. Only names and addresses are compared,
 * because the job that deploys often cannot reach the nodes.
 * @throws PreflightError RP1019
 */
export const refuseOtherReport = (report: Report, file: string, given: Settings, config: Config): void => {
  const settings = withClusterOfCli(given, report.run.cluster, config)
  const { cluster } = settings
  const reported = report.run.cluster
  // A configuration that both jobs use can take the address of its cluster from a variable.
  if (!namesCluster(settings) && (cluster === null || cluster !== reported)) return
  const hasOtherName = cluster !== null && reported !== null && cluster !== reported
  // The variables in the addresses of the cluster are not set, so only its name is known.
  const hasOnlyName = settings.clusterError !== null
  if (!hasOtherName && (hasOnlyName ? cluster === reported : sharesPlace(report, settings))) return
  const { addresses, adminUrl, kubernetes } = report.run
  const shown = kubernetes ? describeNamespace(kubernetes.namespace, kubernetes.context) : addresses[0]
  const named = hasOnlyName ? undefined : describePlace(settings)
  throw new PreflightError(
    'RP1019',
    `${file} shows ${describeCluster(reported, shown ?? adminUrl)}, but this job names ${describeCluster(cluster, named)}.`,
    { target: file },
  )
}

/**
 * The same for the report of a saved snapshot. A snapshot has no configured name, so only its addresses count.
 * @throws PreflightError RP1019
 */
export const refuseOtherSnapshot = (report: Report, file: string, settings: Settings): void => {
  if (settings.clusterError === null)
    refuseOtherReport({ ...report, run: { ...report.run, cluster: null } }, file, settings, {})
}

/** The settings with the cluster that the variables of Restate's CLI select, unless the job names one in another way. */
const withClusterOfCli = (given: Settings, reported: string | null, { clusters = {} }: Config): Settings => {
  const shell = ownShell()
  if (!cliVariables.some((name) => shell.env[name])) return given
  if (given.clusterNames.length === 0) return forDeployments(given, shell)
  if (namesCluster(given) || reported === null) return given
  // Any other URL may be a load balancer of the reported cluster.
  const meant = Object.entries(clusters).filter(([, { adminUrl }]) => adminUrl && isUrlOfCli(adminUrl, shell))
  const [other] = meant
  if (other === undefined || meant.some(([name]) => name === reported)) return given
  const [cluster, { adminUrl = null }] = other
  const origins = { ...given.origins, adminUrl: ofRestateCli }
  return { ...given, cluster, adminUrl, addresses: [], usesKubernetes: false, origins }
}

const namesCluster = ({ origins }: Settings): boolean =>
  [origins.cluster, origins.addresses, origins.namespace, origins.kubeContext, origins.adminUrl].some(
    (origin) => origin === 'flag' || origin === ofRestateCli || origin.startsWith('env '),
  )

/** Whether the report has the namespace, a node or the Admin API of the settings. */
const sharesPlace = ({ run, cluster }: Report, settings: Settings): boolean => {
  const { namespace, kubeContext } = settings
  // Namespaces and the addresses of pods repeat in other Kubernetes clusters.
  if (settings.usesKubernetes)
    return (
      run.kubernetes !== undefined &&
      (namespace === null || namespace === run.kubernetes.namespace) &&
      (kubeContext === null || kubeContext === run.kubernetes.context)
    )
  const known = [...run.addresses, run.adminUrl, ...cluster.nodes.map(({ address }) => address)]
  return listUrls(settings).some((url) => known.some((one) => unifyUrl(one ?? '') === unifyUrl(url)))
}

const listUrls = ({ addresses, adminUrl }: Settings): readonly string[] => [
  ...addresses.map((address) => parseAddress(address).url),
  ...(adminUrl === null ? [] : [parseAdminUrl(adminUrl).url]),
]

/** Nodes advertise their address with a slash at its end, and this machine has several names. */
const unifyUrl = (url: string): string =>
  url.replace(/\/$/, '').replace(/\/\/(?:127\.0\.0\.1|\[::1\])(?=[:/]|$)/, '//localhost')

const describePlace = (settings: Settings): string | undefined =>
  settings.usesKubernetes
    ? describeNamespace(settings.namespace, settings.kubeContext)
    : listUrls(settings)[0]

const describeNamespace = (namespace: string | null, context: string | null): string =>
  [namespace && `namespace ${namespace}`, context && `context ${context}`].filter(Boolean).join(' in ')

const describeCluster = (name: string | null, place: string | undefined): string => {
  if (name === null) return place || 'a cluster without an address'
  return place ? `${name} (${place})` : name
}
