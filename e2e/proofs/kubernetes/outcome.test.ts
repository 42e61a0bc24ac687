import { describe, expect, it } from 'vitest'
import { type Handover, isUnsafe, type Outcome, violationsOf } from './outcome.ts'

const safe: Handover = { pod: 'restate-0', answer: 'yes', reason: '', othersRunning: 2 }
const good: Outcome = {
  handovers: [safe],
  withoutMetadataMs: 2_000,
  withoutMetadataBeforeMs: 500,
  calls: 100,
  unanswered: 0,
  longestCallMs: 3_000,
  durationMs: 30_000,
}

describe('a step with the guard', () => {
  it.each<[Partial<Outcome>, readonly string[]]>([
    [{}, []],
    [{ handovers: [] }, ['no pod stopped']],
    [
      { handovers: [safe, { ...safe, answer: 'not now' }] },
      ['restate-0 stopped while can-i answered not now'],
    ],
    [{ handovers: [{ ...safe, answer: 'unknown' }] }, ['restate-0 stopped while can-i answered unknown']],
    [
      { handovers: [{ ...safe, othersRunning: 1 }] },
      ['restate-0 stopped although the metadata quorum needed it'],
    ],
    [{ handovers: [{ ...safe, answer: null }] }, []],
    [
      { handovers: [{ ...safe, answer: null, othersRunning: 1 }] },
      ['restate-0 stopped although the metadata quorum needed it'],
    ],
    [{ withoutMetadataMs: 12_000 }, ['the metadata store was silent for 12.0 s']],
    [{ calls: 0 }, ['no call was made']],
    [{ unanswered: 2 }, ['2 calls got no answer']],
  ])('with %j has the violations %j', (change, violations) => {
    expect(violationsOf({ ...good, ...change })).toEqual(violations)
  })
})

it('an unknown answer does not show that a step without the guard is unsafe', () => {
  const answers = ['yes', 'no', 'not now', 'unknown'] as const
  expect(answers.filter((answer) => isUnsafe({ ...safe, answer }))).toEqual(['no', 'not now'])
})
