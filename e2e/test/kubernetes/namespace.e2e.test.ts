// @module-tag clusters
import { once } from 'node:events'
import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { operatorDefinitions } from '@restate-preflight/local-cluster/kubernetes'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { parse } from 'yaml'
import { repository } from '../../src/action-runner.ts'
import { noKubernetes, startKubernetes, type Kubernetes } from '../../src/kubernetes.ts'
import { binary, fixture, preflight, type Report, stepsText } from '../../src/preflight.ts'
import { operated } from './restate-operator.ts'
import { onTerminal } from '../../src/terminal.ts'

/** A pod as restate-operator creates it. */
const pod = (namespace: string, name: string, nodeName?: string, clusterName = 'shop') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace, labels: { 'statefulset.kubernetes.io/pod-name': name } },
  spec: {
    nodeName,
    subdomain: name.replace(/\d+$/, 'cluster'),
    containers: [
      {
        name: 'restate',
        image: 'restate',
        env: [
          { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
          { name: 'RESTATE_CLUSTER_NAME', value: clusterName },
          {
            name: 'RESTATE_ADVERTISED_ADDRESS',
            value: `http://$(POD_NAME).${name.replace(/\d+$/, 'cluster')}:5122`,
          },
        ],
      },
    ],
  },
})

const machine = (name: string, zone: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': zone } },
  status: { allocatable: { pods: '9' }, capacity: { pods: '9' } },
})

/** Without a constraint, the scheduler puts such a pod on rack-1, or else on rack-2. */
const crowding = {
  nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [['rack-1'], ['rack-1', 'rack-2']].map((values) => ({
      weight: 100,
      preference: { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values }] },
    })),
  },
}

const container = (status: object) => ({
  containerStatuses: [
    { name: 'restate', image: 'restate', imageID: '', ready: false, restartCount: 0, ...status },
  ],
})
const running = { phase: 'Running', ...container({ state: { running: {} } }) }
const crashing = {
  phase: 'Running',
  ...container({
    restartCount: 5,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { reason: 'OOMKilled', exitCode: 137, finishedAt: new Date().toISOString() } },
  }),
}

/** A condition that has lasted ten minutes. */
const ready = (status: string, reason: string) => {
  const lastTransitionTime = new Date(Date.now() - 600_000).toISOString()
  return {
    status: {
      conditions: [{ type: 'Ready', status, reason, message: 'shop has a problem', lastTransitionTime }],
    },
  }
}

const release = (name: string, register: object, annotations = {}) => ({
  apiVersion: 'restate.dev/v1beta1',
  kind: 'RestateDeployment',
  metadata: { name, namespace: 'two', annotations },
  spec: { restate: { register } },
  ...ready('False', 'ClusterNotReady'),
})

// Skipped only if its programs are not installed, which the output shows, and never with CI=true.
describe.skipIf(noKubernetes !== undefined)('--namespace', () => {
  let folder: string
  let kubernetes: Kubernetes
  let cluster: SimulatedCluster
  let env: Readonly<Record<string, string>>

  const setStatus = (namespace: string, name: string, status: object) =>
    kubernetes.run(
      `kubectl patch pod ${name} -n ${namespace} --subresource status --type merge -p '${JSON.stringify({ status })}'`,
    )
  const report = async (...args: readonly string[]) => {
    const { stdout, exitCode } = await preflight([...args, '-o', 'json'], { env })
    return {
      ...(JSON.parse(stdout) as Report & { readonly answer: string; readonly because: string }),
      exitCode,
    }
  }
  /** Without a kubelet, no port-forward opens. The nodes of `shop` are simulated, and their pods are found by name. */
  const shop = () => ['-n', 'shop', '-s', cluster.addresses.join(',')]

  beforeAll(async () => {
    folder = await mkdtemp(fixture('namespace-'))
    kubernetes = await startKubernetes(folder)
    cluster = await simulate({ nodes: [0, 1, 2].map((index) => ({ name: `restate-${index}` })) })
    const items = [
      ...['restate', 'shop', 'two', 'spread'].map((name) => ({
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name },
      })),
      machine('rack-1', 'north'),
      machine('rack-2', 'north'),
      machine('rack-3', 'south'),
      machine('rack-4', 'east'),
      pod('restate', 'restate-0', 'gone'),
      pod('restate', 'restate-1'),
      pod('shop', 'restate-0', 'rack-1'),
      pod('shop', 'restate-1', 'rack-1'),
      pod('shop', 'restate-2', 'rack-2'),
      pod('two', 'shop-0'),
      pod('two', 'billing-0', undefined, 'billing'),
    ]
    await writeFile(join(folder, 'objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    await kubernetes.run('kubectl create -f objects.json')
    await setStatus('restate', 'restate-0', running)
    for (const { name } of cluster.nodes) await setStatus('shop', name, running)
    env = { KUBECONFIG: join(folder, 'kubeconfig') }
    await kubernetes.run(`set -e
      kubectl create serviceaccount dev
      token=$(kubectl create token dev)
      cp "$KUBECONFIG" kubeconfig && export KUBECONFIG=kubeconfig
      kubectl create role lists -n restate --verb list --resource pods
      kubectl create rolebinding lists -n restate --role lists --serviceaccount default:dev
      kubectl config set-credentials dev --token "$token"
      kubectl config set-context dev --cluster test --user dev --namespace restate`)
  })
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]()
    await kubernetes[Symbol.asyncDispose]()
  })

  it('finds the pods, and tells a pod that does not run from a port-forward that fails', async () => {
    const { run, errors, exitCode } = await report('status', '-n', operated.namespace)
    expect(run).toMatchObject({
      addresses: operated.advertisedAddresses.slice(0, 2),
      kubernetes: { context: 'test', namespace: 'restate', statefulSet: operated.statefulSet },
    })
    expect(errors).toMatchObject([
      { code: 'RP2505', target: operated.advertisedAddresses[0] },
      { code: 'RP2506', message: 'the pod restate-1 is not running (Pending)' },
    ])
    expect(exitCode).toBe(3)
  })

  it.each([
    [['-n', 'default'], 'RP2508', 'the namespace default has no pods of Restate'],
    [['-n', 'two'], 'RP2509', '"billing-cluster", "shop-cluster"'],
    [['-n', 'two', '-s', 'shop-cluster'], 'RP2506', 'the pod shop-0 is not running'],
    [['-n', 'restate', '-s', 'restate-7.restate-cluster'], 'RP2506', 'the pod restate-7 does not exist'],
    [['-n', 'shop', '--kube-context', 'dev'], 'RP2503', 'permission to list pods in the namespace shop'],
    [['--kube-context', 'dev'], 'RP2503', 'pods/portforward in the namespace restate'],
  ])('is inconclusive for %j, with the reason', async (args, code, text) => {
    const { errors, exitCode } = await report('check', ...args, '--confirm', 'off')
    expect(errors[0]).toMatchObject({ code, message: expect.stringContaining(text) })
    expect(exitCode).toBe(3)
  })

  it('runs as a plugin of kubectl, in the namespace of the context', async () => {
    await kubernetes.run('kubectl --kubeconfig kubeconfig config set-context test --namespace two')
    const stdout = await kubernetes.run(
      `PATH=${dirname(binary())}:$PATH KUBECONFIG=kubeconfig kubectl restate-preflight status -o json || true`,
    )
    expect(JSON.parse(stdout)).toMatchObject({ run: { kubernetes: { context: 'test', namespace: 'two' } } })
  })

  it('reports the machine and the zone that the cluster cannot lose', async () => {
    const { findings } = await report('check', 'health/pods-spread', ...shop())
    expect(findings.map(({ summary }) => summary)).toEqual([
      'The cluster stops if the Kubernetes node rack-1 fails',
      'The cluster stops if the zone north fails',
    ])
    expect(stepsText(findings[0]?.actions ?? [])).toContain('kubectl get pods -o wide -n shop --context test')
  })

  it('names that machine in the headline', async () => {
    const { stdout } = await preflight(['check', 'health/pods-spread', ...shop()], { env })
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
      'one pod, but stops if the Kubernetes node rack-1 fails.',
    )
    expect(stdout).not.toContain('any one')
  })

  it('reads the pods through kubectl proxy', async () => {
    const proxy = execa('kubectl', ['proxy', '--port=0'], { env, reject: false })
    onTestFinished(async () => {
      proxy.kill()
      await proxy
    })
    const [line] = (await once(proxy.stdout, 'data')) as [Buffer]
    await kubernetes.run(`set -e; export KUBECONFIG=kubeconfig
      kubectl config set-cluster proxy --server http://${/\S+:\d+/.exec(String(line))?.[0]}
      kubectl config set-context proxy --cluster proxy`)
    const { errors } = await report('status', '-n', 'restate', '--kube-context', 'proxy')
    expect(errors).toMatchObject([
      { code: 'RP2505' },
      { message: 'the pod restate-1 is not running (Pending)' },
    ])
  })

  it('lets a login program prompt for longer than the timeout', async () => {
    const credential = '{"status": {"token": "%s"}}'
    await writeFile(
      join(folder, 'login'),
      `printf 'Token: ' >&2; read token; sleep 6; printf '${credential}' $token`,
    )
    await kubernetes.run(`set -e; export KUBECONFIG=kubeconfig
      kubectl config set-credentials asked --exec-command sh --exec-arg $PWD/login --exec-api-version client.authentication.k8s.io/v1beta1
      kubectl config set-context asked --cluster test --user asked`)
    const args = ['status', '-n', 'default', '--kube-context', 'asked', '--timeout', '5s']
    expect(await onTerminal(binary(), args, { env, prompt: 'Token: ', typed: 'secret\n' })).toContain(
      'RP2508',
    )
  })

  it('reports neither after the scheduler has followed the advice', async () => {
    const page = await readFile(
      join(repository, 'plugins/health/src/checks/pods-spread/pods-spread.md'),
      'utf8',
    )
    const [ofOperator, ofChart] = Array.from(page.matchAll(/```yaml\n(.*?)```/gs), ([, block = '']) => block)
    const { spec } = parse(ofOperator ?? '') as {
      readonly spec: { readonly compute: { readonly topologySpreadConstraints: readonly [object] } }
    }
    const [constraint] = spec.compute.topologySpreadConstraints
    // The chart adds the selector.
    const values = parse(ofChart ?? '') as { readonly topologySpreadConstraints: object }
    expect(constraint).toEqual({ ...values.topologySpreadConstraints, labelSelector: expect.anything() })

    await kubernetes.run('kubectl taint nodes --all node.kubernetes.io/not-ready-')
    await using _scheduler = await kubernetes.startScheduler()
    const findingsAfterRollout = async (...topologySpreadConstraints: readonly object[]) => {
      for (const name of ['restate-2', 'restate-1', 'restate-0']) {
        const base = pod('spread', name)
        const replacement = {
          ...base,
          metadata: { ...base.metadata, labels: { ...base.metadata.labels, ...operated.podLabels } },
          spec: { ...base.spec, affinity: crowding, topologySpreadConstraints },
        }
        await kubernetes.run(`set -e
          kubectl delete pod ${name} -n spread --force --ignore-not-found
          kubectl create -f - <<< '${JSON.stringify(replacement)}'
          kubectl wait pod ${name} -n spread --for=condition=PodScheduled`)
        await setStatus('spread', name, running)
      }
      const { findings, checks } = await report(
        'check',
        'health/pods-spread',
        '-n',
        'spread',
        '-s',
        cluster.addresses.join(','),
      )
      const outcome = checks.find(({ id }) => id === 'health/pods-spread')?.outcome
      return [outcome, ...findings.map(({ message, key }) => `${message} ${key}`)]
    }
    expect(await findingsAfterRollout()).toEqual(['finding', 'shared-node rack-1'])
    expect(await findingsAfterRollout(constraint)).toEqual(['finding', 'shared-zone north'])
    const byZone = { ...constraint, topologyKey: 'topology.kubernetes.io/zone' }
    expect(await findingsAfterRollout(byZone)).toEqual(['pass'])
  })

  it('answers for all nodes on a machine', async () => {
    const ask = (name: string) => report('can-i', 'stop', '--kube-node', name, ...shop())
    expect(await ask('rack-1')).toMatchObject({ answer: 'no', nodes: [{}, {}] })
    expect(await ask('rack-2')).toMatchObject({ answer: 'yes', nodes: [{ name: 'restate-2' }] })
    expect(await ask('rack-3')).toMatchObject({
      answer: 'yes',
      because: 'no node of this cluster runs on rack-3',
    })
    const misspelled = await preflight(['can-i', 'stop', '--kube-node', 'rak-1', ...shop()], { env })
    expect(misspelled).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('RP1063') })
  })

  const create = async (items: readonly object[]): Promise<void> => {
    await writeFile(join(folder, 'objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    await kubernetes.run('kubectl create -f objects.json')
  }

  it('reports the resources of the operator that stay not Ready, if it may read them', async () => {
    const asDev = () => report('check', ...shop(), '--kube-context', 'dev', '--skip', 'health/pods-spread')
    await kubernetes.run(`set -e
      kubectl create role lists -n shop --verb list --resource pods
      kubectl create rolebinding lists -n shop --role lists --serviceaccount default:dev`)
    const withoutOperator = await asDev()
    expect(withoutOperator).toHaveProperty('scope.nodes', { status: 'examined' })

    await create(operatorDefinitions)
    await kubernetes.run('kubectl wait crd --all --for=condition=Established')
    await create([
      {
        apiVersion: 'restate.dev/v1',
        kind: 'RestateCluster',
        metadata: { name: 'shop' },
        ...ready('Unknown', 'FailedReconcile'),
      },
      release('cart', { cluster: 'shop' }),
      release('mail', { url: 'http://restate.shop.svc.cluster.local:9070' }),
      release('elsewhere', { cluster: 'other' }),
      release('frozen', { cluster: 'shop' }, { 'restate.dev/reconcile': 'disabled' }),
      { ...release('working', { cluster: 'shop' }), ...ready('True', 'Deployed') },
    ])
    const { findings, exitCode } = await report('check', ...shop())
    const own = findings.filter(({ check }) => check === 'services/operator-ready')
    expect([exitCode, ...own.map(({ key }) => key)]).toEqual([1, 'shop', 'two/cart', 'two/mail'])
    expect(own[0]?.details).toContain('FailedReconcile: shop has a problem.')
    for (const { actions } of own)
      expect(await kubernetes.run(actions.at(-1)?.command ?? 'false')).toContain('shop has a problem')
    // A restart can be what the operator waits for.
    expect(await report('can-i', 'stop', 'restate-2', ...shop())).toMatchObject({ answer: 'yes' })

    expect(await asDev()).toMatchObject({
      exitCode: 0,
      verdict: withoutOperator.verdict,
      scope: {
        nodes: { leftOut: expect.stringContaining('Not checked: RestateClusters and RestateDeployments') },
      },
    })

    await kubernetes.run('kubectl delete restatecluster shop')
    expect(await report('check', 'services/operator-ready', ...shop())).toMatchObject({ exitCode: 0 })
    // This cluster has no Admin API.
    expect(await report('check', 'services', ...shop())).toMatchObject({ exitCode: 3 })
  })

  it('fails if all pods crash, and suggests their log', async () => {
    const names = ['restate-0', 'restate-1', 'restate-2']
    await kubernetes.run('kubectl create namespace crash')
    await create(names.map((name) => pod('crash', name, 'rack-4')))
    const status = container({
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { reason: 'Error', exitCode: 1 } },
    })
    for (const name of names) await setStatus('crash', name, { phase: 'Running', ...status })
    const { stdout, exitCode } = await preflight(['check', '-n', 'crash'], { env })
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /restate-0, restate-1 and restate-2 \(CrashLoopBackOff\).*kubectl logs restate-0 --previous/,
    )
    const shown = await preflight(['status', '-n', 'crash'], { env })
    expect(stdout + shown.stdout).not.toMatch(/nothing is known/i)
    expect(exitCode).toBe(1)
  })

  it('adds the state of its pod to the finding about a node, also in a capture without names', async () => {
    await cluster.kill('restate-2')
    await setStatus('shop', 'restate-2', crashing)
    const [finding] = (await report('check', 'health/node-alive', ...shop(), '--confirm', 'off')).findings
    const state = 'has the status CrashLoopBackOff after 5 restarts. Its container last ended with OOMKilled'
    expect(finding?.details).toContain(`The pod restate-2 ${state}`)
    expect(finding?.actions[0]).toEqual({
      text: expect.stringContaining('Raise the memory limit of restate-2'),
      command: 'kubectl describe pod restate-2 -n shop --context test',
    })

    const file = join(folder, 'capture.json.gz')
    await preflight(['capture', ...shop(), '--confirm', 'off', '-o', file], { env })
    expect(gunzipSync(await readFile(file)).toString()).not.toMatch(/rack-|north|shop|restate-\d|"test"/)
    const replayed = await report('check', '--from', file)
    expect(replayed.findings.map(({ details }) => details).join()).toContain(state)
    expect(replayed.findings.filter(({ check }) => check === 'health/pods-spread')).toHaveLength(2)
  })
})
