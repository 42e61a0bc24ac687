import { describe, expect, it } from 'vitest'
import { defineCheck, type Check, type CheckDefinition } from '../check.ts'
import { errorRecord } from '../error/index.ts'
import { declareFact, type Fact } from '../fact.ts'
import type { Lifecycle } from '../lifecycle/state.ts'
import { snapshotFormat, snapshotSchemaVersion, type Snapshot } from '../snapshot.ts'
import { evaluateCheck } from './evaluate.ts'
import type { EvaluationInput, Outcome } from './outcome.ts'

const at = '2026-01-01T00:00:00.000Z'
const size = declareFact<{ readonly bytes: number }, 'cluster'>({
  id: 'test.size',
  per: 'cluster',
  summary: '',
})
const load = declareFact<number, 'node'>({ id: 'test.load', per: 'node', summary: '' })
const quota = declareFact<number, 'cluster'>({ id: 'test.quota', per: 'cluster', summary: '' })

const collected = (value: unknown): Fact<unknown> => ({ status: 'collected', value, node: null, readAt: at })
const refused = errorRecord('RP2101', { target: 'N2', message: 'N2 refused the connection' })
const unavailable: Fact<unknown> = { status: 'unavailable', error: refused, askedAt: at, gaveUpAt: at }

const node = (id: number) => ({
  key: `N${id}`,
  id,
  name: `n${id}`,
  address: `http://n${id}:5122`,
  registered: true,
})

/** The load of N2 and the quota are unavailable. */
const snapshot: Snapshot = {
  format: snapshotFormat,
  schemaVersion: snapshotSchemaVersion,
  takenAt: at,
  endedAt: at,
  addresses: ['http://n1:5122'],
  nodes: [node(1), node(2)],
  facts: {
    'test.size': { cluster: collected({ bytes: 7 }) },
    'test.load': { N1: collected(3), N2: unavailable },
    'test.quota': { cluster: unavailable },
  },
  cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
}

const lifecycle: Lifecycle = {
  state: 'serving',
  because: 'all nodes are serving',
  waitsFor: [],
  nextSteps: [],
  nodes: new Map(),
  settling: false,
  transitions: [],
}

const outcomesOf = (check: Check, input: Partial<EvaluationInput> = {}): readonly Outcome[] =>
  evaluateCheck(check, { snapshot, lifecycle, options: {}, ...input }).map(({ outcome }) => outcome)

const base = { id: 'test/small', should: 'the cluster is small', facts: { size, load, quota } } as const
type Run = CheckDefinition<typeof base.facts, Record<never, never>, Record<never, never>, 'cluster'>['run']

/** The outcome of a check for the whole cluster. */
const outcomeOf = (run: Run): Outcome | undefined => outcomesOf(defineCheck({ ...base, run }))[0]

/** The same for a check that declares that it does not need the load of every node. */
const tolerantOutcomeOf = (run: Run): Outcome | undefined =>
  outcomesOf(defineCheck({ ...base, absence: { handled: ['load'] }, run }))[0]

/** The outcome of a check in JavaScript, without compiler errors. */
const outcomeOfJavaScript = (run: (context: Record<string, never>) => unknown): Outcome | undefined =>
  outcomeOf(run as unknown as Run)

const error = (code: string, message: RegExp) => ({
  kind: 'error',
  error: expect.objectContaining({ code, target: 'test/small', message: expect.stringMatching(message) }),
})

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
    expect(outcome).toEqual(error('RP7003', /more than 100 findings for one target/))
  })
})

describe('facts', () => {
  it('are the value for the cluster or the target, or a map', () => {
    const perCluster = outcomeOf(({ facts, report }) => report(`${facts.size.bytes} B`))
    expect(perCluster).toMatchObject({ drafts: [{ data: { summary: '7 B' } }] })
    const perNode = defineCheck({
      ...base,
      per: 'node',
      run: ({ facts, report, target }) => report(`${target.id} has ${facts.load} of ${facts.size.bytes}`),
    })
    expect(outcomesOf(perNode)).toMatchObject([
      { drafts: [{ data: { summary: 'N1 has 3 of 7' } }] },
      { kind: 'unknown', error: refused },
    ])
    const ofAll = { ...snapshot, facts: { 'test.load': { N1: collected(3), N2: collected(4) } } }
    const all = defineCheck({ ...base, run: ({ facts, report }) => report([...facts.load].join(' ')) })
    expect(outcomesOf(all, { snapshot: ofAll })).toMatchObject([
      { drafts: [{ data: { summary: 'N1,3 N2,4' } }] },
    ])
  })

  it('make the target unknown if one could not be read, also if the check catches the exception', () => {
    const unknown = { kind: 'unknown', error: refused }
    expect(outcomeOf(({ facts }) => void facts.load)).toEqual(unknown)
    expect(
      outcomeOf(({ facts, report }) => {
        try {
          void facts.quota
        } catch {
          report('no quota')
        }
      }),
    ).toEqual(unknown)
  })

  it('are an error that names file and line if they are not declared', () => {
    const undeclared = error(
      'RP7001',
      /uses the fact "sise" without declaring it in `facts` \(evaluate\.test\.ts:\d+\)$/,
    )
    expect(outcomeOfJavaScript(({ facts }) => void facts!['sise'])).toEqual(undeclared)
    expect(outcomeOf(({ look }) => void look('sise' as 'size'))).toEqual(undeclared)
    expect(outcomeOf(({ missing }) => void missing('sise' as 'size'))).toEqual(undeclared)
  })

  it('can be declared in a frozen object', () => {
    const check = defineCheck({
      ...base,
      facts: Object.freeze({ size }),
      run: ({ facts, report }) => report(`${facts.size.bytes} B`),
    })
    expect(outcomesOf(check)).toMatchObject([{ kind: 'finding' }])
  })

  it('cannot be changed', () => {
    const outcome = outcomeOf(({ facts }) => {
      ;(facts.size as { bytes: number }).bytes = 0
    })
    expect(outcome).toEqual(error('RP7001', /read only property 'bytes'/))
  })

  it.each(['available', 'missing', 'look'] as const)(
    'make the check unknown if `%s` finds them unavailable, unless they are listed in `absence`',
    (way) => {
      const unknown = { kind: 'unknown', error: refused }
      expect(outcomeOf((context) => void context[way]('load', 'N2'))).toEqual(unknown)
      expect(tolerantOutcomeOf((context) => void context[way]('quota'))).toEqual(unknown)
      expect(tolerantOutcomeOf((context) => void context[way]('load', 'N2'))).toEqual({ kind: 'pass' })
      expect(outcomeOf((context) => void context[way]('size'))).toEqual({ kind: 'pass' })
    },
  )

  it('make the check unknown even if it catches the exception and skips itself', () => {
    const outcome = outcomeOf(({ facts, notApplicable }) => {
      try {
        void facts.quota
      } catch {
        notApplicable('there is no quota')
      }
    })
    expect(outcome).toEqual({ kind: 'unknown', error: refused })
  })

  it('are an error if they are passed instead of their name', () => {
    expect(outcomeOf(({ previous }) => void previous(size as never))).toEqual(
      error('RP7001', /expected the name of a fact: one of "size", "load", "quota"/),
    )
  })

  it('are available or missing for each subject, and a check can look at both', () => {
    const outcome = tolerantOutcomeOf(({ available, missing, look, read, report }) => {
      const [loads, silent] = [available('load'), missing('load')]
      const { status } = look('load', 'N2')
      report([[...loads], [...silent.keys()], status, read('load', 'N1')].join(' '))
    })
    expect(outcome).toMatchObject({ drafts: [{ data: { summary: 'N1,3 N2 unavailable 3' } }] })
    expect(outcomeOf(({ read }) => void read('load', 'N2'))).toEqual({ kind: 'unknown', error: refused })
  })

  it('are the evidence of the findings that are reported after they were used', () => {
    const outcome = tolerantOutcomeOf(({ facts, missing, report }) => {
      report('before')
      void facts.size
      void missing('load')
      report('after')
    })
    expect(outcome).toMatchObject({
      drafts: [
        { evidence: [] },
        {
          evidence: [
            { fact: 'test.size', subject: 'cluster', value: { bytes: 7 } },
            { fact: 'test.load', subject: 'N2', value: { unavailable: 'RP2101', message: refused.message } },
          ],
        },
      ],
    })
  })
})

it.each([undefined, ''])('a finding with the key %j is an error', (key) => {
  expect(outcomeOf(({ report }) => report('down', { key: key as string }))).toEqual(
    error('RP7001', /key must be a non-empty text/),
  )
})

describe('the previous value of a fact', () => {
  const earlier = '2025-12-31T00:00:00.000Z'
  const then = (value: unknown): Fact<unknown> => ({
    status: 'collected',
    value,
    node: null,
    readAt: earlier,
  })
  const previous = {
    'test.size': { cluster: then({ bytes: 5 }) },
    'test.load': { N1: then(2), N2: unavailable, N3: then(9) },
    'test.quota': { cluster: unavailable },
  }
  const compared = { snapshot: { ...snapshot, previous } }

  it('is the value for the cluster or the target, or a map of those that were read', () => {
    const ofCluster = defineCheck({
      ...base,
      run: ({ previous, report }) =>
        report(`${previous('size')?.bytes} ${[...(previous('load') ?? [])].join(' ')}`),
    })
    expect(outcomesOf(ofCluster, compared)).toMatchObject([
      { drafts: [{ data: { summary: '5 N1,2 N3,9' } }] },
    ])
    const ofNodes = defineCheck({
      ...base,
      per: 'node',
      run: ({ previous, report }) => report(String(previous('load'))),
    })
    expect(outcomesOf(ofNodes, compared)).toMatchObject([
      { drafts: [{ data: { summary: '2' } }] },
      { drafts: [{ data: { summary: 'undefined' } }] },
    ])
  })

  it('is undefined if it could not be read then, or if there is no earlier snapshot', () => {
    const run: Run = ({ previous, report }) =>
      report([previous('quota'), previous('load')].map(typeOf).join())
    expect(outcomesOf(defineCheck({ ...base, run }), compared)).toMatchObject([
      { drafts: [{ data: { summary: 'undefined,object' } }] },
    ])
    expect(outcomeOf(run)).toMatchObject({ drafts: [{ data: { summary: 'undefined,undefined' } }] })
  })

  it('makes the target unknown if it was redacted from the file', () => {
    const error = errorRecord('RP1220', { target: 'cluster', message: 'test.quota was redacted' })
    const redacted = { 'test.quota': { cluster: { ...unavailable, error } } }
    const check = defineCheck({ ...base, run: ({ previous }) => void previous('quota') })
    expect(outcomesOf(check, { snapshot: { ...snapshot, previous: redacted } })).toEqual([
      { kind: 'unknown', error },
    ])
  })

  it('is evidence, next to the present value', () => {
    const check = defineCheck({
      ...base,
      run({ facts, previous, report }) {
        if (facts.size.bytes !== previous('size')?.bytes) report('another size')
      },
    })
    expect(outcomesOf(check, compared)).toMatchObject([
      {
        drafts: [
          {
            evidence: [
              { fact: 'test.size', subject: 'cluster', value: { bytes: 7 }, readAt: at },
              { fact: 'test.size', subject: 'cluster', value: { bytes: 5 }, readAt: earlier },
            ],
          },
        ],
      },
    ])
  })

  const typeOf = (value: unknown): string => typeof value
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
