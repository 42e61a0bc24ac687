import assert from 'node:assert/strict'
import { until } from '@restate-preflight/local-cluster/harness'
import { startRestate, untilSettled } from '../restate.ts'
import { type Day, denialOf, installChartWith } from './day.ts'

/** Without PostgreSQL, the guard still knows of damage that only the history of `serve` shows, also while `serve` is down. */
export const lostFeatures: Day = async (stage, service) => {
  await startRestate(stage, '1.8.1', service)
  await installChartWith(stage, 'serve.persistence.enabled=false')
  const readShared = () =>
    stage.kubectl('get', 'configmap', 'restate-preflight-last-run', '-o', 'jsonpath={.binaryData}')
  await until('serve has shared a run', async () => (await readShared()) !== '')
  await untilSettled(stage)
  await stage.kubectl('scale', 'deployment', 'restate-preflight-serve', '--replicas=0')

  const metadata = (...args: readonly string[]) =>
    stage.kubectl('exec', 'restate-0', '--', 'restatectl', 'metadata', ...args, '-k', 'nodes_config')
  const setFeatures = async (value: unknown): Promise<void> => {
    await metadata('patch', '-p', JSON.stringify([{ op: 'add', path: '/features', value }]))
    await stage.preflight('wait', '--for', 'consistency/cache-matches-store')
  }
  const { features } = JSON.parse(await metadata('get')) as { readonly features: readonly string[] }
  assert.notDeepEqual(features, [])
  await setFeatures([])
  const denial = await denialOf(stage, 'delete', 'pod', 'restate-1', '--dry-run=server')
  assert.match(denial ?? 'The guard lets the pod stop.', /accept=check:consistency\/features-kept/)

  await setFeatures(features)
  await untilSettled(stage)
  return 'The guard denies a stop until the features are back.'
}
