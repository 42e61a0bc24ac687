import { expect, it } from 'vitest'
import type { Component, Readiness } from './component.ts'
import { largestSets } from './largest-sets.ts'
import { without, working, workWithout } from './without.ts'

/** Works as long as `needed` of these nodes run. */
const quorum = (
  needed: number,
  ids: readonly number[],
  states: Record<number, Readiness> = {},
): Component => {
  const nodes = new Map(ids.map((id) => [id, states[id] ?? 'ready']))
  return {
    subsystem: 'logs',
    ids: [],
    nodes,
    uses: nodes,
    fails: (up) =>
      ids.filter((id) => up.has(id)).length >= needed ? null : { kind: 'too-few-log-servers', detail: '' },
  }
}

const broken = quorum(2, [4, 5], { 5: 'down' })

it('waits only for the nodes that a component needs', () => {
  const components = [quorum(1, [1, 2], { 2: 'arriving' }), quorum(1, [1, 3, 4], { 4: 'arriving' })]
  expect(without(components, new Set([1]))).toMatchObject({
    answer: 'not-now',
    dependsOn: [{ subsystem: 'logs', node: 'N2' }],
  })
})

it('does not count a broken component as working', () => {
  const sound = quorum(2, [1, 2, 3])
  expect(working([sound, broken])).toEqual([sound])
})

it('lets a node stop although a component that does not use it is broken', () => {
  expect(workWithout([quorum(2, [1, 2, 3]), broken], new Set([1]))).toBe(true)
})

it('ignores the broken connections of the nodes that stop', () => {
  const connections = [
    [3, 1],
    [4, 2],
  ] as const
  expect(workWithout([quorum(3, [1, 2, 3, 4, 5])], new Set([1, 2]), connections)).toBe(true)
  expect(workWithout([quorum(3, [1, 2, 3, 4, 5])], new Set([1, 5]), connections)).toBe(false)
})

it('does without the nodes that have the most broken connections', () => {
  // N4 and N7 are cut off from two nodes each.
  const connections = [
    [2, 4],
    [3, 4],
    [5, 7],
    [6, 7],
  ] as const
  expect(workWithout([quorum(4, [1, 2, 3, 4, 5, 6, 7])], new Set([1]), connections)).toBe(true)
})

it('lists only the largest of the sets that it finds in a large cluster', () => {
  const others = Array.from({ length: 12 }, (_, index) => index + 2)
  // Either N1 stops, or all others do.
  const { sets, exact } = largestSets(others.map((id) => quorum(1, [1, id])))
  expect({ sets, exact }).toEqual({ sets: [others.map((id) => `N${id}`)], exact: false })
})
