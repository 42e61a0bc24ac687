// @module-tag depth
import { cp, mkdtemp, readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { simulate } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { parse } from 'yaml'
import { repository } from '../../src/action-runner.ts'
import { noHelm, render } from '../../src/chart.ts'
import { guardedRequests } from '../../src/guard-process.ts'
import { noKubernetes, startKubernetes, type Kubernetes } from '../../src/kubernetes.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { operated } from './restate-operator.ts'

const text = (path: string) => readFile(join(repository, 'docs', path), 'utf8')
const recipe = (name: string) => text(`examples/recipes/kubernetes-${name}.yaml`)
const recorded = (scenario: string) => join(repository, `packages/cli/test/recorded/${scenario}.json`)

interface Container {
  readonly args: readonly string[]
  readonly workingDir: string
  readonly volumeMounts: readonly object[]
  readonly env: readonly { readonly name: string; readonly value: string }[]
  readonly resources: object
  readonly securityContext: object
}
interface Template {
  readonly metadata: { readonly labels: object }
  readonly spec: { readonly containers: readonly [Container]; readonly volumes: readonly object[] }
}
interface Job {
  readonly kind: string
  readonly metadata: { readonly namespace: string }
  readonly spec: { readonly template: Template; readonly activeDeadlineSeconds: number }
}
interface NetworkPolicy {
  readonly kind: string
  readonly metadata: { readonly namespace: string }
  readonly spec: {
    readonly podSelector: { readonly matchLabels: object }
    readonly ingress: readonly { readonly from: readonly object[]; readonly ports: readonly object[] }[]
  }
}

const gateJob = async () => parse(await recipe('gate-job')) as Job

// Skipped only if its programs are not installed, which the output shows, and never with CI=true.
describe.skipIf(noKubernetes !== undefined)('the API server of Kubernetes', () => {
  const { namespace, statefulSet, podLabels } = operated
  let kubernetes: Kubernetes
  beforeAll(async () => {
    const folder = await mkdtemp(fixture('recipes-'))
    await cp(join(repository, 'docs/examples/recipes'), folder, { recursive: true })
    await symlink(join(repository, 'charts'), join(folder, 'charts'))
    kubernetes = await startKubernetes(folder)
    await kubernetes.run(`kubectl create namespace ${namespace}`)
    // Prints a warning for each object whose pods would have privileges.
    await kubernetes.run(`kubectl label namespace ${namespace} pod-security.kubernetes.io/warn=restricted`)
  })
  afterAll(() => kubernetes[Symbol.asyncDispose]())

  it('accepts the job without a warning', async () => {
    expect(await kubernetes.run('kubectl replace --force -f kubernetes-gate-job.yaml')).toBe(
      'job.batch/restate-gate replaced',
    )
  })

  it('gets the network policy only if the operator has its own', async () => {
    const [command = ''] =
      /^kubectl get networkpolicy .+$/m.exec(await text('how-to/run-in-kubernetes.md')) ?? []
    await expect(kubernetes.run(command)).rejects.toThrow('"deny-all" not found')
    const denyAll = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'deny-all', namespace },
      spec: { podSelector: {} },
    }
    await kubernetes.run(`kubectl create -f - <<< '${JSON.stringify(denyAll)}'`)
    expect(await kubernetes.run(command)).toContain('allow-restate-preflight created')
  })

  it('accepts the pod with the init container', async () => {
    expect(await kubernetes.run('kubectl apply -f kubernetes-init-container.yaml')).toContain(
      'pod/my-service created',
    )
  })

  it('accepts the patches of the StatefulSet', async () => {
    const template = {
      metadata: { labels: podLabels },
      spec: { containers: [{ name: 'restate', image: 'restate' }] },
    }
    const created = {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: statefulSet, namespace },
      spec: { selector: { matchLabels: podLabels }, template },
    }
    await kubernetes.run(`kubectl create -f - <<< '${JSON.stringify(created)}'`)
    const page = await text('how-to/restart-or-upgrade-a-cluster.md')
    const strategies: unknown[] = []
    for (const [command] of page.matchAll(/kubectl patch statefulset .+\\\n.+/g)) {
      // The number of the pod, in the loop of the last command.
      await kubernetes.run(`n=2; ${command}`)
      const { spec } = JSON.parse(
        await kubernetes.run(`kubectl get statefulset ${statefulSet} -n ${namespace} -o json`),
      ) as { readonly spec: { readonly updateStrategy: object } }
      strategies.push(spec.updateStrategy)
    }
    expect(strategies).toMatchObject([
      { type: 'RollingUpdate', rollingUpdate: { partition: 3 } },
      { type: 'RollingUpdate', rollingUpdate: { partition: 2 } },
      { type: 'RollingUpdate', rollingUpdate: { partition: 3 } },
    ])
  })

  // Skipped only if Helm is not installed, which the output shows, and never with CI=true.
  describe.skipIf(noHelm !== undefined)('with the chart', () => {
    /** A name that YAML would read as a number. */
    const shop = '2024'
    const webhook = `${shop}.guard.restate-preflight.internal`
    const run = (command: string) => kubernetes.run(`${command} -n ${shop}`)
    const helm = (values: string) =>
      run(
        `helm upgrade --install restate-preflight charts/restate-preflight --set image.repository=image,${values}`,
      )
    const create = (object: object, path = '') =>
      run(`kubectl create ${path && `--raw ${path}`} -f - <<< '${JSON.stringify(object)}'`)
    const evict = (name: string) =>
      create(
        { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } },
        `/api/v1/namespaces/${shop}/pods/${name}/eviction?dryRun=All`,
      )
    /** No pod of the guard runs, so a request fails if it is sent to the guard. */
    const isGuarded = (request: Promise<string>) =>
      request.then(
        () => false,
        (error: unknown) => {
          expect(String(error)).toContain(`failed calling webhook "${webhook}"`)
          return true
        },
      )
    const kept = () =>
      run('kubectl get secrets,configmaps -l app.kubernetes.io/name=restate-preflight -o jsonpath={..data}')
    let notes: string

    beforeAll(async () => {
      await kubernetes.run(`kubectl create namespace ${shop}`)
      const spec = { containers: [{ name: 'restate', image: 'restate' }] }
      const template = { metadata: { labels: podLabels }, spec }
      const pods = ['restate-0', 'restate-1', 'restate-2', 'restate-preflight-guard-0', 'my-restate-0']
      const items = [
        ...pods.map((name) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec })),
        ...['restate', 'other'].map((name) => ({
          apiVersion: 'apps/v1',
          kind: 'StatefulSet',
          metadata: { name },
          spec: { replicas: 3, selector: { matchLabels: podLabels }, template },
        })),
      ]
      await create({ apiVersion: 'v1', kind: 'List', items })
      const tainted = { type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' }
      const statuses = { 'restate-1': { phase: 'Failed' }, 'restate-2': { conditions: [tainted] } }
      for (const [pod, status] of Object.entries(statuses))
        await run(`kubectl patch pod ${pod} --subresource status -p '${JSON.stringify({ status })}'`)
      await kubernetes.run(`kubectl label namespace ${shop} pod-security.kubernetes.io/warn=restricted`)
      notes = await helm('guard.enabled=true')
      // What a guard leaves behind once it has run. Before that, the webhook blocks nothing.
      const patch = JSON.stringify([
        { op: 'add', path: '/webhooks/0/rules', value: guardedRequests },
        { op: 'add', path: '/webhooks/0/clientConfig/service/path', value: '/validate/secret' },
      ])
      await run(
        `kubectl patch validatingwebhookconfiguration restate-preflight.${shop} --type json -p '${patch}'`,
      )
      await vi.waitFor(async () => expect(await isGuarded(evict('restate-0'))).toBe(true), {
        timeout: 60_000,
      })
    })

    it('accepts it without a warning, and the notes name the networkPeers', () => {
      expect(notes).not.toMatch(/warning|would violate/i)
      expect(notes).toMatch(
        /networkPeers:\s+node:\s+- podSelector:\s+matchLabels: \{ reads-restate-nodes: 'true' \}/,
      )
    })

    it('accepts the other objects that values can add, also for a long name that starts with a digit', async () => {
      const objects = await render(
        {
          image: { repository: 'localhost:5000/image', pullSecrets: ['1'] },
          serve: { replicas: 2, postgres: { secret: '2' }, tokenSecret: '3' },
          pods: { tolerations: [{ operator: 'Exists' }], priorityClassName: 'true' },
        },
        { release: `1.${'x'.repeat(51)}`, namespace: shop },
      )
      const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects })
      const printed = await kubernetes.run(`kubectl create --dry-run=server -f - <<'END'\n${list}\nEND`)
      expect(printed.split('\n').filter((line) => !line.endsWith('created (server dry run)'))).toEqual([])
    })

    it('asks the guard only before a pod of Restate would stop', async () => {
      const requests = {
        'delete pod restate-0': true,
        'scale statefulset restate --replicas=2': true,
        'scale statefulset restate --replicas=0': true,
        'patch statefulset restate -p \'{"spec": {"replicas": 2}}\'': true,
        'patch statefulset restate -p \'{"spec": {"ordinals": {"start": 1}}}\'': true,
        'delete pod restate-preflight-guard-0 my-restate-0': false,
        'delete pod restate-0 --as=system:serviceaccount:kube-system:namespace-controller': false,
        'delete pod restate-0 --as=system:serviceaccount:kube-system:pod-garbage-collector --as-group=system:masters': false,
        'delete pod restate-1': false,
        'delete pod restate-2': false,
        'scale statefulset restate --replicas=4': false,
        'scale statefulset other --replicas=0': false,
        'set image statefulset/restate restate=newer': false,
        'delete statefulset restate': false,
      }
      const seen: Record<string, boolean> = {}
      for (const request of Object.keys(requests))
        seen[request] = await isGuarded(run(`kubectl ${request} --dry-run=server`))
      expect(seen).toEqual(requests)
      expect(await isGuarded(evict('restate-preflight-guard-0'))).toBe(false)
    })

    it('keeps the token and the approvals during an upgrade', async () => {
      await run(`kubectl patch configmap restate-preflight-guard -p '{"data": {"state.json": "{}"}}'`)
      await run(`kubectl patch secret restate-preflight-token -p '{"stringData": {"token": "own"}}'`)
      const before = await kept()
      expect(before).toMatch(/token.*state\.json/)
      await helm('guard.failurePolicy=Ignore')
      expect(await kept()).toBe(before)
    })

    it('has the metrics of the alert for a guard that is not reached', async () => {
      await helm('guard.failurePolicy=Ignore')
      await vi.waitFor(() => evict('restate-0'), { timeout: 60_000 })
      const counters = await kubernetes.run(`kubectl get --raw /metrics | grep -F 'name="${webhook}"'`)
      expect(counters).toMatch(/^apiserver_admission_webhook_fail_open_count\{.+\} [1-9]/m)
      expect(counters).toMatch(
        /^apiserver_admission_webhook_rejection_count\{error_type="calling_webhook_error".+\} [1-9]/m,
      )
    })
  })
})

describe('the manifest', () => {
  it('of the job has no privileges, a deadline, and no retry that would hide a failure', async () => {
    const { spec } = await gateJob()
    expect(spec).toMatchObject({ backoffLimit: 0, activeDeadlineSeconds: expect.any(Number) })
    expect(spec.template.spec).toMatchObject({
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
    })
    const [container] = spec.template.spec.containers
    expect(container.resources).toMatchObject({ requests: {}, limits: {} })
    // The Pod Security Standard "restricted", and a read-only file system.
    expect(container.securityContext).toMatchObject({
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      runAsNonRoot: true,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    })
  })

  it('of the job uses the files in the ConfigMap of the chart, if there is one', async () => {
    const { spec } = await gateJob()
    const { volumes, containers } = spec.template.spec
    expect(volumes).toEqual([{ name: 'config', configMap: { name: 'restate-preflight', optional: true } }])
    expect(containers[0].volumeMounts).toEqual([{ name: 'config', mountPath: containers[0].workingDir }])
  })

  it('of the job has arguments that make it succeed only if the checks pass', async () => {
    await using healthy = await simulate()
    const { spec } = await gateJob()
    const { args } = spec.template.spec.containers[0]
    expect((await preflight([...args, '-s', healthy.node('n1').address])).exitCode).toBe(0)
    const once = args.filter((arg) => !arg.startsWith('--wait='))
    expect((await preflight([...once, '--from', recorded('node-killed')])).exitCode).toBe(1)
  })

  it('of the init container waits for the cluster', async () => {
    const pod = parse(await recipe('init-container')) as {
      readonly spec: { readonly initContainers: readonly [Container] }
    }
    // Nothing listens there. The command accepts its arguments, waits, and times out.
    const waiting = pod.spec.initContainers[0].args.map((arg) => arg.replace('5m', '1s'))
    expect((await preflight([...waiting, '-s', 'http://127.0.0.1:1'])).exitCode).toBe(4)
  })
})

describe('a cluster of restate-operator', () => {
  it('is where the job runs, and what it checks', async () => {
    const { metadata, spec } = await gateJob()
    expect(metadata.namespace).toBe(operated.namespace)
    expect(spec.template.spec.containers[0].env).toEqual([
      {
        name: 'RESTATE_PREFLIGHT_ADDRESS',
        value: `http://${operated.headlessService}:${operated.nodePort}`,
      },
    ])
  })

  it('lets only our pods reach its nodes', async () => {
    const { metadata, spec } = parse(await recipe('network-policy')) as NetworkPolicy
    expect(metadata.namespace).toBe(operated.namespace)
    expect(operated.podLabels).toMatchObject(spec.podSelector.matchLabels)
    const allowed = (await gateJob()).spec.template.metadata.labels
    expect(spec.ingress).toEqual([
      {
        from: [{ podSelector: { matchLabels: allowed } }],
        ports: [{ protocol: 'TCP', port: operated.nodePort }],
      },
    ])
    // Otherwise, the operator would treat the pods as nodes.
    expect(allowed).not.toHaveProperty(['app.kubernetes.io/name'])

    const [, yaml = ''] = /```yaml\n(spec:.*?)```/s.exec(await text('how-to/run-in-kubernetes.md')) ?? []
    const { spec: resource } = parse(yaml) as {
      readonly spec: { readonly security: { readonly networkPeers: { readonly node: readonly object[] } } }
    }
    expect(resource.security.networkPeers.node).toEqual(spec.ingress[0]?.from)
  })
})
