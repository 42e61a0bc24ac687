import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { text } from 'node:stream/consumers'
import { execa } from 'execa'
import { vi } from 'vitest'
import { binary } from './preflight.ts'

/** A running `restate-preflight guard`. Disposing kills it. */
export interface GuardProcess extends AsyncDisposable {
  /** The body of `/metrics`, `/healthz` or `/readyz`. */
  get(path: string): Promise<string>
  log(): string
  /** Sends SIGTERM. @returns the exit code. */
  terminate(): Promise<number | undefined>
}

/** Starts a guard whose webhook listens on this port of 127.0.0.1, and waits until it does. */
export const startGuard = async (
  port: number,
  args: readonly string[],
  kubeconfig: string,
  env: Readonly<Record<string, string>> = {},
): Promise<GuardProcess> => {
  const listen = ['--listen', `127.0.0.1:${port}`, '--metrics-listen', '127.0.0.1:0']
  const running = execa(binary(), ['guard', ...listen, ...args], {
    env: { ...env, KUBECONFIG: kubeconfig },
    reject: false,
    forceKillAfterDelay: false,
  })
  let log = ''
  running.stderr.on('data', (piece: Buffer) => (log += piece.toString()))
  const url = await vi.waitFor(
    () => {
      const [, found] = /metrics at (\S+)\/metrics/.exec(log) ?? []
      if (found === undefined) throw new Error(`the guard has not started: ${log}`)
      return found
    },
    { timeout: 60_000 },
  )
  const end = async (signal: NodeJS.Signals) => {
    running.kill(signal)
    return (await running).exitCode
  }
  return {
    get: async (path) => (await fetch(url + path)).text(),
    log: () => log,
    terminate: () => end('SIGTERM'),
    [Symbol.asyncDispose]: async () => void (await end('SIGKILL')),
  }
}

/** Asks a guard for an eviction like the API server, but without its path. @returns the body of the response. */
export const askDirectly = async (
  port: number,
  ca: string,
  namespace: string,
  name: string,
): Promise<string> => {
  const eviction = { operation: 'CREATE', resource: { resource: 'pods' }, subResource: 'eviction' }
  const review = { ...eviction, uid: '1', namespace, name, userInfo: { username: 'another-caller' } }
  const call = request({ host: '127.0.0.1', port, ca, method: 'POST', path: '/validate', agent: false })
  call.end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', request: review }))
  const [response] = (await once(call, 'response')) as [IncomingMessage]
  return text(response)
}

/** The permissions that docs/reference/guard.md lists, for the service account `guard`. */
export const guardAccess = (namespace: string): readonly object[] => {
  const metadata = { name: 'guard', namespace }
  const apiVersion = 'rbac.authorization.k8s.io/v1'
  const rule = (
    group: string,
    resource: string,
    verbs: readonly string[],
    ...resourceNames: readonly string[]
  ) => ({
    apiGroups: [group],
    resources: [resource],
    verbs,
    resourceNames,
  })
  const rules = [
    rule('', 'pods', ['get', 'list', 'patch']),
    rule('', 'events', ['create']),
    rule('', 'configmaps', ['get', 'update'], 'restate-guard'),
    rule('', 'configmaps', ['create', 'list']),
    rule('', 'namespaces', ['get'], namespace),
    rule('apps', 'statefulsets', ['get'], 'restate'),
    rule('policy', 'poddisruptionbudgets', ['list']),
  ]
  const subjects = [{ kind: 'ServiceAccount', ...metadata }]
  return [
    { apiVersion, kind: 'Role', metadata, rules },
    {
      apiVersion,
      kind: 'RoleBinding',
      metadata,
      subjects,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'guard' },
    },
    {
      apiVersion,
      kind: 'ClusterRole',
      metadata: { name: 'guard' },
      rules: [rule('admissionregistration.k8s.io', 'validatingwebhookconfigurations', ['get'], 'guard')],
    },
    {
      apiVersion,
      kind: 'ClusterRoleBinding',
      metadata: { name: 'guard' },
      subjects,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'guard' },
    },
  ]
}

const secretPath = '/validate/secret'

/** The `rules` of a webhook for the requests that can stop a pod. */
export const guardedRequests: readonly object[] = [
  { apiGroups: [''], operations: ['DELETE'], resources: ['pods'] },
  { apiGroups: [''], operations: ['CREATE'], resources: ['pods/eviction'] },
  { apiGroups: ['apps'], operations: ['UPDATE'], resources: ['statefulsets', 'statefulsets/scale'] },
].map((rule) => ({ ...rule, apiVersions: ['v1'] }))

/** Sends requests about the pod restate-0 to the second port, and all others to the first, so that both processes must agree. */
export const guardWebhooks = (ports: readonly number[], authority: string): object => {
  const isFirstPod = 'has(request.name) && request.name == "restate-0"'
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'guard' },
    webhooks: ports.map((port, index) => ({
      name: `guard-${index}.restate-preflight.internal`,
      admissionReviewVersions: ['v1'],
      sideEffects: 'NoneOnDryRun',
      timeoutSeconds: 30,
      // A guard that is not reached must fail the test.
      failurePolicy: 'Fail',
      clientConfig: { url: `https://127.0.0.1:${port}${secretPath}`, caBundle: btoa(authority) },
      matchConditions: [{ name: 'share', expression: `(${isFirstPod}) == ${index === 1}` }],
      rules: guardedRequests,
    })),
  }
}
