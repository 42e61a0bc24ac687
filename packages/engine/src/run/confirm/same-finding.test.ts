import type { FindingDraft } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { isSameFinding } from './same-finding.ts'

const draft = (data: FindingDraft['data'], details: Partial<FindingDraft> = {}): FindingDraft => ({
  message: 'behind',
  key: null,
  texts: { summary: 'behind' },
  data,
  severity: 'high',
  targets: [],
  magnitude: 1,
  evidence: [],
  follows: [],
  ...details,
})

describe('a finding that is checked again', () => {
  it('is the same if it has the same message and key', () => {
    const check = { unchanged: [], isOneProblem: false }
    expect(isSameFinding(check, draft({ n: 1 }), draft({ n: 2 }))).toBe(true)
    expect(isSameFinding(check, draft({}), draft({}, { message: 'ahead' }))).toBe(false)
    expect(isSameFinding(check, draft({}, { key: 'a' }), draft({}, { key: 'b' }))).toBe(false)
  })

  it('is the same with another message if all messages are about one problem', () => {
    const check = { unchanged: [], isOneProblem: true }
    expect(isSameFinding(check, draft({}), draft({}, { message: 'ahead' }))).toBe(true)
  })

  it('is a different one if a value has changed that shows progress', () => {
    const check = { unchanged: ['epoch', 'nodes'], isOneProblem: false }
    const earlier = draft({ epoch: 7, nodes: ['N1', 'N2'], age: 1 })
    expect(isSameFinding(check, earlier, draft({ epoch: 7, nodes: ['N1', 'N2'], age: 9 }))).toBe(true)
    expect(isSameFinding(check, earlier, draft({ epoch: 8, nodes: ['N1', 'N2'], age: 9 }))).toBe(false)
    expect(isSameFinding(check, earlier, draft({ epoch: 7, nodes: ['N1'], age: 9 }))).toBe(false)
  })

  it.each([
    ['90', '100', true],
    [99, 100, true],
    ['100', '100', false],
    ['9007199254740993', '9007199254740992', false],
    ['9007199254740992', '9007199254740993', true],
    ['none', '100', true],
  ])('with progress %s towards %s is the same: %s', (at, goal, isSame) => {
    const check = { unchanged: [], isOneProblem: false, lag: { at: 'applied', goal: 'tail' } }
    const [earlier, later] = [draft({ applied: 1, tail: goal }), draft({ applied: at, tail: '999' })]
    expect(isSameFinding(check, earlier, later)).toBe(isSame)
  })
})
