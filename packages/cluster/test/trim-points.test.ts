import { facts } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { simulate, type SimulationOptions } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { clusterAt } from './support/collecting.ts'

const readAll = async (options: SimulationOptions) => {
  await using simulated = await simulate({ partitions: 3, ...options })
  await using cluster = clusterAt(simulated.addresses.slice(0, 1))
  const snapshot = await cluster.collect({ needs: new Set([facts.trimPoint.id]) })
  const asked = [...simulated.asked()].filter(([path]) => path.includes('ClusterCtrlSvc'))
  return {
    trimPoints: ['0', '1', '2'].map((id) => factOf(snapshot, facts.trimPoint, id)),
    asked: Object.fromEntries(asked.map(([path, times]) => [path.replace(/.*\//, ''), times])),
  }
}

describe('the trim points of logs', () => {
  it('are read with one query', async () => {
    const { trimPoints, asked } = await readAll({})
    expect(trimPoints).toMatchObject([{ value: '0' }, { value: '0' }, { value: '0' }])
    expect(asked).toEqual({ Query: 1 })
  })

  it('are read with one query from a large cluster too', { timeout: 60_000 }, async () => {
    const { asked } = await readAll({ nodes: 1, partitions: 20_001 })
    expect(asked).toEqual({ Query: 1 })
  })

  it('are read one by one from 1.6.2, which has no table of loglets', async () => {
    const { trimPoints, asked } = await readAll({ version: '1.6.2' })
    expect(trimPoints).toMatchObject([{ value: '0' }, { value: '0' }, { value: '0' }])
    expect(asked).toEqual({ Query: 1, DescribeLog: 3 })
  })
})
