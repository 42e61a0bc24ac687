import { describe, expect, it } from 'vitest'
import {
  at,
  base,
  collected,
  error,
  outcomeOf,
  outcomeOfJavaScript,
  outcomesOf,
  refused,
  type Run,
  size,
  snapshot,
  tolerantOutcomeOf,
  unavailable,
} from '../../test/outcomes.ts'
import { defineCheck } from '../checks/check.ts'
import { errorRecord } from '../error/index.ts'
import type { Fact } from '../facts/fact.ts'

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
      /uses the fact "sise" without declaring it in `facts` \(context\.test\.ts:\d+\)$/,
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
