import { expect, it } from 'vitest'
import { type ChildRow, countChildren } from './child-calls.ts'

const child = (id: string, parent: string, fields: Partial<ChildRow> = {}): ChildRow => ({
  id,
  parent,
  service: 'Order',
  handler: 'run',
  status: 'paused',
  is_delayed: false,
  ...fields,
})

it('counts the children of children for each group of parents', () => {
  const rows = [
    child('stock', 'first'),
    child('reminder', 'second', { is_delayed: true }),
    child('expiry', 'stock', { service: 'Stock', status: 'suspended', is_delayed: true }),
  ]
  expect(countChildren(rows)).toMatchObject([
    { service: 'Order', status: 'paused', count: 2, delayedSends: 2, otherCalls: 1 },
    { service: 'Stock', status: 'suspended', count: 1, delayedSends: 1, otherCalls: 0 },
  ])
})

it('does not count a child that is among the parents itself', () => {
  const rows = [child('inner', 'outer'), child('reminder', 'inner', { is_delayed: true })]
  expect(countChildren(rows)).toMatchObject([{ count: 2, delayedSends: 1, otherCalls: 0 }])
})
