import { cp, mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { simulate } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { repository } from '../src/action-runner.ts'
import { noKubernetes, startKubernetes, type Kubernetes } from '../src/kubernetes.ts'
import { preflight } from '../src/preflight.ts'
import { operated } from '../src/restate-operator.ts'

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

/** The job that the CronJob creates, and the gate. */
const jobs = async (): Promise<readonly Job[]> => {
  const { metadata, spec } = parse(await recipe('cronjob')) as Pick<Job, 'metadata'> & {
    readonly spec: { readonly jobTemplate: Pick<Job, 'spec'> }
  }
  return [{ kind: 'Job', metadata, ...spec.jobTemplate }, parse(await recipe('gate-job')) as Job]
}

// Skipped only if its programs are not installed, which the output shows, and never with CI=true.
describe.skipIf(noKubernetes !== undefined)('the API server of Kubernetes', () => {
  const { namespace, statefulSet, podLabels } = operated
  let kubernetes: Kubernetes
  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'preflight-recipes-'))
    await cp(join(repository, 'docs/examples/recipes'), folder, { recursive: true })
    await mkdir(join(folder, 'preflight'))
    await writeFile(join(folder, 'preflight/waivers.yaml'), 'waivers: []\n')
    kubernetes = await startKubernetes(folder)
    await kubernetes.run(`kubectl create namespace ${namespace}`)
    // Prints a warning for each job whose pods would have privileges.
    await kubernetes.run(`kubectl label namespace ${namespace} pod-security.kubernetes.io/warn=restricted`)
  })
  afterAll(() => kubernetes[Symbol.asyncDispose]())

  it('accepts the commands of the documentation that create all objects', async () => {
    const page = await text('how-to/run-in-kubernetes.md')
    const printed: string[] = []
    for (const [command] of page.matchAll(/^kubectl (?:apply|create|replace) .+$/gm))
      printed.push(await kubernetes.run(command))
    expect(printed).toEqual([
      'configmap/restate-preflight created',
      'cronjob.batch/restate-preflight created',
      'job.batch/first-check created',
      'job.batch/restate-gate replaced',
    ])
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
})

describe('the manifest', () => {
  it('of each job has no privileges, a deadline, and no retry that would hide a failure', async () => {
    for (const { spec } of await jobs()) {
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
    }
  })

  it('of each job uses the files in the ConfigMap, if there is one', async () => {
    const page = await text('how-to/run-in-kubernetes.md')
    const [, name] = /^kubectl create configmap (\S+)/m.exec(page) ?? []
    for (const { spec } of await jobs()) {
      const { volumes, containers } = spec.template.spec
      expect(volumes).toEqual([{ name: 'config', configMap: { name, optional: true } }])
      expect(containers[0].volumeMounts).toEqual([{ name: 'config', mountPath: containers[0].workingDir }])
    }
  })

  it('of each job has arguments that make it succeed only if the checks pass', async () => {
    await using healthy = await simulate()
    for (const { spec } of await jobs()) {
      const { args } = spec.template.spec.containers[0]
      expect((await preflight([...args, '-s', healthy.node('n1').address])).exitCode).toBe(0)
      const once = args.filter((arg) => !arg.startsWith('--wait='))
      expect((await preflight([...once, '--from', recorded('node-killed')])).exitCode).toBe(1)
    }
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
  it('is where the jobs run, and what they check', async () => {
    for (const { metadata, spec } of await jobs()) {
      expect(metadata.namespace).toBe(operated.namespace)
      expect(spec.template.spec.containers[0].env).toEqual([
        {
          name: 'RESTATE_PREFLIGHT_ADDRESS',
          value: `http://${operated.headlessService}:${operated.nodePort}`,
        },
      ])
    }
  })

  it('lets only the jobs reach its nodes', async () => {
    const { metadata, spec } = parse(await recipe('network-policy')) as NetworkPolicy
    expect(metadata.namespace).toBe(operated.namespace)
    expect(operated.podLabels).toMatchObject(spec.podSelector.matchLabels)
    const allowed = (await jobs()).map(({ spec: { template } }) => template.metadata.labels)
    expect(spec.ingress).toEqual([
      {
        from: [{ podSelector: { matchLabels: allowed[0] } }],
        ports: [{ protocol: 'TCP', port: operated.nodePort }],
      },
    ])
    expect(allowed[1]).toEqual(allowed[0])
    // Otherwise, the operator would treat the pods as nodes.
    expect(allowed[0]).not.toHaveProperty(['app.kubernetes.io/name'])

    const [, yaml = ''] = /```yaml\n(spec:.*?)```/s.exec(await text('how-to/run-in-kubernetes.md')) ?? []
    const { spec: resource } = parse(yaml) as {
      readonly spec: { readonly security: { readonly networkPeers: { readonly node: readonly object[] } } }
    }
    expect(resource.security.networkPeers.node).toEqual(spec.ingress[0]?.from)
  })

  it('has the addresses of the port-forwards', async () => {
    const page = await text('how-to/check-through-a-port-forward.md')
    for (const address of operated.advertisedAddresses)
      expect(page).toContain(`${address}: http://localhost:`)
  })
})
