import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { homedir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { PreflightError } from '@restate-preflight/core'
import { messageOf } from '@restate-preflight/core/host'
import {
  buildImpersonation,
  describeCluster,
  type KubeconfigEntries,
  readEntries,
} from './kubeconfig-fields.ts'
import type { LoginProgram } from './login.ts'

/** Where the API of Kubernetes is, and how to log in. */
export interface Credentials {
  readonly config: KubeConfig
  /** The context of the kubeconfig; null for the service account of the pod in which this process runs. */
  readonly context: string | null
  /** The login program of the user, which `config` then lacks. */
  readonly loginProgram?: LoginProgram | undefined
  /** The headers with which the user acts as another one. */
  readonly impersonation?: Readonly<Record<string, string[]>>
  /** An IP address in `tls-server-name`, which `config` then lacks: TLS cannot send it, but the certificate must have it. */
  readonly certifiedIp?: string | undefined
}

/** The variables of the environment. */
export type Environment = Readonly<Record<string, string | undefined>>

const accountToken = '/var/run/secrets/kubernetes.io/serviceaccount/token'

/**
 * Loads the files in `KUBECONFIG`, or `~/.kube/config`, or the service account of the pod. The default loader of the client is not
 * used: without any of these, it connects to localhost:8080, which is usually the ingress of a local Restate.
 * @throws PreflightError RP1060, RP1061 or RP1062.
 */
export const loadCredentials = (context: string | undefined, env: Environment): Credentials => {
  const named = (env['KUBECONFIG'] ?? '').split(delimiter).filter((file) => file !== '')
  const candidates = named.length > 0 ? named : [join(env['HOME'] ?? homedir(), '.kube', 'config')]
  const files = candidates.filter((file) => existsSync(file))
  if (files.length > 0) return inContext(merged(files.map(readKubeconfig)), files.map(readEntries), context)
  const usesAccount = named.length === 0 && context === undefined && 'KUBERNETES_SERVICE_HOST' in env
  if (!usesAccount || !existsSync(accountToken))
    throw new PreflightError('RP1060', `No kubeconfig found at ${candidates.join(', ')}.`)
  const config = new KubeConfig()
  config.loadFromCluster()
  return { config, context: null }
}

const readKubeconfig = (file: string): KubeConfig => {
  const config = new KubeConfig()
  try {
    // As in kubectl, an incomplete entry only matters if it is used.
    config.loadFromFile(file, { onInvalidEntry: 'filter' })
    for (const user of config.users) {
      const login = user.exec as { command?: string } | undefined
      // As in kubectl, the path of a login program is relative to the file.
      if (login?.command?.includes('/') === true) login.command = resolve(dirname(file), login.command)
    }
    return config
  } catch (cause) {
    // The following lines of a YAML error quote the file, which contains secrets.
    const [reason] = messageOf(cause).split('\n')
    throw new PreflightError('RP1061', `Cannot read the kubeconfig ${file}: ${reason}.`, { cause })
  }
}

/** As in kubectl, the first file that defines a name wins. `mergeConfig` of the client rejects such files. */
const merged = (configs: readonly KubeConfig[]): KubeConfig => {
  const config = new KubeConfig()
  config.loadFromOptions({
    clusters: configs.flatMap(({ clusters }) => clusters),
    users: configs.flatMap(({ users }) => users),
    contexts: configs.flatMap(({ contexts }) => contexts),
    currentContext: configs.find(({ currentContext }) => currentContext)?.currentContext ?? '',
  })
  return config
}

const inContext = (
  config: KubeConfig,
  files: readonly KubeconfigEntries[],
  wanted: string | undefined,
): Credentials => {
  const context = wanted ?? config.currentContext
  if (config.getContextObject(context) === null) {
    const known = [...new Set(config.contexts.map(({ name }) => name))].join(', ') || 'none'
    const missing = context === '' ? 'current context' : `context "${context}"`
    throw new PreflightError('RP1062', `The kubeconfig has no ${missing}. Its contexts: ${known}.`)
  }
  config.setCurrentContext(context)
  const cluster = config.getCurrentCluster()
  const protocol = URL.parse(cluster?.server ?? '')?.protocol ?? ''
  if (cluster === null || !/^https?:$/.test(protocol))
    throw new PreflightError('RP1061', `The context "${context}" of the kubeconfig has no valid server.`)
  const { tlsServerName = '', ...unnamed } = cluster
  const certifiedIp = isIP(tlsServerName) === 0 ? undefined : tlsServerName
  if (certifiedIp !== undefined) config.clusters = [unnamed]
  if (protocol === 'http:' && !cluster.skipTLSVerify) {
    // For `kubectl proxy`. The client refuses HTTP without this setting. As in kubectl, no credentials are sent.
    config.clusters = [{ ...cluster, skipTLSVerify: true }]
    config.users = []
  }
  const user = config.getCurrentUser()
  const program = user?.exec as LoginProgram | null | undefined
  try {
    const impersonation = buildImpersonation(files, config.getContextObject(context)?.user)
    if (user === null || program == null) return { config, context, impersonation, certifiedIp }
    config.users = [{ ...user, exec: undefined }]
    const info = program.provideClusterInfo === true && { cluster: describeCluster(files, cluster) }
    return { config, context, impersonation, certifiedIp, loginProgram: { ...program, ...info } }
  } catch (cause) {
    const message = `The context "${context}" of the kubeconfig is invalid: ${messageOf(cause)}.`
    throw new PreflightError('RP1061', message, { cause })
  }
}
