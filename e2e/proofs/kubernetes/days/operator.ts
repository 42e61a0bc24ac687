import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import type { Report } from '@restate-preflight/engine'
import { defaultVersion, serverBinary } from '@restate-preflight/local-cluster'
import { type CounterService, until } from '@restate-preflight/local-cluster/harness'
import { provisionRestate } from '@restate-preflight/local-cluster/kubernetes'
import { globalKinds, openDashboard } from '../chart.ts'
import { observe } from '../observer.ts'
import { summaryOf, violationsOf } from '../outcome.ts'
import { untilSettled } from '../restate.ts'
import { blocksOf, namespace, partitions, podNames, type Stage } from '../stage.ts'
import { assertProtected, type Day, denialOf, installChartWith, recordStops, uidsOf } from './day.ts'
import type { ClusterSpec } from './operator-objects.ts'
import { enforcePolicies } from './operator-policies.ts'
import {
  applyCluster,
  createCluster,
  patchCluster,
  reconcile,
  release,
  releaseCrashing,
  releaseRefused,
  retryMs,
} from './operator-stand-in.ts'

/** The command, `serve` and the guard work with the objects of restate-operator, and with the requests that it sends. */
export const operatorObjects: Day = async (stage, service) => {
  await createCluster(stage, 3)
  await using _policies = await enforcePolicies(stage)
  await untilAdvisedToProvision(stage)
  await provisionRestate(stage.kubernetes, { namespace, partitions })
  await untilSettled(stage)
  assert.equal((await reconcile(stage)).status, 'True')
  await release(stage, service)
  await assertAllIsRead(stage)
  await explainFailedReleases(stage)
  await release(stage, service)

  // As in the guide, the chart comes first, so that it guards the restart that opens the ports.
  await installChartWith(stage, 'serve.persistence.enabled=false')
  assert.match(
    (await denialOf(stage, 'delete', 'pod', 'restate-0', '--dry-run=server')) ?? '',
    /networkPeers/,
  )
  const outcome = await observe(stage, async (scene) => {
    assert.notEqual((await applyCluster(stage, await withPeersOfGuide(stage))).status, 'Unknown')
    await scene.untilReplaced(podNames)
  })
  assert.deepEqual(violationsOf(outcome), [], summaryOf(outcome))
  await untilSettled(stage)
  assert.equal((await reconcile(stage)).status, 'True')
  await openDashboard(stage)
  const asServe = `--as=system:serviceaccount:${namespace}:restate-preflight-serve`
  await stage.kubectl('get', 'restatecluster', namespace, asServe)
  await stage.kubectl('get', 'restatedeployments', '--all-namespaces', asServe)
  await denyScaleDown(stage, service)
  await denyScaleDownWithNewVolumes(stage)

  await stage.kubectl('delete', 'restatecluster', namespace)
  await stage.kubectl('wait', `namespace/${namespace}`, '--for=delete', '--timeout=5m')
  const leftovers = () =>
    stage.kubectl('get', globalKinds, '-l', 'app.kubernetes.io/name=restate-preflight', '-o', 'name')
  assert.match(await leftovers(), /validatingwebhookconfiguration/)
  const [, cleanUp = 'false'] = await blocksOf('run-in-kubernetes.md', 'Uninstall')
  await stage.shell(cleanUp)
  assert.equal(await leftovers(), '')
  return `new network peers: ${summaryOf(outcome).trim()}`
}

/** `verify` quotes a refusal while it waits, and the steps of `check` lead to the log of a pod that crashes. */
const explainFailedReleases = async (stage: Stage): Promise<void> => {
  await releaseRefused(stage)
  const { all } = await stage.shell(`restate-preflight verify --wait 3s -n ${namespace} || true`)
  assert.match(all, /^Waiting up to .*AdminCallRejected.*409 Conflict/m)

  await using _pod = await releaseCrashing(stage, 'crashes-at-start')
  const { stdout } = await stage.shell(
    `restate-preflight check services/operator-ready -n ${namespace} -o json || true`,
  )
  const commands = (JSON.parse(stdout) as Report).findings[0]?.actions.flatMap(({ command }) => command ?? [])
  await until('the steps show why the pod crashes', async () =>
    /unexpected argument '--crashes-at-start'/.test(
      (await stage.shell(`${commands?.join('; ')} || true`)).all,
    ),
  )
}

const withPeersOfGuide = async (stage: Stage): Promise<ClusterSpec> => {
  const [peers] = await blocksOf('run-in-kubernetes.md', 'Open the ports')
  const preview = ['--type=merge', '--dry-run=server', '-o', 'jsonpath={.spec}']
  const patched = await stage.kubectl('patch', 'restatecluster', namespace, '-p', peers, ...preview)
  return JSON.parse(patched) as ClusterSpec
}

/** The user's command succeeds, so `check` must show the denial and the way back. */
const denyScaleDown = async (stage: Stage, service: CounterService): Promise<void> => {
  const check = async (): Promise<Report> =>
    JSON.parse(
      (await stage.shell(`restate-preflight check services/operator-ready -n ${namespace} -o json || true`))
        .stdout,
    ) as Report
  const pods = await uidsOf(stage, podNames)
  assert.match((await patchCluster(stage, { compute: { replicas: 2 } })).message, /allow-replicas/)
  await release(stage, service)
  for (let retry = 0; retry < 2; retry += 1) {
    await delay(retryMs)
    assert.equal((await reconcile(stage)).reason, 'FailedReconcile')
  }
  const { findings, gate } = await check()
  assert.match(findings[0]?.details ?? '', /registers no new service versions.*spec\.compute\.replicas/)
  assert.equal(gate.exitCode, 1)
  for (const [command, reason] of [
    [`verify --since ${new Date().toISOString()} --wait 2s`, /counter is not Ready: ClusterNotReady/],
    [
      `can-i configure - --server ${serverBinary(defaultVersion)} <<< 'cluster-name = "restate"'`,
      /FailedReconcile/,
    ],
  ] as const)
    assert.match(
      (await stage.shell(`restate-preflight ${command} -n ${namespace} -o json || true`)).all,
      reason,
    )
  assert.equal((await patchCluster(stage, { compute: { replicas: 3 } })).status, 'True')
  await release(stage, service)
  assert.equal((await check()).verdict, 'ok')
  assert.deepEqual(await uidsOf(stage, podNames), pods)
}

/** The new StatefulSet already has fewer replicas, so the guard only sees the deletion of a pod that could safely restart. */
const denyScaleDownWithNewVolumes = async (stage: Stage): Promise<void> => {
  const pods = await uidsOf(stage, podNames)
  const stops = await recordStops(stage)
  const change = { compute: { replicas: 2 }, storage: { storageRequestBytes: 2 ** 30 } }
  assert.notEqual((await patchCluster(stage, change)).status, 'Unknown')
  await until('the StatefulSet has tried to delete a pod', async () => (await stops()).length > 0)
  assert.equal(await stage.kubectl('get', 'pods', ...podNames, '-o', 'jsonpath={..deletionTimestamp}'), '')
  await patchCluster(stage, { compute: { replicas: 3 } })
  await untilSettled(stage)
  assert.deepEqual(await uidsOf(stage, podNames), pods)

  // The pods stay guarded in the moment without a StatefulSet.
  await stage.kubectl('delete', 'statefulset/restate', '--cascade=orphan')
  await stage.kubernetes.signal('SIGSTOP', '-n', namespace, 'restate-2')
  await assertProtected(stage, 'restate-0')
  await stage.kubernetes.signal('SIGCONT', '-n', namespace, 'restate-2')
  assert.notEqual((await reconcile(stage)).status, 'Unknown')
}

const untilAdvisedToProvision = (stage: Stage): Promise<void> =>
  until('check shows how to provision the new cluster', async () => {
    const { all } = await stage.shell(`restate-preflight check -n ${namespace} || true`)
    // The command can be wrapped.
    return /restatectl[\s\\]+provision/.test(all)
  })

const assertAllIsRead = async (stage: Stage): Promise<void> => {
  const { stdout } = await stage.shell(`restate-preflight check -n ${namespace} -o json || true`)
  const { errors, checks, scope } = JSON.parse(stdout) as Report
  assert.deepEqual([errors, checks.filter(({ outcome }) => outcome === 'unknown')], [[], []])
  assert.deepEqual([scope?.calls.status, scope?.services.status], ['examined', 'examined'])
  assert.equal(checks.find(({ id }) => id === 'health/node-alive')?.targets.judged, podNames.length)
}
