import assert from 'node:assert/strict'
import { until } from '@restate-preflight/local-cluster/harness'
import { installRestate } from '@restate-preflight/local-cluster/kubernetes'
import { execa } from 'execa'
import { blocksOf, namespace, partitions, type Stage } from '../stage.ts'
import { type Day, denialOf, guardOnly, installChartWith } from './day.ts'

const pods = ['restate-1', 'second-0'] as const

/** The guards of two StatefulSets of one cluster approve one of two simultaneous evictions. */
export const twoStatefulSets: Day = async (stage) => {
  await installRestate(stage.kubernetes, { namespace, partitions, replicas: 2 })
  const { spec } = JSON.parse(await stage.kubectl('get', 'statefulset/restate', '-o', 'json')) as {
    readonly spec: object
  }
  const metadata = { name: 'second', namespace }
  await stage.kubernetes.apply([
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { ...spec, replicas: 1 } },
  ])
  const values = `${guardOnly},guard.replicas=1`
  await installChartWith(stage, values)
  const [install] = await blocksOf('run-in-kubernetes.md', 'With several StatefulSets')
  await stage.shell(`${install.trim().replace('restate-b', 'second')} --set ${values}`)

  await untilEachMayStop(stage)
  const denials = await Promise.all(pods.map((pod) => evict(stage, pod)))
  assert.equal(denials.filter((denial) => denial === null).length, 1, `denials: ${JSON.stringify(denials)}`)
  const [waiting = '', stopped = ''] = denials[0] === null ? pods.toReversed() : pods
  assert.match(denials.join(), new RegExp(stopped))
  await until(
    `${waiting} may stop`,
    async () => (await denialOf(stage, 'delete', 'pod', waiting, '--dry-run=server')) === null,
    { timeoutMs: 300_000 },
  )
  return `${waiting} had to wait until ${stopped} was back.`
}

const untilEachMayStop = (stage: Stage): Promise<string> =>
  stage.kubernetes.kubectlUntilItWorks('delete', 'pods', '-n', namespace, ...pods, '--dry-run=server')

/** Returns the denial; null if the pod is evicted. */
const evict = async ({ kubernetes }: Stage, name: string): Promise<string | null> => {
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } })
  const url = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`
  const { failed, stderr } = await execa({
    env: kubernetes.env,
    input,
    reject: false,
    timeout: 120_000,
  })`kubectl create --raw ${url} -f -`
  if (failed) assert.match(stderr, /denied the request/)
  return failed ? stderr : null
}
