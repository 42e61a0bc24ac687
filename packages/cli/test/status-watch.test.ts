import type { ClusterState, NodeState } from '@restate-preflight/core'
import type { AllClustersStatus, StatusReport } from '@restate-preflight/engine'
import { describe, expect, it } from 'vitest'
import { statusChanges } from '../src/commands/status/changes.ts'
import { frameOf, openScreen } from '../src/commands/status/screen.ts'

const report = (state: ClusterState, n2: NodeState, problem: string | null = null) =>
  ({
    run: { cluster: 'shop' },
    cluster: {
      lifecycle: { state },
      impact: { problem },
      nodes: [
        { id: 'N1', name: 'n1', state: 'serving' },
        { id: 'N2', name: 'n2', state: n2 },
      ],
    },
  }) as unknown as StatusReport

const texts = (...[before, after]: Parameters<typeof statusChanges>) =>
  statusChanges(before, after).map(({ text }) => text)

describe('the changes of a status', () => {
  const before = report('serving', 'serving')
  const after = report('degraded', 'unreachable', '1 of 4 partitions is stalled')

  it('are the states of the cluster and of its nodes', () => {
    expect(texts(before, before)).toEqual([])
    expect(texts(before, after)).toEqual([
      'cluster serving → degraded (1 of 4 partitions is stalled)',
      'n2 (N2) serving → unreachable',
    ])
  })

  it('include a node that was removed', () => {
    const without = { ...before, cluster: { ...before.cluster, nodes: before.cluster.nodes.slice(0, 1) } }
    expect(texts(before, without)).toEqual(['n2 (N2) serving → not listed'])
    expect(texts(without, without)).toEqual([])
  })

  it('have the name of the cluster if there are several', () => {
    const all = (only: StatusReport) => ({ reports: [only] }) as unknown as AllClustersStatus
    expect(texts(all(before), all(report('serving', 'starting')))).toEqual([
      'shop: n2 (N2) serving → starting',
    ])
  })
})

const escape = String.fromCharCode(27)

describe('the screen', () => {
  const shown = (text: string, columns: number, rows: number) =>
    frameOf(text, { columns, rows }).replaceAll(`${escape}[K`, '').split('\n')

  it('shows the lines that fit, and that there are more', () => {
    expect(shown('a\nb\nc\n', 10, 4)).toEqual(['a', 'b', 'c'])
    expect(shown('a\nb\nc\nd\n', 10, 4)).toEqual(['a', 'b', 'c', '…'])
    expect(shown('long line\nb\nc\n', 5, 4)).toEqual(['long line', 'b', '…'])
  })

  it('does not erase the last character of a line that fills the row', () => {
    expect(frameOf('12345\n1234', { columns: 5, rows: 4 })).toBe(`12345\n1234${escape}[K`)
  })

  it('prints the last text below the command, and nothing if there was none', () => {
    const written: string[] = []
    const terminal = { columns: 10, rows: 4, write: (text: string) => written.push(text) }
    openScreen(terminal)[Symbol.dispose]()
    expect(written).toEqual([])
    const screen = openScreen(terminal)
    screen.show('first\n')
    screen.show('last\n')
    screen[Symbol.dispose]()
    expect(written.at(-1)).toBe(`${escape}[?25h${escape}[?1049llast\n`)
  })
})
