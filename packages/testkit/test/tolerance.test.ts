import { type Component, nodeKey, working, workWithout } from '@restate-preflight/core'
import { toleranceOf } from '@restate-preflight/core/host'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { clusterBuilder } from '../src/index.ts'
import { build, clusters, subsetsOf } from './random-clusters.ts'
import { componentsIn } from './what-if-clusters.ts'

describe('toleranceOf', () => {
  it('names the smallest sets of nodes that stop each part of the cluster', () => {
    expect(toleranceOf(componentsIn(clusterBuilder()))).toMatchObject({
      survives: 1,
      exact: true,
      subsystems: [
        {
          subsystem: 'metadata',
          survives: 1,
          stoppedBy: [
            ['N1', 'N2'],
            ['N1', 'N3'],
            ['N2', 'N3'],
          ],
        },
        { subsystem: 'logs', survives: 1 },
        { subsystem: 'partitions', survives: 1 },
        { subsystem: 'admin', survives: 2 },
        { subsystem: 'ingress', survives: 2 },
      ],
    })
  })

  it('is what is left while a node is down', () => {
    expect(toleranceOf(componentsIn(clusterBuilder().down('N3')))).toMatchObject({
      survives: 0,
      subsystems: [
        { subsystem: 'metadata', survives: 0, stoppedBy: [['N1'], ['N2']] },
        { subsystem: 'logs' },
        { subsystem: 'partitions' },
        { subsystem: 'admin', survives: 1 },
        { subsystem: 'ingress', survives: 1 },
      ],
    })
  })

  it('does not count on nodes that cannot reach each other', () => {
    const { survives, subsystems } = toleranceOf(componentsIn(clusterBuilder()), [[1, 3]])
    expect(survives).toBe(0)
    expect(subsystems[0]).toEqual({ subsystem: 'metadata', survives: 0, stoppedBy: [['N2']] })
  })

  it('finds what a trial of every set of nodes finds', async () => {
    await fc.assert(
      fc.property(clusters, fc.boolean(), (cluster, isCut) => {
        const { size, down, order } = cluster
        const running = Array.from({ length: size }, (_, index) => index + 1).filter(
          (id) => !down.includes(id),
        )
        const [from, to] = order.filter((id) => running.includes(id))
        const broken = isCut && from !== undefined && to !== undefined ? [[from, to] as const] : []
        const components = componentsIn(build(cluster))
        const sets = subsetsOf(running)
          .filter((set) => set.length > 0)
          .toSorted((a, b) => a.length - b.length || Number(a.join('')) - Number(b.join('')))
        for (const { subsystem, survives, stoppedBy } of toleranceOf(components, broken).subsystems) {
          const own = working(components).filter((one) => one.subsystem === subsystem)
          const fatal = sets.filter((set) => !workWithout(own, new Set(set), broken))
          const smallest = fatal.filter((set) => set.length === fatal[0]?.length)
          expect({ survives, stoppedBy }).toEqual({
            survives: (fatal[0]?.length ?? running.length + 1) - 1,
            stoppedBy: smallest.slice(0, 10).map((set) => set.map(nodeKey)),
          })
        }
      }),
      { numRuns: 100 },
    )
  })

  it('tries few of the 262,143 sets of 18 nodes if any one of them is enough', () => {
    const ids = Array.from({ length: 18 }, (_, index) => index + 1)
    const nodes = new Map(ids.map((id) => [id, 'ready'] as const))
    let trials = 0
    const fails: Component['fails'] = (up) => {
      trials++
      return ids.some((id) => up.has(id)) ? null : { kind: 'no-admin', detail: '' }
    }
    expect(toleranceOf([{ subsystem: 'admin', ids: [], nodes, uses: nodes, fails }]).survives).toBe(17)
    expect(trials).toBeLessThan(100)
  })
})
