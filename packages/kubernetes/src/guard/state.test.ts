import { expect, it } from 'vitest'
import { entry, nowMs } from '../../test/guard-objects.ts'
import { pauseAfter } from './follow-up.ts'
import { emptyState, parseState, withApproval, withUpdates, withWaiting } from './state.ts'

/** Never change this text: during an upgrade, a new guard reads what the old one wrote. */
const version1 =
  '{"version":1,"sequence":7,"approvals":[{"pod":"restate-2","uid":"restate-2-first","at":"2026-01-05T11:59:50.000Z"}],"waiting":[{"pod":"restate-1","uid":"restate-1-first","at":"2026-01-05T12:00:00.000Z"}]}'

it('reads version 1', () => {
  expect(parseState(version1, 'own')).toEqual({
    version: 1,
    sequence: 7,
    approvals: [entry(2, 10)],
    waiting: [entry(1)],
  })
})

it.each(['', '[]', version1.replace('"version":1', '"version":2'), version1.replace('2026-01', 'January')])(
  'refuses %j',
  (text) => {
    expect(() => parseState(text, 'own')).toThrow(expect.objectContaining({ code: 'RP1271' }))
  },
)

it('counts only approvals in the sequence, and keeps one entry for each pod', () => {
  const waiting = withWaiting(withWaiting(emptyState, entry(1, 5)), entry(1, 4))
  expect(waiting).toEqual({ ...emptyState, waiting: [entry(1, 4)] })
  expect(withApproval(withApproval(waiting, entry(1, 3)), entry(1))).toEqual({
    ...emptyState,
    sequence: 2,
    approvals: [entry(1)],
  })
})

it('keeps an approval that was renewed after it seemed to have ended', () => {
  const state = { ...emptyState, approvals: [entry(0, 50), entry(1)] }
  expect(
    withUpdates(state, {
      approvals: [
        [entry(0, 50), null],
        [entry(1, 50), null],
      ],
      waiting: [],
    }).approvals,
  ).toEqual([entry(1)])
})

it.each([
  [0, 2_000],
  [60, 6_000],
  [3_600, 15_000],
])('a deletion that has waited %d s is checked again after %d ms', (seconds, ms) => {
  expect(pauseAfter({ ...emptyState, waiting: [entry(1, seconds)] }, nowMs)).toBe(ms)
})
