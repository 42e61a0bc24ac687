import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import type { Report } from '@restate-preflight/engine'
import { until } from '@restate-preflight/local-cluster/harness'
import { operatorDefinitions, provisionRestate } from '@restate-preflight/local-cluster/kubernetes'
import { globalKinds, openDashboard } from '../chart.ts'
import { observe } from '../observer.ts'
import { summaryOf, violationsOf } from '../outcome.ts'
import { register, untilSettled } from '../restate.ts'
import { blocksOf, namespace, partitions, podNames, type Stage } from '../stage.ts'
import { assertProtected, type Day, installChartWith, uidsOf } from './day.ts'
import { operatorImage } from './operator-objects.ts'
import { applyCluster, patchReplicas, reconcile, retryMs } from './operator-stand-in.ts'

const config = `auto-provision = false
disable-telemetry = true
rocksdb-total-memory-size = "256MB"
[metadata-client]
addresses = ["http://restate-cluster:5122"]
`

/** The command, `serve` and the guard work with the objects of restate-operator, and with the requests that it sends. */
export const operatorObjects: Day = async (stage, service) => {
  const { kubernetes } = stage
  await kubernetes.addImage(operatorImage)
  for (const pod of podNames) await kubernetes.addVolume(`storage-${pod}`)
  await kubernetes.apply(operatorDefinitions)
  await kubernetes.kubectlUntilItWorks('get', 'restateclusters,restatedeployments')
  const spec = { compute: { replicas: 3 }, config }
  assert.equal((await applyCluster(stage, spec)).status, 'False')
  await untilAdvisedToProvision(stage)
  await provisionRestate(kubernetes, { namespace, partitions })
  await installChartWith(stage, 'serve.persistence.enabled=false,guard.failurePolicy=Fail')
  await untilSettled(stage)
  await register(service)
  assert.equal((await reconcile(stage)).status, 'True')
  await assertAllIsRead(stage)
  await openDashboard(stage)
  const asServe = `--as=system:serviceaccount:${namespace}:restate-preflight-serve`
  await stage.kubectl('get', 'restatecluster', namespace, asServe)
  await stage.kubectl('get', 'restatedeployments', '--all-namespaces', asServe)
  await denyScaleDown(stage)

  // To resize the volumes, the operator replaces the StatefulSet, and leaves its pods running.
  await stage.kubectl('delete', 'statefulset/restate', '--cascade=orphan')
  await kubernetes.signal('SIGSTOP', '-n', namespace, 'restate-2')
  await assertProtected(stage, 'restate-0')
  await kubernetes.signal('SIGCONT', '-n', namespace, 'restate-2')
  assert.notEqual((await reconcile(stage)).status, 'Unknown')
  await untilSettled(stage)

  const outcome = await observe(stage, async (scene) => {
    const node = [{ podSelector: { matchLabels: { 'reads-restate-nodes': 'true' } } }]
    assert.notEqual(
      (await applyCluster(stage, { ...spec, security: { networkPeers: { node } } })).status,
      'Unknown',
    )
    await scene.untilReplaced(podNames)
  })
  assert.deepEqual(violationsOf(outcome), [], summaryOf(outcome))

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

/** The user's command succeeds, so `check` must show the denial and the way back. */
const denyScaleDown = async (stage: Stage): Promise<void> => {
  const check = async (): Promise<Report> =>
    JSON.parse(
      (await stage.shell(`restate-preflight check services/operator-ready -n ${namespace} -o json || true`))
        .stdout,
    ) as Report
  const pods = await uidsOf(stage, podNames)
  assert.match((await patchReplicas(stage, 2)).message, /allow-replicas/)
  for (let retry = 0; retry < 2; retry += 1) {
    await delay(retryMs)
    assert.equal((await reconcile(stage)).reason, 'FailedReconcile')
  }
  const { findings, gate } = await check()
  assert.match(findings[0]?.details ?? '', /registers no new service versions.*spec\.compute\.replicas/)
  assert.equal(gate.exitCode, 1)
  assert.equal((await patchReplicas(stage, 3)).status, 'True')
  assert.equal((await check()).verdict, 'ok')
  assert.deepEqual(await uidsOf(stage, podNames), pods)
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
