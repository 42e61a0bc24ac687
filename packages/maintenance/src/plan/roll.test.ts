import { defineCheck, facts, type Snapshot } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { fiveNodes } from '../../test/five-nodes.ts'
import { rollThrough, type RollInput } from './roll.ts'

/** A cluster whose nodes restart by command. */
const clusterOf = (
  options: { readonly returns?: boolean; readonly version?: string } = {},
  healthy = clusterBuilder,
) => {
  const ids = healthy()
    .build()
    .nodes.flatMap(({ id }) => id ?? [])
  const generations = new Map(ids.map((id) => [id, 1]))
  const versions = new Map(ids.map((id) => [id, '1.7.12']))
  const down = new Set<string>()
  const catchingUp = new Set<number>()
  const snapshot = (): Snapshot => {
    const builder = healthy().change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => ({
        ...node,
        binaryVersion: versions.get(node.id) ?? null,
        currentGeneration: { id: node.id, generation: generations.get(node.id) ?? 1 },
      })),
    }))
    for (const [id, generation] of generations)
      builder.change(facts.ident, (ident) => ({ ...ident, nodeId: { id, generation } }), `N${id}`)
    for (const id of ids)
      builder.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) => {
            if (node.state === 'dead') return node
            const replayStatus = catchingUp.has(node.id) ? ('catching-up' as const) : ('active' as const)
            return {
              ...node,
              nodeId: { id: node.id, generation: generations.get(node.id) ?? 1 },
              partitions: node.partitions.map((replica) => ({ ...replica, replayStatus })),
            }
          }),
        }),
        `N${id}`,
      )
    for (const id of ids) builder.set(facts.settings, { 'worker.snapshots.destination': null }, `N${id}`)
    for (const node of down) builder.down(node)
    return builder.build()
  }
  const restarted: string[] = []
  return {
    restarted,
    down,
    catchingUp,
    versions,
    restart: async ({ id, plainId }: { readonly id: string; readonly plainId: number }) => {
      restarted.push(id)
      if (options.returns === false) down.add(id)
      else generations.set(plainId, (generations.get(plainId) ?? 0) + 1)
      versions.set(plainId, options.version ?? '1.7.12')
      return 0
    },
    source: { live: true, collect: async () => snapshot() },
  }
}

const roll = (cluster: ReturnType<typeof clusterOf>, input: Partial<RollInput> = {}) => {
  let nowMs = 0
  const saved: (readonly string[])[] = []
  const ended = rollThrough({
    source: cluster.source,
    checks: [],
    to: undefined,
    done: [],
    waitMs: 60_000,
    signal: new AbortController().signal,
    clock: {
      now: () => nowMs,
      random: () => 0.5,
      sleep: async (ms) => {
        nowMs += ms
      },
    },
    restart: cluster.restart,
    onDone: (done) => saved.push(done),
    onEvent: () => {},
    ...input,
  })
  return ended.then((rolled) => ({ ...rolled, saved }))
}

describe('a rolling restart', () => {
  it('restarts all nodes, and the leader of the metadata store last', async () => {
    const cluster = clusterOf()
    await expect(roll(cluster)).resolves.toMatchObject({
      done: ['N2', 'N3', 'N1'],
      left: [],
      stoppedBy: null,
      saved: [['N2'], ['N2', 'N3'], ['N2', 'N3', 'N1']],
    })
  })

  it('continues where an earlier run stopped', async () => {
    const cluster = clusterOf()
    await roll(cluster, { done: ['N2'] })
    expect(cluster.restarted).toEqual(['N3', 'N1'])
  })

  it('stops if a node does not come back', async () => {
    const cluster = clusterOf({ returns: false })
    const { stoppedBy, done } = await roll(cluster)
    expect({ stoppedBy, done }).toEqual({
      stoppedBy: 'n2 (N2) is unreachable: connection refused (waited 60.0 s)',
      done: [],
    })
    expect(cluster.restarted).toEqual(['N2'])
  })

  it.each([
    ['even if the others can do without it', fiveNodes, undefined, 5],
    ['even if a pause is accepted', clusterBuilder, 60_000, 2],
  ])('stops if a node fails that it restarted before, %s', async (_, healthy, downtimeMs, first) => {
    const cluster = clusterOf({}, healthy)
    const onDone = ([id = '']: readonly string[]) => cluster.down.add(id)
    const { stoppedBy, done } = await roll(cluster, { downtimeMs, onDone })
    expect({ stoppedBy, done }).toEqual({
      stoppedBy: `n${first} (N${first}) is unreachable: connection refused (waited 60.0 s)`,
      done: [`N${first}`],
    })
    expect(cluster.restarted).toEqual([`N${first}`])
  })

  it('is not complete if a node fails while the last one restarts', async () => {
    const cluster = clusterOf()
    const onDone = (done: readonly string[]) => done.length === 3 && cluster.down.add('N2')
    const { stoppedBy, done, left } = await roll(cluster, { onDone })
    expect({ stoppedBy, left }).toEqual({
      stoppedBy: 'n2 (N2) is unreachable: connection refused (waited 60.0 s)',
      left: [],
    })

    cluster.down.clear()
    await expect(roll(cluster, { done })).resolves.toMatchObject({ stoppedBy: null })
    expect(cluster.restarted).toEqual(['N2', 'N3', 'N1'])
  })

  it('is complete only when the last node is ready to serve', async () => {
    const cluster = clusterOf()
    const onDone = (done: readonly string[]) => done.length === 3 && cluster.catchingUp.add(1)
    const { stoppedBy, done } = await roll(cluster, { onDone })
    expect(stoppedBy).toBe('n1 (N1) is not ready to serve (waited 60.0 s)')

    const onEvent = () => cluster.catchingUp.clear()
    await expect(roll(cluster, { done, onEvent })).resolves.toMatchObject({ stoppedBy: null })
    expect(cluster.restarted).toEqual(['N2', 'N3', 'N1'])
  })

  it('is not stopped by a node that failed earlier, if the others can do without it', async () => {
    const cluster = clusterOf({ version: '1.8.1' }, fiveNodes)
    cluster.versions.set(5, '1.8.1')
    cluster.down.add('N5')
    const { stoppedBy, done } = await roll(cluster, { to: '1.8.1' })
    expect({ stoppedBy, done: done.toSorted() }).toEqual({ stoppedBy: null, done: ['N1', 'N2', 'N3', 'N4'] })
  })

  it('is complete with an accepted pause although a node that it did not restart is down', async () => {
    const cluster = clusterOf({ version: '1.8.1' }, fiveNodes)
    for (const id of [1, 2, 3, 4, 5]) cluster.versions.set(id, '1.8.1')
    cluster.down.add('N5')
    const { stoppedBy } = await roll(cluster, {
      to: '1.8.1',
      downtimeMs: 60_000,
      done: ['N1', 'N2', 'N3', 'N4'],
    })
    expect({ stoppedBy, restarted: cluster.restarted }).toEqual({ stoppedBy: null, restarted: [] })
  })

  it.each([
    ['first', 'N2', []],
    ['last', 'N1', ['N2', 'N3']],
  ])('does not pass over the %s node if it has crashed on the new version', async (_, id, before) => {
    const cluster = clusterOf({ version: '1.8.1' })
    let state = {}
    const input = {
      to: '1.8.1',
      onDone: (done: readonly string[], begun?: string) => (state = { done, begun }),
      restart: (node: Parameters<RollInput['restart']>[0]) => {
        if (node.id === id) cluster.down.add(id)
        return cluster.restart(node)
      },
    }
    await roll(cluster, input)
    const again = await roll(cluster, { ...input, ...state })
    expect(again.stoppedBy).toContain(`(${id}) is unreachable`)
    expect([again.done, again.left[0]?.id]).toEqual([before, id])

    cluster.down.clear()
    const { stoppedBy, done } = await roll(cluster, { ...input, ...state })
    expect({ stoppedBy, done }).toEqual({ stoppedBy: null, done: ['N2', 'N3', 'N1'] })
    expect(cluster.restarted).toEqual(done)
  })

  it('stops before a node that the cluster needs', async () => {
    const cluster = clusterOf()
    cluster.down.add('N3')
    const { stoppedBy, asked } = await roll(cluster)
    expect(stoppedBy).toMatch(/would lose its quorum/)
    expect(asked?.answer).toBe('no')
    expect(cluster.restarted).toEqual([])
  })

  it('restarts no node while one that stops may not start again', async () => {
    const check = defineCheck({
      id: 'test/guard',
      should: 'nodes can restart',
      facts: { configuration: facts.nodesConfiguration },
      messages: { damaged: { summary: 'A value is damaged', fix: ['Repair it.'], keepNodesRunning: true } },
      run: ({ report }) => report('damaged', {}),
    })
    const cluster = clusterOf()
    const { stoppedBy, asked } = await roll(cluster, { checks: [{ check, required: true, options: {} }] })
    expect(stoppedBy).toBe('a node that stops now may not start again, or may lose state: A value is damaged')
    expect(asked).toMatchObject({
      answer: 'no',
      nextSteps: [{ text: 'Repair it.' }, { text: 'To go ahead anyway, add --accept check:test/guard' }],
    })
    expect(cluster.restarted).toEqual([])
  })

  it.each([
    ['waits until it can read the metadata again', 2, { stoppedBy: null, left: [] }],
    [
      'stops if it cannot read the metadata',
      999,
      { stoppedBy: expect.stringContaining('the metadata could not be read'), asked: { answer: 'unknown' } },
    ],
  ])('%s', async (_, failures, rolled) => {
    const cluster = clusterOf()
    let reads = 0
    const unread = clusterBuilder().lose(facts.nodesConfiguration).build()
    const collect = async () => (reads++ < failures ? unread : cluster.source.collect())
    await expect(roll(cluster, { source: { live: true, collect } })).resolves.toMatchObject(rolled)
  })

  it('stops if the command fails', async () => {
    const cluster = clusterOf()
    await expect(roll(cluster, { restart: async () => 3 })).resolves.toMatchObject({
      stoppedBy: 'the command for n2 (N2) failed with exit code 3',
    })
  })

  it('reports an interruption instead of what an incomplete snapshot shows', async () => {
    const cluster = clusterOf()
    const interruption = new AbortController()
    const interrupt = () => {
      interruption.abort()
      for (const node of ['N1', 'N2', 'N3']) cluster.down.add(node)
    }
    const { signal } = interruption
    await expect(roll(cluster, { signal, onDone: interrupt })).resolves.toMatchObject({
      stoppedBy: 'it was interrupted',
      done: ['N2'],
      left: [{ id: 'N3' }, { id: 'N1' }],
    })
  })

  it('reports an interruption while it waits for a yes', async () => {
    const cluster = clusterOf()
    cluster.down.add('N3')
    const interruption = new AbortController()
    const { signal } = interruption
    await expect(roll(cluster, { signal, onEvent: () => interruption.abort() })).resolves.toMatchObject({
      stoppedBy: 'it was interrupted',
      asked: null,
    })
  })

  it('names the node whose command was interrupted', async () => {
    const interruption = new AbortController()
    const restart = async () => {
      interruption.abort()
      return 130
    }
    await expect(roll(clusterOf(), { signal: interruption.signal, restart })).resolves.toMatchObject({
      stoppedBy: 'it was interrupted while n2 (N2) restarted',
      done: [],
    })
  })

  it('upgrades a node again that was rolled back after an earlier run', async () => {
    const cluster = clusterOf({ version: '1.8.1' })
    const { done } = await roll(cluster, { to: '1.8.1', done: ['N2'] })
    expect(done.toSorted()).toEqual(['N1', 'N2', 'N3'])
    expect(cluster.restarted).toContain('N2')
  })

  it('skips nodes that run the new version already, and stops if a node keeps the old one', async () => {
    const upgraded = clusterOf({ version: '1.8.1' })
    await expect(roll(upgraded, { to: '1.8.1' })).resolves.toMatchObject({ stoppedBy: null })
    await expect(roll(upgraded, { to: '1.8.1' })).resolves.toMatchObject({ done: [], left: [] })
    await expect(roll(clusterOf(), { to: '1.8.1' })).resolves.toMatchObject({
      stoppedBy: 'n2 (N2) still runs 1.7.12 (waited 60.0 s)',
    })
  })
})
