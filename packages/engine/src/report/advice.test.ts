import { describe, expect, it } from 'vitest'
import { errorRecord, type NodeState } from '@restate-preflight/core'
import { meaningOf } from '@restate-preflight/core/host'
import { adviceIn } from './build-report.ts'

const lost = 'http://10.0.0.3:5122'
const nodes = [
  { key: 'N1', id: 1, name: 'n1', address: 'http://10.0.0.1:5122', registered: true },
  { key: lost, id: null, name: null, address: lost, registered: false },
]
const states = new Map<string, { readonly state: NodeState; readonly because: string }>([
  ['N1', { state: 'serving', because: '' }],
  [lost, { state: 'orphan', because: '' }],
])
const advise = adviceIn({ nodes }, { state: 'degraded', nodes: states })

describe('the steps that a report has for an error', () => {
  it('are those for the node that the error is about', () => {
    const { actions } = advise(errorRecord('RP4001', { target: lost }))
    expect(actions).toEqual(meaningOf('RP4001', { cluster: 'degraded', node: 'orphan' }).actions)
    expect(actions).toEqual([{ text: expect.stringMatching(/^Do not provision it/) }])
  })

  it('are found by the address of a node as well as by its ID', () => {
    const wanted = meaningOf('RP4011', { cluster: 'degraded', node: 'serving' }).actions
    for (const target of ['N1', 'http://10.0.0.1:5122']) {
      expect(advise(errorRecord('RP4011', { target })).actions).toEqual(wanted)
    }
  })

  it('are those for the cluster if the error is not about a known node', () => {
    const wanted = meaningOf('RP4003', { cluster: 'degraded' }).actions
    for (const target of [null, 'http://10.0.0.9:5122', 'nodes_config']) {
      expect(advise(errorRecord('RP4003', { target })).actions).toEqual(wanted)
    }
  })

  it('are those of the error if it has any', () => {
    const fix = { text: 'Restart N1:', command: 'restart N1' }
    expect(advise(errorRecord('RP4003', { fix })).actions).toEqual([fix])
  })
})
