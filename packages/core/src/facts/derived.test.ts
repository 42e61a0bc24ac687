import { describe, expect, it } from 'vitest'
import { derived, derivedFromAll, logWithId, replicasIn } from './derived.ts'
import type { ClusterStateView, Logs, ReplicaView } from '../model/index.ts'

describe('a value that is derived from a fact', () => {
  it('is computed once for each value, even if the result is undefined', () => {
    const asked: object[] = []
    const length = derived((value: readonly number[]) => {
      asked.push(value)
      return value.length === 0 ? undefined : value.length
    })
    const [empty, two] = [[], [1, 2]]
    expect([length(empty), length(two), length(empty), length(two)]).toEqual([undefined, 2, undefined, 2])
    expect(asked).toEqual([empty, two])
  })

  it('is computed again for a list of values only if one of them differs', () => {
    let calls = 0
    const sum = derivedFromAll((values: readonly { readonly size: number }[]) => {
      calls += 1
      return values.reduce((total, { size }) => total + size, 0)
    })
    const [one, two, four] = [{ size: 1 }, { size: 2 }, { size: 4 }]
    expect([[one, two], [one, two], [one, four], [one], []].map(sum)).toEqual([3, 3, 5, 1, 0])
    expect(calls).toBe(4)
  })

  it('finds a log by the ID of a target, and the first of two with the same ID', () => {
    const log = (id: number, baseLsn: string) => ({
      id,
      chain: [{ baseLsn, index: 0, createdAt: null, loglet: { kind: 'local' as const, params: '' } }],
    })
    const logs: Logs = {
      version: 1,
      defaultProvider: { kind: 'local' },
      logs: [log(3, '1'), log(3, '2')],
      modifiedAt: null,
    }
    expect(logWithId(logs, '3')).toBe(logs.logs[0])
    expect(logWithId(logs, '4')).toBeUndefined()
  })

  it('finds the replicas of a partition in the order of the nodes, and none on dead nodes', () => {
    const replica = (partitionId: number) => ({ partitionId }) as ReplicaView
    const alive = (id: number, ...partitions: readonly ReplicaView[]) => ({
      ...{ state: 'alive' as const, id, nodeId: { id, generation: 1 } },
      ...{ lastHeartbeatAt: null, uptimeSeconds: 1, partitions },
    })
    const view: ClusterStateView = {
      refreshedAgoMs: 1,
      nodes: [
        alive(2, replica(7), replica(8)),
        { state: 'dead', id: 3, lastSeenAliveAt: null },
        alive(4, replica(7)),
      ],
    }
    expect(replicasIn(view, 7).map(({ node }) => node.id)).toEqual([2, 4])
    expect(replicasIn(view, 8).map(({ replica: found }) => found)).toEqual([replica(8)])
    expect(replicasIn(view, 9)).toEqual([])
  })
})
