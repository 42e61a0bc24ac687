// @module-tag clusters
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { createAuthority, findFreePorts } from '@restate-preflight/local-cluster'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import {
  askDirectly,
  guardAccess,
  type GuardProcess,
  guardWebhooks,
  startGuard,
} from '../../src/guard-process.ts'
import { createGuardedPods, type GuardedPods } from '../../src/guarded-pods.ts'
import { type Kubernetes, noKubernetes, startKubernetes } from '../../src/kubernetes.ts'
import { preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const soon = { timeout: 60_000, interval: 500 }
const namespace = 'shop'
const authority = createAuthority()

// Skipped only if its programs are not installed, which the output shows, and never with CI=true.
describe.skipIf(noKubernetes !== undefined)('two guards behind the API server of Kubernetes', () => {
  stopAfterFailure()
  beforeEach(({ onTestFailed }) =>
    onTestFailed(() => console.log(guards.map((guard) => guard.log()).join('\n'))),
  )
  let folder: string
  let kubernetes: Kubernetes
  let restate: SimulatedCluster
  let pods: GuardedPods
  let ports: readonly number[]
  const guards: GuardProcess[] = []

  const kubeconfig = () => join(folder, 'kubeconfig')
  const common = () => ['-n', namespace, '--cert-dir', folder, '--settle', '1s', '--webhook', 'guard']
  const restart = async (index: number, ...args: readonly string[]): Promise<GuardProcess> => {
    await guards[index]?.[Symbol.asyncDispose]()
    return (guards[index] = await startGuard(ports[index] ?? 0, [...common(), ...args], kubeconfig()))
  }
  const issueCertificate = async (validTo: Date) => {
    const { cert, key } = authority.issue({ name: 'guard', hosts: ['127.0.0.1'], validTo })
    await writeFile(join(folder, 'tls.crt'), cert)
    await writeFile(join(folder, 'tls.key'), key)
  }
  const entries = async (list: 'approvals' | 'waiting'): Promise<readonly string[]> => {
    const text = await pods.kubectl(
      `get configmap restate-guard --ignore-not-found -o 'jsonpath={.data.state\\.json}'`,
    )
    const state = JSON.parse(text || '{}') as Partial<Record<typeof list, { readonly pod: string }[]>>
    return state[list]?.map(({ pod }) => pod) ?? []
  }
  const dryRun = (ordinal: number) => pods.kubectl(`delete pod restate-${ordinal} --dry-run=server`)
  /** Replaces a terminating pod, and waits until the guards have seen its node serve. */
  const comeBack = async (ordinal: number) => {
    await pods.start(ordinal)
    await vi.waitFor(async () => expect(await entries('approvals')).toEqual([]), soon)
  }
  const changeWebhook = (field: string, value: unknown) =>
    pods.kubectl(
      `patch validatingwebhookconfiguration guard --type json -p '${JSON.stringify([{ op: 'replace', path: `/webhooks/0/${field}`, value }])}'`,
    )
  const fail = async (node: string) => restate.run([{ do: 'kill', node }, { do: 'settle' }])
  const recover = async (node: string) => restate.run([{ do: 'start', node }, { do: 'settle' }])

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'preflight-guard-'))
    kubernetes = await startKubernetes(folder)
    restate = await simulate({ nodes: [0, 1, 2].map((ordinal) => ({ name: `restate-${ordinal}` })) })
    pods = await createGuardedPods(kubernetes, namespace, restate.addresses)
    ports = await findFreePorts(2)
    await pods.kubectl('create serviceaccount guard')
    const token = await pods.kubectl('create token guard')
    const admin = await readFile(await kubernetes.run('echo $KUBECONFIG'), 'utf8')
    await writeFile(kubeconfig(), admin.replace('"secret"', `"${token}"`))
  })
  afterAll(async () => {
    for (const part of [...guards, restate, kubernetes]) await part[Symbol.asyncDispose]()
    await rm(folder, { recursive: true })
  })

  /** The error of a guard that does not start. */
  const refusal = async (...args: readonly string[]): Promise<string> => {
    const listen = ['--listen', '127.0.0.1:0', '--metrics-listen', '127.0.0.1:0']
    const { stderr, exitCode } = await preflight(['guard', ...listen, ...args], {
      env: { KUBECONFIG: kubeconfig() },
    })
    expect(exitCode).toBeGreaterThan(1)
    return stderr.replaceAll(/\s+/g, ' ')
  }

  it('start only with valid flags and a valid certificate', async () => {
    expect(await refusal('--cert-dir', folder)).toContain('Missing namespace')
    expect(await refusal(...common(), '--approval-timeout', '5s')).toContain('Use at least 1m')
    expect(await refusal(...common())).toMatch(/RP1270.*tls\.crt/)
    await issueCertificate(new Date('2020-01-01'))
    expect(await refusal(...common())).toContain('it expired at 2020-01-01')
    await issueCertificate(new Date('2048-01-01'))
  })

  it('start only with their permissions', async () => {
    expect(await refusal(...common())).toContain('lacks the permission to get pods, list pods, patch pods')
    await pods.apply(...guardAccess(namespace), guardWebhooks(ports, authority.cert))
    for (const guard of await Promise.all([restart(0), restart(1)])) {
      expect(guard.log()).toContain('Guarding 3 pods of the StatefulSet shop/restate')
      expect([await guard.get('/healthz'), await guard.get('/readyz')]).toEqual(['ok\n', 'ok\n'])
    }
  })

  it('show their answer in a dry run, and do not remember it', async () => {
    await vi.waitFor(async () => expect(await dryRun(0)).toContain('Yes: everything keeps working'), soon)
    await pods.evict(1, { dryRun: ['All'] })
    expect(guards[0]?.log()).toContain('eviction of restate-1 allowed in a dry run')
    expect(await entries('approvals')).toEqual([])
  })

  it('outlive an unhandled error of a plugin, and deny because of it', async () => {
    await writeFile(join(folder, 'config.yaml'), 'plugins: [./rules.mjs]')
    await writeFile(
      join(folder, 'rules.mjs'),
      `import { defineCheck, definePlugin, facts } from 'restate-preflight'
      export default definePlugin('acme', [defineCheck({ id: 'acme/no-freeze', should: 'there is no freeze', facts: { step: facts.step },
        run() { Promise.reject(new Error('no calendar')) } })])`,
    )
    const guard = await restart(0, '--config', join(folder, 'config.yaml'))
    for (const ordinal of [1, 2])
      await expect(dryRun(ordinal)).rejects.toThrow(
        /Unknown: acme\/no-freeze .*plugin.*accept=check:acme\/no-freeze/,
      )
    expect(guard.log()).toContain('no calendar')
    expect(await guard.get('/metrics')).toMatch(/errors_total\{code="RP7010"\} [1-9]/)
    await restart(0)
  })

  it('compare with the history that their configuration names', async () => {
    const config = join(folder, 'history.yaml')
    await writeFile(config, 'plugins: [./compared.mjs]\nhistory: { file: audits.db }')
    await writeFile(
      join(folder, 'compared.mjs'),
      `import { defineCheck, definePlugin, facts } from 'restate-preflight'
      export default definePlugin('acme', [defineCheck({ id: 'acme/unaudited', should: 'no audit was recorded', phase: 'compared', settleMs: 0,
        facts: { earlier: facts.earlierSnapshot }, messages: { seen: { summary: 'An audit was recorded', keepNodesRunning: true } },
        run: ({ report }) => report('seen', {}) })])`,
    )
    await restart(0, '--config', config)
    await expect(dryRun(1)).rejects.toThrow(/Unknown: .*There is no history at .*accept=no-history/s)
    await preflight(['check', '--record', '--config', config, '-s', restate.addresses.join()])
    await expect(dryRun(1)).rejects.toThrow(/No: .*An audit was recorded.*accept=check:acme\/unaudited/)
    await restart(0)
  })

  it('do nothing for another caller, and follow a new path at once', async () => {
    const before = restate.asked()
    expect(await askDirectly(ports[0] ?? 0, authority.cert, namespace, 'restate-1')).toMatch(
      /"allowed":false.*RP1275/,
    )
    expect(restate.asked()).toEqual(before)
    expect([await entries('approvals'), await pods.kubectl('get events -o name')]).toEqual([[], ''])
    const url = `https://127.0.0.1:${ports[0]}/validate/renewed`
    await changeWebhook('clientConfig/url', url)
    expect(await dryRun(1)).toContain('Yes: ')
  })

  it('deny the first pod of an upgrade that skips a version, and never a rollback', async () => {
    const setImage = (image: string) => pods.kubectl(`set image statefulset/restate restate=${image}`)
    await setImage('restatedev/restate:1.10.0')
    await expect(dryRun(2)).rejects.toThrow(
      /denied the request: No: .* run 1\.8\.1, and Restate cannot skip a minor version\..* set the previous image again/,
    )
    await setImage('restatedev/restate:1.7.12')
    expect(await dryRun(2)).toContain('Yes: ')
    await setImage('restate')
  })

  let evicted = 0
  let other = 0
  it('allow one of three evictions at the same moment', async () => {
    const results = await Promise.allSettled([0, 1, 2].map((ordinal) => pods.evict(ordinal)))
    evicted = results.findIndex(({ status }) => status === 'fulfilled')
    other = (evicted + 1) % 3
    const denial: unknown = expect.stringMatching(
      `\\(TooManyRequests\\).* denied the request: Not now: .* Waiting for restate-${evicted} to restart and serve again`,
    )
    expect(results.flatMap((one) => (one.status === 'rejected' ? [String(one.reason)] : []))).toEqual([
      denial,
      denial,
    ])
    expect(await entries('approvals')).toEqual([`restate-${evicted}`])
  })

  it('keep that approval through their restart, and until the node serves again', async () => {
    await pods.kubectl(`delete pod restate-${evicted} --force --grace-period 0`)
    await Promise.all([restart(0), restart(1)])
    // The pod is gone, and its node still answers.
    await expect(pods.evict(other)).rejects.toThrow(`Waiting for restate-${evicted} to restart`)
    await fail(`restate-${evicted}`)
    await pods.start(evicted)
    // The new pod is Ready, and its node is down.
    await expect(pods.evict(other)).rejects.toThrow(`Waiting for restate-${evicted} to restart`)
    await recover(`restate-${evicted}`)
    await vi.waitFor(() => pods.evict(other), soon)
    await comeBack(other)
  })

  it('make the controller repeat a denied deletion, also after their restart', async () => {
    await pods.kubectl('label pod restate-1 controller-revision-hash=old --overwrite')
    await fail('restate-2')
    await expect(pods.kubectl('delete pod restate-1 --wait=false')).rejects.toThrow(
      'No: the metadata store would lose its quorum',
    )
    await vi.waitFor(async () => expect(await entries('waiting')).toEqual(['restate-1']), soon)
    const [guard] = await Promise.all([restart(0), restart(1)])
    await vi.waitFor(
      async () => expect(await guard.get('/metrics')).toContain('guard_waiting_deletions 1'),
      soon,
    )
    const annotations = () => pods.kubectl('get pod restate-1 -o jsonpath={.metadata.annotations}')
    expect(await annotations()).not.toContain('retry-at')
    await recover('restate-2')
    await vi.waitFor(async () => expect(await annotations()).toContain('restate-preflight/retry-at'), soon)
    await pods.kubectl('delete pod restate-1 --wait=false')
    await comeBack(1)
    expect(await entries('waiting')).toEqual([])
    expect(guards.flatMap((one) => one.log().match(/Annotated it/g) ?? [])).toHaveLength(1)
  })

  it('let an unsafe eviction through in the mode warn, or with the annotation', async () => {
    await restart(1, '--mode', 'warn', '--shutdown-delay', '1s')
    await fail('restate-2')
    expect(await pods.evict(0)).toContain('Warning: restate-preflight would deny this. No: ')
    await expect(pods.evict(1)).rejects.toThrow('Not now: ')
    await pods.kubectl('annotate pod restate-1 restate-preflight/allow-stop=true')
    await pods.evict(1)
    expect(await entries('approvals')).toEqual(['restate-0', 'restate-1'])
    await recover('restate-2')
    await pods.start(0)
    await comeBack(1)
  })

  it('record decisions as events and metrics', async () => {
    const events = await pods.kubectl(
      'get events --no-headers -o custom-columns=:involvedObject.name,:reason,:message',
    )
    expect(events).toMatch(/^restate-1 +StopDenied +No: the metadata store .* \(deletion by test\)$/m)
    expect(events).toMatch(/^restate-1 +StopAllowed +Yes: /m)
    expect(events).toMatch(/^restate-0 +StopUnsafe +No: /m)
    const metrics = await guards[1]?.get('/metrics')
    expect(metrics).toContain('guard_decisions_total{operation="eviction",decision="warned",rule="can-i"} 1')
    expect(metrics).toContain('restate_preflight_guard_pods 3')
  })

  it('load a renewed certificate', async () => {
    await issueCertificate(new Date('2049-01-01'))
    const expiry = `certificate_expiry_timestamp_seconds ${Date.parse('2049-01-01') / 1_000}`
    await vi.waitFor(async () => expect(await guards[1]?.get('/metrics')).toContain(expiry), soon)
    const socket = connect({ host: '127.0.0.1', port: ports[1] ?? 0, ca: authority.cert })
    await once(socket, 'secureConnect')
    expect(socket.getPeerCertificate().valid_to).toContain('2049')
    socket.destroy()
  })

  it('finish an open request after SIGTERM', async () => {
    await restate.hang('restate-2')
    const before = restate.asked()
    const answer = dryRun(0)
    await vi.waitFor(() => expect(restate.asked()).not.toEqual(before), { ...soon, interval: 20 })
    const exitCode = guards[1]?.terminate()
    await vi.waitFor(async () => expect(await guards[1]?.get('/readyz')).toBe('shutting down\n'), soon)
    expect(await answer).toContain('restate-preflight would deny this.')
    expect(await exitCode).toBe(0)
    await restate.run([{ do: 'resume', node: 'restate-2' }, { do: 'settle' }])
    await restart(1)
  })

  it('deny before a short timeout of the webhook ends', async () => {
    await changeWebhook('timeoutSeconds', 4)
    // The API server has the new timeout once it counts requests under the new name.
    await changeWebhook('name', 'brief.restate-preflight.internal')
    await vi.waitFor(async () => {
      await dryRun(1).catch(() => undefined)
      await pods.kubectl('get --raw /metrics | grep -c brief.restate-preflight.internal')
    }, soon)
    await restate.hang('restate-2')
    await expect(pods.evict(1)).rejects.toThrow(/Unknown: .*\(RP1272\)\. To stop it anyway/)
    await changeWebhook('timeoutSeconds', 30)
    await restate.run([{ do: 'resume', node: 'restate-2' }, { do: 'settle' }])
  })

  it('keep a needed pod that only hangs for them', async () => {
    await fail('restate-2')
    await using proxy = await startRelay(restate.node('restate-1').address)
    proxy.hang()
    const config = join(folder, 'proxy.json')
    const addressMap = { [restate.node('restate-1').address]: proxy.url }
    await writeFile(config, JSON.stringify({ clusters: { shop: { namespace, addressMap } } }))
    await restart(0, '--config', config)
    await expect(dryRun(1)).rejects.toThrow('No: the metadata store would lose its quorum')
    await restart(0)
    await recover('restate-2')
  })

  it('let a pod go that has ended, is lost, hangs or is cleaned up, while the cluster is down', async () => {
    await Promise.all([restate.hang('restate-1'), restate.hang('restate-2')])
    await restate.run([{ do: 'settle' }])
    for (const answer of await Promise.all([dryRun(1), dryRun(2)]))
      expect(answer).toMatch(/Yes: the node at http:\S+ hangs: /)
    const conditions = (...pairs: readonly (readonly [string, string, string?])[]) => ({
      conditions: pairs.map(([type, status, reason]) => ({ type, status, reason })),
    })
    const asked = restate.asked()
    for (const [status, answer] of [
      [
        conditions(['Ready', 'False'], ['ContainersReady', 'True']),
        'the Kubernetes node worker does not respond',
      ],
      [
        conditions(['DisruptionTarget', 'True', 'DeletionByTaintManager']),
        'Kubernetes evicts the pod because of a taint',
      ],
      [{ phase: 'Failed' }, 'Restate does not run in the pod'],
    ] as const) {
      await pods.setStatus(0, status)
      expect(await dryRun(0)).toContain(`Yes: ${answer}.`)
    }
    expect(restate.asked()).toEqual(asked)
    // Each pod that still runs accepts connections and does not answer, as behind a broken proxy.
    await expect(dryRun(1)).rejects.toThrow(/Unknown: .* no answer from any node\..*allow-stop=true/)
    await restate.run([
      { do: 'resume', node: 'restate-1' },
      { do: 'resume', node: 'restate-2' },
      { do: 'settle' },
    ])
    await comeBack(0)
  })

  it('give no approval that the disruption budget would refuse', async () => {
    await pods.kubectl('create poddisruptionbudget restate --selector app=restate --max-unavailable 0')
    await expect(pods.evict(0)).rejects.toThrow('Not now: the disruption budget restate allows no eviction.')
    expect(await entries('approvals')).toEqual([])
    await pods.kubectl('delete poddisruptionbudget restate')
  })

  it('deny while their state is damaged, until the advice is followed', async () => {
    await pods.kubectl(`patch configmap restate-guard -p '{"data":{"state.json":"{"}}'`)
    await expect(pods.evict(0)).rejects.toThrow('(RP1271)')
    const page = await readFile(join(repository, 'docs/reference/errors/RP1271.md'), 'utf8')
    await pods.kubectl(/^kubectl -n restate (.+)$/m.exec(page)?.[1] ?? '')
    expect(await dryRun(0)).toContain('Yes: ')
  })

  it('ask can-i remove about fewer replicas, and about the deletions that follow', async () => {
    const denial = 'run `restate-preflight can-i remove restate-2 -n shop`'
    await expect(pods.kubectl('scale statefulset restate --replicas 2')).rejects.toThrow(denial)
    await expect(pods.kubectl(`patch statefulset restate -p '{"spec":{"replicas":2}}'`)).rejects.toThrow(
      denial,
    )
    await expect(pods.kubectl('scale statefulset restate --replicas 0')).rejects.toThrow(
      'no other node is left',
    )
    await pods.kubectl('annotate statefulset restate restate-preflight/allow-replicas=2')
    await pods.kubectl('scale statefulset restate --replicas 2')
    expect(await dryRun(2)).toContain('Yes: the StatefulSet has the annotation')
    await pods.kubectl('annotate statefulset restate restate-preflight/allow-replicas-')
    await expect(dryRun(2)).rejects.toThrow(denial)
    await pods.kubectl('scale statefulset restate --replicas 3')
    await restate.run([{ do: 'remove', node: 'restate-2' }, { do: 'settle' }])
    await pods.kubectl('scale statefulset restate --replicas 2')
    await pods.kubectl('delete pod restate-2 --wait=false')
  })

  it('do not block deleting the StatefulSet or the namespace', async () => {
    await restate.run([
      { do: 'kill', node: 'restate-0' },
      { do: 'kill', node: 'restate-1' },
    ])
    await expect(dryRun(1)).rejects.toThrow(`No answer from ${restate.addresses[1]}: connection refused`)
    await pods.kubectl('delete statefulset restate --cascade=foreground --wait=false')
    expect(await dryRun(1)).toContain('Yes: the StatefulSet is being deleted')
    await pods.kubectl(`delete namespace ${namespace} --wait=false`)
    await pods.kubectl(`delete --raw /api/v1/namespaces/${namespace}/pods`)
    expect(guards[0]?.log()).toContain(
      'deletion of restate-0 allowed (cleanup): Yes: the namespace is being deleted.',
    )
  })
})
