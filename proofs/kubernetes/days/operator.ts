import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Report } from '@restate-preflight/engine'
import { until } from '@restate-preflight/local-cluster/harness'
import { provisionRestate } from '@restate-preflight/local-cluster/kubernetes'
import { openDashboard } from '../chart.ts'
import { observe } from '../observer.ts'
import { summaryOf, violationsOf } from '../outcome.ts'
import { register, untilSettled } from '../restate.ts'
import { namespace, partitions, podNames, type Stage } from '../stage.ts'
import { assertProtected, type Day, denialOf, installChartWith } from './day.ts'
import { cluster, clusterDefinition, type ClusterSpec, objectsOf, operatorImage } from './operator-objects.ts'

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
  const reconcile = await createCluster(stage)
  assert.equal(await reconcile({ replicas: 3, config }), null)
  await untilAdvisedToProvision(stage)
  await provisionRestate(kubernetes, { namespace, partitions })
  await installChartWith(stage, 'serve.persistence.enabled=false,guard.failurePolicy=Fail')
  await untilSettled(stage)
  await register(service)
  await assertAllIsRead(stage)
  await openDashboard(stage)
  assert.match(
    (await reconcile({ replicas: 1, config })) ?? 'The guard allows a scale-down to one pod.',
    /allow-replicas/,
  )

  // To resize the volumes, the operator replaces the StatefulSet, and leaves its pods running.
  await stage.kubectl('delete', 'statefulset/restate', '--cascade=orphan')
  await kubernetes.signal('SIGSTOP', '-n', namespace, 'restate-2')
  await assertProtected(stage, 'restate-0')
  await kubernetes.signal('SIGCONT', '-n', namespace, 'restate-2')
  assert.equal(await reconcile({ replicas: 3, config }), null)
  await untilSettled(stage)

  const outcome = await observe(stage, async (scene) => {
    assert.equal(await reconcile({ replicas: 3, config: `log-filter = "warn"\n${config}` }), null)
    await scene.untilReplaced(podNames)
  })
  assert.deepEqual(violationsOf(outcome), [], summaryOf(outcome))

  await stage.kubectl('delete', 'restatecluster', namespace)
  await stage.kubectl('wait', `namespace/${namespace}`, '--for=delete', '--timeout=5m')
  return `a new configuration: ${summaryOf(outcome).trim()}`
}

/** Creates the `RestateCluster`. The result applies its objects as the operator does, and returns the denial if there is one. */
const createCluster = async (stage: Stage): Promise<(spec: ClusterSpec) => Promise<string | null>> => {
  await stage.kubernetes.apply([clusterDefinition])
  await stage.kubernetes.kubectlUntilItWorks('get', 'restateclusters')
  await stage.kubernetes.apply([cluster])
  const uid = await stage.kubectl('get', 'restatecluster', namespace, '-o', 'jsonpath={.metadata.uid}')
  const file = join(stage.cwd, 'operator.json')
  return async (spec) => {
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objectsOf(uid, spec) }))
    return denialOf(
      stage,
      'apply',
      '--server-side',
      '--force-conflicts',
      '--field-manager=restate-operator',
      '-f',
      file,
    )
  }
}

const untilAdvisedToProvision = (stage: Stage): Promise<void> =>
  until('check shows how to provision the new cluster', async () => {
    const { all } = await stage.shell(`restate-preflight check -n ${namespace} || true`)
    return all.includes('restatectl provision')
  })

const assertAllIsRead = async (stage: Stage): Promise<void> => {
  const { stdout } = await stage.shell(`restate-preflight check -n ${namespace} -o json || true`)
  const { errors, checks, scope } = JSON.parse(stdout) as Report
  assert.deepEqual([errors, checks.filter(({ outcome }) => outcome === 'unknown')], [[], []])
  assert.deepEqual([scope?.calls.status, scope?.services.status], ['examined', 'examined'])
  assert.equal(checks.find(({ id }) => id === 'health/node-alive')?.targets.judged, podNames.length)
}
