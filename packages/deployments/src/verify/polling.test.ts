import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { calls, some } from '@restate-preflight/engine/test/traffic'
import { failingCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { hang, limited, poll, retry } from '../../test/agreement/parts.ts'
import { fresh, old, released, type Scene, verified } from '../../test/releases.ts'

const queued = { ...hang, open: 'behind-failure' } as const
const notReady = { ...retry, error: '[425] not ready' }

/** The problems that `check` has, and the exit code of `verify`, if one call has been retried for a minute. */
const judged = async (scene: Scene, retried: Parameters<typeof failingCalls>[0] = {}) => {
  const cluster = released(scene).set(facts.failingCalls, [
    failingCalls({ deployment: 'dp_2', code: 'RT0007', oldestSeconds: 59, ...retried }),
  ])
  const { outages } = lifecycleOf(cluster.build())
  return [outages.map(({ problem }) => problem), (await verified([cluster], { forMs: 0 })).exitCode]
}

it('lets calls wait behind a call that polls within its duration', async () => {
  const all = [calls(1, [0, 2], retry), fresh(5, queued)]
  expect(await judged({ calls: all, ...limited({ durationSeconds: 1_200 }) })).toEqual([[], 3])
  expect(await judged({ calls: all })).toEqual([['all calls to Cart/add are stuck'], 1])
})

it('lets calls wait behind a call that polls as one in ten always did', async () => {
  const usual = (index: number) => (index % 10 === 0 ? { ...poll, takes: 50 } : { takes: 30 })
  const all = [calls(200, [-900, -100], usual), calls(1, [0, 2], retry), fresh(5, queued)]
  expect(await judged({ calls: all })).toEqual([[], 3])
})

it('does not let a polling handler hide the standing queue of another one', async () => {
  const all = [old(200), calls(1, [0, 2], { ...notReady, handler: 'watch' }), fresh(60, some(1, 2, queued))]
  expect(await judged({ calls: all }, { handler: 'watch', isPolling: true })).toEqual([
    ['many calls to Cart/add are stuck'],
    1,
  ])
})
