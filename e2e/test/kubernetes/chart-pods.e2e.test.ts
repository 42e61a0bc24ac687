// @module-tag depth
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { chartFolder, noHelm, render, type Rendered } from '../../src/chart.ts'
import { type GuardProcess, startGuard } from '../../src/guard-process.ts'
import { createGuardedPods, type GuardedPods } from '../../src/guarded-pods.ts'
import { type Kubernetes, noKubernetes, startKubernetes } from '../../src/kubernetes.ts'

const soon = { timeout: 90_000, interval: 500 }

interface Container {
  readonly command: readonly string[]
  readonly args: readonly string[]
  readonly env: readonly { readonly name: string; readonly value: string }[]
}
interface Pod {
  readonly spec: { readonly containers: readonly [Container]; readonly initContainers: readonly [Container] }
}

const podOf = (objects: readonly Rendered[], component: string) =>
  objects.find(({ kind, metadata }) => kind === 'Deployment' && metadata.name.endsWith(component))?.spec?.[
    'template'
  ] as Pod

// Skipped only if its programs are not installed, which the output shows, and never with CI=true.
describe.skipIf((noKubernetes ?? noHelm) !== undefined)('the pods of the chart', () => {
  let folder: string
  let kubernetes: Kubernetes
  let adminConfig: string
  const running = new AsyncDisposableStack()

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'preflight-chart-'))
    kubernetes = running.use(await startKubernetes(folder))
    adminConfig = await kubernetes.run('echo $KUBECONFIG')
  })
  afterAll(async () => {
    await running.disposeAsync()
    await rm(folder, { recursive: true })
  })

  /** Does what the kubelet does for a pod of the guard, and waits until it is ready. */
  const startPod = async (namespace: string, name: string, port: number): Promise<GuardProcess> => {
    const account = 'restate-preflight-guard'
    const overrides = JSON.stringify({ spec: { serviceAccountName: account } })
    await kubernetes.run(`kubectl run ${name} -n ${namespace} --image image --overrides '${overrides}'`)
    const token = await kubernetes.run(`kubectl create token ${account} -n ${namespace}`)
    const kubeconfig = join(folder, name)
    await writeFile(kubeconfig, (await readFile(adminConfig, 'utf8')).replace('"secret"', `"${token}"`))
    const { args } = podOf(await render({}, { namespace }), 'guard').spec.containers[0]
    const flags = [...args.slice(2), '--shutdown-delay=1s']
    const guard = running.use(await startGuard(port, flags, kubeconfig, { HOSTNAME: name }))
    await vi.waitFor(async () => expect(await guard.get('/readyz'), guard.log()).toBe('ok\n'), soon)
    return guard
  }
  const ofWebhook = (namespace: string, field: string) =>
    kubernetes.run(
      `kubectl get validatingwebhookconfiguration restate-preflight.${namespace} -o 'jsonpath={.webhooks[0].clientConfig.${field}}'`,
    )
  const tokenIn = (namespace: string) =>
    kubernetes.run(`kubectl get secret restate-preflight-token -n ${namespace} -o jsonpath={.data.token}`)
  const signsIn = (namespace: string) =>
    kubernetes.run(`kubectl get events -n ${namespace} --field-selector reason=GuardUnreachable`)

  it.each(['true', 'false'])(
    'keep what the guard has filled in, in an upgrade with --server-side=%s',
    async (isServerSide) => {
      const namespace = `upgraded-${isServerSide}`
      const upgrade = () =>
        kubernetes.run(
          `helm upgrade --install restate-preflight "${chartFolder}" --values "${values}" --set image.repository=image,guard.failurePolicy=Fail,guard.mode=enforce -n ${namespace} --server-side=${isServerSide}`,
        )
      const values = join(repository, 'e2e/fixtures/releases/c7e92b09/chart-values.yaml')
      const filled = () =>
        Promise.all([ofWebhook(namespace, 'caBundle'), ofWebhook(namespace, 'service.path')])
      await createGuardedPods(kubernetes, namespace, ['http://127.0.0.1:1'])
      expect(await upgrade()).toMatch(
        /WARNING: The StatefulSet restate has one replica.+guard\.singleNode=allow/s,
      )
      // No pod of the guard has run yet.
      await upgrade()
      await kubernetes.run(`kubectl delete pod restate-0 -n ${namespace} --dry-run=server`)
      const guard = await startPod(namespace, namespace, 0)
      const own = await filled()
      expect(own).toEqual([expect.stringMatching(/./), expect.stringMatching(/^\/validate\/\w{32}$/)])
      await upgrade()
      expect(await filled()).toEqual(own)
      await expect(
        kubernetes.run(`kubectl delete pod restate-0 -n ${namespace} --dry-run=server`),
      ).rejects.toThrow('failed calling webhook')
      expect(guard.log().match(/Registered this pod/g)).toHaveLength(1)
    },
  )

  describe('from helm template', () => {
    const namespace = 'shop'
    let pods: GuardedPods
    let objects: readonly Rendered[]
    let ports: readonly number[]

    /** No service routes requests here, so the API server calls a relay. */
    const apply = async () => {
      const url = JSON.stringify({ url: `https://localhost:${ports[0]}/validate` })
      const items = await render({}, { namespace })
      const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
      await writeFile(join(folder, 'list.json'), list.replaceAll(/\{"service":\{.+?\}\}/g, url))
      // Reading the schemas takes most of the time of kubectl.
      await pods.kubectl('apply -f list.json --validate=false --openapi-patch=false')
      return items
    }
    const route = async (index: number) =>
      running.use(
        await startRelay(`https://127.0.0.1:${ports[index]}`, {
          from: { host: '127.0.0.1', port: ports[0] },
        }),
      )
    const isGuarded = async () =>
      (await pods.kubectl('delete pod restate-0 --dry-run=server')).includes('restate-preflight allows this')

    beforeAll(async () => {
      ports = await findFreePorts(3)
      pods = await createGuardedPods(kubernetes, namespace, ['http://127.0.0.1:1'])
      await pods.kubectl('annotate pod restate-0 restate-preflight/allow-stop=true')
      objects = await apply()
    })

    let guard: GuardProcess
    it('are reached right after another apply, and as soon as a new pod is ready', async () => {
      const first = await startPod(namespace, 'first', ports[1] ?? 0)
      const toFirst = await route(1)
      expect(await isGuarded()).toBe(true)
      const bundle = await ofWebhook(namespace, 'caBundle')
      await apply()
      expect(await ofWebhook(namespace, 'caBundle')).toBe(bundle)
      guard = await startPod(namespace, 'second', ports[2] ?? 0)
      expect(await isGuarded()).toBe(true)
      await toFirst[Symbol.asyncDispose]()
      await route(2)
      await first.terminate()
      expect(await isGuarded()).toBe(true)
    })

    it('create one token, which another apply keeps', async () => {
      const { command, env } = podOf(objects, 'serve').spec.initContainers[0]
      const server = new URL(await pods.kubectl('config view -o jsonpath={..server}'))
      await writeFile(join(folder, 'token'), await pods.kubectl('create token restate-preflight-serve'))
      const variables = {
        ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
        KUBERNETES_SERVICE_HOST: server.hostname,
        KUBERNETES_SERVICE_PORT: server.port,
        ACCOUNT_TOKEN_FILE: join(folder, 'token'),
        NODE_EXTRA_CA_CERTS: join(dirname(adminConfig), 'apiserver.crt'),
      }
      const initialize = () => execa(process.execPath, command.slice(1), { env: variables, timeout: 60_000 })
      await Promise.all([initialize(), initialize()])
      const token = await tokenIn(namespace)
      expect(atob(token)).toMatch(/^\w{48}$/)
      await apply()
      await initialize()
      expect(await tokenIn(namespace)).toBe(token)
    })

    it('may change nothing but the annotation, the certificate and the path', async () => {
      // Without --raw, kubectl would also change an annotation.
      const url =
        '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/restate-preflight.shop'
      const webhook = (path: string, value: unknown) =>
        `get validatingwebhookconfiguration restate-preflight.shop -o json | kubectl patch --local -f - -o json --type json -p '${JSON.stringify([{ op: 'add', path: `/webhooks/0/${path}`, value }])}' | kubectl replace -f - --raw '${url}?dryRun=All'`
      const requests = {
        'annotate pod restate-0 restate-preflight/retry-at=now': true,
        [webhook('clientConfig/caBundle', 'YQ==')]: true,
        'annotate pod restate-0 restate-preflight/allow-stop-': false,
        'annotate pod restate-0 other=1': false,
        'annotate pod second restate-preflight/retry-at=now': false,
        'label pod restate-0 other=1': false,
        'set image pod/restate-0 restate=other': false,
        'patch pod restate-0 -p \'{"metadata": {"finalizers": ["a/b"]}}\'': false,
        [webhook('namespaceSelector', {})]: false,
        [webhook('rules', [])]: false,
        [webhook('clientConfig/url', 'https://localhost:1')]: false,
      }
      const seen: Record<string, boolean> = {}
      for (const request of Object.keys(requests))
        seen[request] = await pods
          .kubectl(`${request} --dry-run=server --as system:serviceaccount:shop:restate-preflight-guard`)
          .then(
            () => true,
            (error: unknown) => {
              expect(String(error)).toContain('denied request: The guard may')
              return false
            },
          )
      expect(seen).toEqual(requests)
    })

    it('pass their self-test, and restore a lost certificate with an event', async () => {
      await vi.waitFor(async () => expect(await guard.get('/metrics')).toContain('guard_reachable 1'), soon)
      expect(await signsIn(namespace)).toContain('No resources found')
      await pods.kubectl(
        `patch validatingwebhookconfiguration restate-preflight.shop --type json -p '[{"op":"remove","path":"/webhooks/0/clientConfig/caBundle"}]'`,
      )
      await vi.waitFor(
        async () => expect(await signsIn(namespace)).toContain('had lost the certificate'),
        soon,
      )
      await vi.waitFor(async () => expect(await isGuarded()).toBe(true), soon)
    })
  })

  // The guard of this release still runs, and its service has no endpoints.
  it('record an event with the cause if the API server cannot reach them', async () => {
    await vi.waitFor(
      async () =>
        expect(await signsIn('upgraded-true')).toMatch(/does not reach the guard.+no endpoints available/),
      soon,
    )
  })
})
