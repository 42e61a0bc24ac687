import { defineCheck, facts, type Check } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, type CheckTable } from '../src/index.ts'
import { testCheck } from '../src/check-tester.ts'
import { failuresOf } from './trial-runner.ts'

const young = defineCheck({
  id: 'sample/young',
  should: 'every node is young',
  per: 'node',
  facts: { ident: facts.ident },
  messages: {
    old: { summary: '{node} is {age} s old', fix: [{ text: 'Run', command: 'restart {node}' }] },
  },
  run({ facts, target, report }) {
    const { ageSeconds } = facts.ident
    if (ageSeconds > 5_000) report('old', { node: target.id, age: ageSeconds })
  },
})

const aged = (ageSeconds: number, node = 'N1') =>
  clusterBuilder().change(facts.ident, (ident) => ({ ...ident, ageSeconds }), node)

const table: CheckTable = {
  passes: [{ name: 'a young cluster', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'an old node',
      snapshot: aged(6_000),
      findings: [{ message: 'old', targets: ['N1'], data: { age: 6_000 } }],
    },
  ],
  unknown: [{ name: 'a silent node', snapshot: clusterBuilder().down('N2'), targets: ['N2'] }],
}

const textsOf = async (check: Check, bad: CheckTable): Promise<string> =>
  (await failuresOf((runner) => testCheck(runner, check, bad)))
    .map(({ name, text }) => `${name}: ${text}`)
    .join('\n')

describe('a table of a check', () => {
  it('passes if it is complete and correct', async () => {
    expect(await textsOf(young, table)).toBe('')
  })

  it('fails if a text shows a node without its name', async () => {
    const inSentence = (isNamed: boolean): Check => ({
      ...young,
      run(context) {
        const { target, nameOf } = context
        const node = `the node ${isNamed ? nameOf(target.id) : target.id}`
        young.run({ ...context, report: (id, data) => context.report(id, { ...data, node }) })
      },
    })
    expect(await textsOf(inSentence(false), table)).toContain('the node N1 is 6000 s old')
    expect(await textsOf(inSentence(true), table)).toBe('')
  })

  it.each<readonly [string, CheckTable, string]>([
    [
      'a finding that is not there',
      { ...table, finds: [{ ...table.finds[0]!, snapshot: aged(10) }] },
      'finds an old node: ',
    ],
    [
      'a finding in a cluster that should pass',
      { ...table, passes: [{ name: 'an old cluster', snapshot: aged(7_000) }] },
      'passes an old cluster: expected no findings',
    ],
    [
      'two cases with the same name',
      { ...table, passes: [...table.passes, { name: 'a young cluster', snapshot: aged(20) }] },
      '2 cases are named "a young cluster". Use unique names.',
    ],
    [
      'two cases with the same input',
      { ...table, passes: [...table.passes, { name: 'once more', snapshot: clusterBuilder() }] },
      '"a young cluster" and "once more" have the same input. Remove one of them.',
    ],
    [
      'one input as pass and as finding',
      {
        ...table,
        finds: [...table.finds, { ...table.finds[0]!, name: 'it again', snapshot: clusterBuilder() }],
      },
      '"a young cluster" and "it again" have the same input',
    ],
    ['no case that passes', { ...table, passes: [] }, 'no case passes. Add a healthy cluster to `passes`.'],
    [
      'no case that finds',
      { ...table, finds: [] },
      'no case has findings. Add a cluster with the problem to `finds`.',
    ],
    [
      'a text instead of a message ID',
      {
        ...table,
        finds: [{ ...table.finds[0]!, findings: [{ message: 'N1 is 6000 s old', targets: ['N1'] }] }],
      },
      'expects the message "N1 is 6000 s old", which is not a message ID of sample/young',
    ],
    [
      'data without a placeholder',
      {
        ...table,
        finds: [{ ...table.finds[0]!, findings: [{ message: 'old', targets: ['N1'], data: { years: 1 } }] }],
      },
      'asserts "years" in its data, but the message "old" does not have this placeholder',
    ],
    [
      'an unknown target that is judged',
      {
        ...table,
        unknown: [{ name: 'a silent node', snapshot: clusterBuilder().down('N2'), targets: ['N3'] }],
      },
      'is unknown for a silent node: ',
    ],
    [
      'a skipped case that is judged',
      { ...table, skipped: [{ name: 'a young one', snapshot: aged(30) }] },
      'skips a young one: ',
    ],
  ])('fails with %s', async (_, bad, text) => {
    expect(await textsOf(young, bad)).toContain(text)
  })

  it('fails if a case asserts a text, which is possible in JavaScript', async () => {
    const [found] = table.finds
    const findings = [{ message: 'old', targets: ['N1'], summary: 'N1 is 6000 s old' }]
    expect(await textsOf(young, { ...table, finds: [{ ...found!, findings }] })).toContain(
      '"an old node" asserts "summary". Texts can change, so assert the message ID and its data instead.',
    )
  })
})

describe('a table of a check that reports texts', () => {
  const texts = defineCheck({
    id: 'sample/young-again',
    should: 'every node is young',
    per: 'node',
    facts: { ident: facts.ident },
    run({ facts, target, report }) {
      if (facts.ident.ageSeconds > 5_000) report(`${target.id} is old`)
    },
  })
  const finding = (message: string): CheckTable => ({
    ...table,
    finds: [{ name: 'an old node', snapshot: aged(6_000), findings: [{ message, targets: ['N1'] }] }],
  })

  it('has texts instead of message IDs', async () => {
    expect(await textsOf(texts, finding('N1 is old'))).toBe('')
    expect(await textsOf(texts, finding('N1 is young'))).toContain('finds an old node: ')
  })
})

describe('a table of a check that compares', () => {
  const kept = defineCheck({
    id: 'sample/nodes-kept',
    should: 'no node was removed',
    facts: { configuration: facts.nodesConfiguration },
    run({ facts, previous, report }) {
      const before = previous('configuration')?.nodes.length ?? 0
      if (facts.configuration.nodes.length < before) report(`There were ${before} nodes`)
    },
  })

  it('has the earlier snapshot in its cases', async () => {
    const three = clusterBuilder({ nodes: 3 })
    const compared: CheckTable = {
      passes: [
        { name: 'a first snapshot', snapshot: three },
        { name: 'the same nodes', snapshot: three, previous: three },
      ],
      finds: [
        {
          name: 'fewer nodes',
          snapshot: three,
          previous: clusterBuilder({ nodes: 4 }).build(),
          findings: ['There were 4 nodes'],
        },
      ],
    }
    expect(await textsOf(kept, compared)).toBe('')
  })
})

describe('the code of a check', () => {
  /** As JavaScript, or a cast, lets it through. */
  const changed = (change: Partial<Check>): Check => ({ ...young, ...change })

  it.each<readonly [string, Check, string]>([
    [
      'a fact that it does not declare',
      changed({ facts: {} }),
      'sample/young: it uses the fact "ident" without declaring it in `facts`',
    ],
    [
      'a fact that it never reads',
      changed({ facts: { ...young.facts, logs: facts.logs } }),
      'no case reads the fact "logs". Add a case or remove the fact.',
    ],
    [
      'a message that it never finds',
      changed({ messages: { ...young.messages, ancient: { summary: 'ancient' } } }),
      'no case reports the message "ancient". Add a case or remove the message.',
    ],
    [
      'a change of its input',
      changed({
        run(context) {
          Object.assign(context.facts['ident'] as object, { ageSeconds: 0 })
          young.run(context)
        },
      }),
      'a check must not change its input, which is frozen',
    ],
    [
      'an exception',
      changed({
        run: () => {
          throw new Error('no such node')
        },
      }),
      'sample/young: no such node',
    ],
  ])('fails its table with %s', async (_, check, text) => {
    expect(await textsOf(check, table)).toContain(text)
  })
})

describe('a check for some versions and features', () => {
  const newer: Check = { ...young, applies: { restate: '>=1.7.12', features: ['vqueues'] } }
  const running =
    (versions: readonly string[], features: readonly string[] = ['vqueues']) =>
    (node: string) =>
      aged(6_000, node).change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        features,
        nodes: configuration.nodes.map((entry, index) => ({
          ...entry,
          binaryVersion: versions[index] ?? '1.7.12',
        })),
      }))
  const upgraded = running([])
  const outside: CheckTable = {
    passes: [
      {
        name: 'young nodes',
        snapshot: upgraded('N1').change(facts.ident, (ident) => ({ ...ident, ageSeconds: 1 }), 'N1'),
      },
    ],
    finds: [
      { name: 'an old node', snapshot: upgraded('N1'), findings: [{ message: 'old', targets: ['N1'] }] },
    ],
    skipped: [
      {
        name: 'an older cluster',
        snapshot: running(['1.6.2', '1.6.2', '1.6.2'])('N1'),
      },
      {
        name: 'the node that is not upgraded',
        snapshot: running(['1.7.12', '1.7.2'])('N2'),
        targets: ['N2'],
        reason: 'only for Restate >=1.7.12, but n2 (N2) runs 1.7.2',
      },
      {
        name: 'a cluster without the feature',
        snapshot: running([], [])('N1'),
        reason: 'only for clusters with the feature vqueues',
      },
    ],
    unknown: [
      {
        name: 'a cluster whose versions cannot be read',
        snapshot: clusterBuilder({ nodes: 1 }).lose(facts.nodesConfiguration),
        targets: ['N1'],
      },
    ],
  }

  it('is skipped as in a run', async () => {
    expect(await textsOf(newer, outside)).toBe('')
  })

  it.each<readonly [string, CheckTable, string]>([
    [
      'no case lies outside',
      { ...outside, skipped: [] },
      'no case covers a cluster that the check does not apply to. Add one to `skipped`.',
    ],
    [
      'a case outside is expected to pass',
      {
        ...outside,
        passes: [{ name: 'an older cluster', snapshot: running(['1.6.2', '1.6.2', '1.6.2'])('N3') }],
      },
      'expected at least one target to pass',
    ],
    [
      'a target is skipped that is not named',
      {
        ...outside,
        skipped: [{ name: 'two old nodes', snapshot: running(['1.6.2', '1.6.2'])('N2'), targets: ['N2'] }],
      },
      'skips two old nodes: ',
    ],
    [
      'the reason is another',
      {
        ...outside,
        skipped: [
          { name: 'one old node', snapshot: running(['1.6.2'])('N2'), targets: ['N1'], reason: 'too old' },
        ],
      },
      'skips one old node: ',
    ],
    [
      'nothing is skipped',
      { ...outside, skipped: [{ name: 'a new cluster', snapshot: upgraded('N3'), targets: [] }] },
      'expected at least one skipped target',
    ],
  ])('fails if %s', async (_, bad, text) => {
    expect(await textsOf(newer, bad)).toContain(text)
  })
})
