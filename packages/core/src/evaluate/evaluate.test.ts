import { describe, expect, it } from 'vitest'
import { base, error, outcomeOf, outcomeOfJavaScript, outcomesOf, type Run } from '../../test/outcomes.ts'
import { defineCheck } from '../checks/check.ts'

describe('what `run` does', () => {
  it('passes if it reports nothing, and finds what it reports', () => {
    expect(outcomeOf(() => {})).toEqual({ kind: 'pass' })
    expect(outcomeOf(({ report }) => report('too large'))).toMatchObject({ kind: 'finding' })
  })

  it('is an error, not a pass, if it is asynchronous', async () => {
    const mistake = error('RP7003', /^test\/small: `run` is asynchronous; it must be synchronous$/)
    expect(outcomeOfJavaScript(async () => {})).toEqual(mistake)
    expect(
      outcomeOfJavaScript(async ({ facts }) => {
        // This promise rejects, and the check does not await it.
        void facts!['quota']
      }),
    ).toEqual(mistake)
    expect(
      outcomeOfJavaScript(async () => {
        throw new Error('later')
      }),
    ).toEqual(mistake)
  })

  it('is an error, not a pass, if it is a generator', () => {
    const generator = function* () {
      yield 'too large'
    }
    expect(outcomeOfJavaScript(generator)).toEqual(error('RP7003', /`run` is a generator; remove the \*/))
  })

  it.each([false, null, 'too large', [{ summary: 'too large' }]])('is an error if it returns %j', (value) => {
    expect(outcomeOfJavaScript(() => value)).toEqual(error('RP7003', /`run` returned a value/))
  })

  it('is an error that names file and line if it throws an exception', () => {
    const outcome = outcomeOf(() => {
      throw new Error('boom')
    })
    expect(outcome).toEqual(error('RP7001', /^test\/small: boom \(evaluate\.test\.ts:\d+\)$/))
  })

  it('cannot report after it has returned, because the check has already passed', () => {
    let later = () => {}
    const outcome = outcomeOf(({ report }) => {
      later = () => report('too large')
    })
    expect(outcome).toEqual({ kind: 'pass' })
    expect(later).toThrow('test/small: it called `report` after `run` had returned')
  })

  it('is an error if it reports without end', () => {
    const outcome = outcomeOf(({ report }) => {
      for (;;) report('again')
    })
    expect(outcome).toEqual(error('RP7003', /more than 10000 findings for one target/))
  })
})

describe('a finding that is reported as a text', () => {
  it('has the texts, the severity of the check and the current target', () => {
    const [first, second] = draftsOf(({ report }) => {
      report('too large', { details: 'It has 7 B.', impact: 'It is slow.', fix: 'Delete something.' })
      report('too large')
    })
    expect(first).toMatchObject({
      message: 'reported',
      key: null,
      data: { summary: 'too large', details: 'It has 7 B.', impact: 'It is slow.' },
      texts: { fix: ['Delete something.'] },
      severity: 'medium',
      targets: [{ kind: 'cluster', id: 'cluster' }],
      magnitude: 1,
    })
    expect(second).toMatchObject({ data: { details: '', impact: '' }, texts: { fix: [] } })
  })

  it('has a key if it is given one', () => {
    const drafts = draftsOf(({ report }) => {
      report('too old', { key: 'dp_1', severity: 'high', fix: ['Stop it.', { text: 'Run', command: 'rm' }] })
    })
    expect(drafts).toMatchObject([
      { key: 'dp_1', severity: 'high', texts: { fix: ['Stop it.', { text: 'Run', command: 'rm' }] } },
    ])
  })

  it.each([
    ['no title', [''], /the first argument of `report` must be a text/],
    ['an object', [{ title: 'too large' }], /the first argument of `report` must be a text/],
    ['details that are an object', ['too large', { details: {} }], /details must be a text/],
    ['a key that is a number', ['too large', { key: 3 }], /key must be a non-empty text/],
    ['an empty key', ['too large', { key: '' }], /key must be a non-empty text/],
    ['an undefined key', ['too large', { key: undefined }], /key must be a non-empty text/],
    ['a fix without a text', ['too large', { fix: { command: 'rm' } }], /fix must be a text or a list/],
    ['IDs as targets', ['too large', { targets: ['N1'] }], /targets must be a list of targets/],
  ])('is an error for %s', (_, parts, message) => {
    const outcome = outcomeOf(({ report }) => (report as (...parts: unknown[]) => void)(...parts))
    expect(outcome).toEqual(error('RP7001', message))
  })

  const draftsOf = (run: Run) => {
    const outcome = outcomeOf(run)
    return outcome?.kind === 'finding' ? outcome.drafts : []
  }
})

describe('a finding that is reported with the ID of a message', () => {
  const check = (run: (report: (...parts: unknown[]) => void) => void) =>
    defineCheck({
      ...base,
      messages: { large: { summary: 'it has {bytes} B', fix: [{ text: 'Run', command: 'rm {file}' }] } },
      run: ({ report }) => run(report as (...parts: unknown[]) => void),
    })

  it('has the texts of the message and the given values', () => {
    const outcomes = outcomesOf(check((report) => report('large', { bytes: 7, file: 'a' }, { key: 'a' })))
    expect(outcomes).toMatchObject([
      {
        drafts: [
          {
            message: 'large',
            key: 'a',
            data: { bytes: 7, file: 'a' },
            texts: { summary: 'it has {bytes} B' },
          },
        ],
      },
    ])
  })

  it.each([
    ['an unknown message', ['huge', {}], /has no message "huge"/],
    ['a missing value', ['large', { bytes: 7 }], /the message "large" has no value for \{file\}/],
    [
      'an unknown severity',
      ['large', { bytes: 7, file: 'a' }, { severity: 'urgent' }],
      /severity must be one of info, low, medium, high, critical, not "urgent"/,
    ],
    ['a misspelled severity', ['large', { bytes: 7, file: 'a' }, { severty: 'high' }], /no property severty/],
    ['a misplaced severity', ['large', { bytes: 7, file: 'a', severity: 'high' }], /belongs in the third/],
  ] as const)('is an error that names file and line for %s', (_, parts, message) => {
    const [outcome] = outcomesOf(check((report) => report(...parts)))
    expect(outcome).toEqual(error('RP7001', message))
    expect(outcome).toEqual(error('RP7001', /\(evaluate\.test\.ts:\d+\)$/))
  })
})

describe('a check that ends early', () => {
  it('is unknown or does not apply, whatever it reported before', () => {
    expect(
      outcomeOf(({ report, unknown }) => {
        report('too large')
        unknown('not readable')
      }),
    ).toMatchObject({ kind: 'unknown', error: { code: 'RP6004', message: 'not readable' } })
    expect(outcomeOf(({ notApplicable }) => notApplicable('it has no disk'))).toEqual({
      kind: 'skipped',
      reason: 'it has no disk',
    })
  })
})
