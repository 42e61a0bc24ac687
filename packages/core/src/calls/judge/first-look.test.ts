import { expect, it } from 'vitest'
import type { CallGroup } from '../../model/index.ts'
import { lateGroups } from './first-look.ts'

const group = (state: CallGroup['state'], count: number, seconds: number): CallGroup => ({
  service: 'Cart',
  handler: 'add',
  deployment: 'dp_1',
  example: 'inv_1',
  state,
  count,
  started: [600, 30],
  changed: [600, 30],
  seconds,
})

it('takes a call as late although earlier calls have timed out after a longer time', () => {
  const timedOut = { ...group('failed', 5, 120), error: { status: 408, reason: 'timed out', kind: 0 } }
  const open = group('running', 1, 30)
  expect(lateGroups([group('succeeded', 100, 0), timedOut, open], Infinity)).toContain(open)
})
