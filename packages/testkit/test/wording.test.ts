import { defineCheck, facts } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { clusterBuilder } from '../src/index.ts'
import { testCheck } from '../src/check-tester.ts'
import { failuresOf } from './trial-runner.ts'

/** The problems in a text of a check that finds N2, and no peers. */
const faultOf = async (text: string, command = 'x'): Promise<string> => {
  const message = { summary: 'found', details: text, impact: 'x', fix: ['x', { text, command }] }
  const check = defineCheck({
    id: 'sample/worded',
    should: 'no node has the id 2',
    per: 'node',
    facts: { ident: facts.ident },
    messages: { found: message },
    run({ facts, target, report }) {
      void facts.ident
      if (target.id === 'N2') report('found', { node: target.id, peers: [], count: 1 })
    },
  })
  const failures = await failuresOf((runner) =>
    testCheck(runner, check, {
      passes: [{ name: 'one node', snapshot: clusterBuilder({ nodes: 1 }) }],
      finds: [
        {
          name: 'two nodes',
          snapshot: clusterBuilder({ nodes: 2 }),
          findings: [{ message: 'found', targets: ['N2'] }],
        },
      ],
      unknown: [
        { name: 'a silent node', snapshot: clusterBuilder({ nodes: 1 }).down('N1'), targets: ['N1'] },
      ],
    }),
  )
  return failures.map(({ text }) => text).join('\n')
}

describe('the texts of a check', () => {
  it.each([
    '{node} {node|does|do} not answer.',
    'The peers of {node}: {peers}.',
    'Start {node} with `start {node}` or `start {node} {node}`.',
  ])('may say: %s', async (text) => {
    expect(await faultOf(text)).toBe('')
  })

  it.each([
    ['{node} does not answer.', 'a singular verb for several items, "N2 and N9 does"'],
    ['It reaches [].', 'an empty list, "[]"'],
    ['Start {peers}.', 'an empty list, "Start none"'],
    ['Down: {node}, {node}.', 'a repeated value, "N2, N2"'],
    ['There are {count} nodes.', 'a plural noun for one item, "1 nodes"'],
    ['{node}  is down.', 'an extra space'],
    ['{node} and {peer}.', 'no value for {peer}'],
  ])('may not say: %s', async (text, fault) => {
    expect(await faultOf(text)).toContain(fault)
  })

  it('explain what to insert into a command', async () => {
    expect(await faultOf('Stop one of them.', 'stop <NODE>')).toContain(
      'the fix of "found" does not explain <NODE>: stop <NODE>',
    )
    expect(await faultOf('Stop one of them. For <NODE>, use its ID.', 'stop <NODE>')).toBe('')
  })
})
