import { describe, expect, it } from 'vitest'
import { actionText } from '../steps/action.ts'
import type { Message, MessageValue } from './message.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { renderMessage } from './render-message.ts'
import { reported } from './reported.ts'

const nameOf = nodeNames([
  { key: 'N1', name: 'n2' },
  { key: 'N2', name: 'n1' },
])

const render = (text: Partial<Message>, ...all: readonly { readonly [name: string]: MessageValue }[]) => {
  const none = { summary: '', details: '', impact: '', fix: [] }
  const { summary, details, impact, actions } = renderMessage({ ...none, ...text }, all, nameOf)
  return [summary, details, impact, ...actions.map(actionText)].join('')
}

describe('the text of one finding', () => {
  it('contains its values, and keeps unknown placeholders', () => {
    expect(render({ summary: '{a} and {b}' }, { a: 1 })).toBe('1 and {b}')
  })

  it('has node names in sentences, and IDs in commands', () => {
    const fix = ['Stop {node} with `kill {node}`.', { text: 'Restart {node}:', command: 'start {node}' }]
    expect(renderMessage({ summary: '', fix }, [{ node: 'N2' }], nameOf).actions).toEqual([
      { text: 'Stop n1 (N2) with `kill N2`.' },
      { text: 'Restart n1 (N2):', command: 'start N2' },
    ])
  })

  it('has times that are easy to read', () => {
    expect(render({ details: 'At {at}, it failed.' }, { at: '2026-11-24T14:27:05.685Z' })).toBe(
      'At 2026-11-24 14:27:05 UTC, it failed.',
    )
  })

  it('is empty if the message has no text', () => {
    expect(renderMessage({ summary: 'it is down' }, [{}], nameOf)).toEqual({
      summary: 'it is down',
      details: '',
      impact: '',
      actions: [],
    })
  })

  it.each([
    [[], 'on none'],
    [['N2'], 'on n1 (N2)'],
    [['N2', 'N1', 'N3'], 'on n1 (N2), n2 (N1) and N3'],
    [['N2 hung, for 3 s', 'N1 removed'], 'on N2 hung, for 3 s; N1 removed'],
  ])('lists %j', (nodes, text) => {
    expect(render({ details: 'on {nodes}' }, { nodes })).toBe(text)
  })
})

describe('the text of several findings', () => {
  const led = { summary: '{p|Partition|Partitions} {p} {p|has|have} no leader' }

  it('contains all values once, in natural order, with the right plural', () => {
    expect(render(led, { p: 10 })).toBe('Partition 10 has no leader')
    expect(render(led, { p: 10 }, { p: 2 }, { p: 2 })).toBe('Partitions 2 and 10 have no leader')
  })

  it('lists ten values and the number of the others', () => {
    const all = Array.from({ length: 12 }, (_, p) => ({ p }))
    expect(render(led, ...all)).toBe('Partitions 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 2 more have no leader')
  })

  it('merges lists, regardless of their order', () => {
    const [one, other] = [{ nodes: ['N2 hung', 'N1 lost'] }, { nodes: ['N1 lost', 'N2 hung'] }]
    expect(render({ details: '{nodes}' }, one, other)).toBe('N2 hung and N1 lost')
    expect(render({ details: '{nodes}' }, one, { nodes: ['N1 lost', 'N3 hung'] })).toBe(
      'N1 lost, N2 hung and N3 hung',
    )
  })

  it('groups related values, in as few sentences as possible', () => {
    const broken = [
      { p: 0, node: 'N1' },
      { p: 1, node: 'N2' },
      { p: 2, node: 'N1' },
    ]
    const text = '{p|partition|partitions} {p} on {node}'
    expect(render({ details: text }, ...broken)).toBe('partition 1 on n1 (N2); partitions 0 and 2 on n2 (N1)')
    expect(render({ fix: [text] }, ...broken)).toBe('partitions 0, 1 and 2 on n1 (N2) and n2 (N1)')
  })

  it('says a title once if it holds for each combination of values', () => {
    const lost = ['N1', 'N2'].flatMap((node) => ['a', 'b', 'c'].map((key) => ({ node, key })))
    expect(render({ summary: '{node} lost {key}' }, ...lost)).toBe('n1 (N2) and n2 (N1) lost a, b and c')
  })

  it.each([
    ['{key} on {node}.', 'n1 (N2) lost b, and 1 similar caseb on n1 (N2). a on n2 (N1).'],
    ['It is gone.', 'n1 (N2) lost b, and 1 similar caseAlso: n2 (N1) lost a. It is gone.'],
    [
      'First. {key} on {node}. Last.',
      'n1 (N2) lost b, and 1 similar caseFirst. b on n1 (N2). a on n2 (N1). Last.',
    ],
  ])('otherwise has one case in the title, and all in the details: %s', (details, expected) => {
    const lost = [
      { node: 'N1', key: 'a' },
      { node: 'N2', key: 'b' },
    ]
    expect(render({ summary: '{node} lost {key}', details }, ...lost)).toBe(expected)
  })

  it('does not let values from the cluster start another command', () => {
    const commandWith = (command: string, value: string) => {
      const message = { summary: '', fix: [{ text: '', command }] }
      return renderMessage(message, [{ value }], nameOf).actions[0]?.command
    }
    expect(commandWith('get {value}', 'a; id')).toBe("get 'a; id'")
    expect(commandWith("get '{value}'", "a'; id '")).toBe(String.raw`get 'a'\''; id '\'''`)
    expect(commandWith('get {value}', '<NODE> 1-3')).toBe('get <NODE> 1-3')
  })

  it('has several values in a command that accepts them, and otherwise explains a placeholder', () => {
    const both = [{ log: 0 }, { log: 3 }]
    const run = (command: string) => ({ fix: [{ text: 'Run', command }] })
    expect(render({ fix: ['`describe {log}`'] }, ...both)).toBe('`describe 0 3`')
    expect(render(run('describe {log}'), ...both)).toBe('Run `describe 0 3`')
    expect(render(run('extend --log-id {log}'), ...both)).toBe('Run `extend --log-id 0 --log-id 3`')
    expect(render(run('extend --log-id {log}'), { log: 3 })).toBe('Run `extend --log-id 3`')
    const three = [{ log: 10 }, { log: 9 }, { log: 11 }]
    expect(render(run('extend --log-id {log}'), ...three)).toBe('Run `extend --log-id 9-11`')
    const many = Array.from({ length: 24 }, (_, log) => ({ log }))
    expect(render(run('describe {log}'), ...many)).toBe('Run `describe 0-23`')
    const some = many.filter(({ log }) => log !== 7 && log !== 9)
    expect(render(run('describe {log}'), ...some)).toBe('Run `describe 0-6 8 10-23`')
    expect(render(run('extend --log-id {log}'), ...some)).toBe(
      'Run `extend --log-id 0-6 --log-id 8 --log-id 10-23`',
    )
    const nodes = [{ node: 'N2' }, { node: 'N4' }]
    expect(render(run('drain --node {node}'), ...nodes)).toBe('Run `drain --node N2,N4`')
    const keys = [{ key: 'a' }, { key: 'b' }]
    expect(render(run('get --key {key}'), ...keys)).toBe(
      'Run (use each of a and b as <KEY>): `get --key <KEY>`',
    )
  })
})

describe('findings that were reported as texts', () => {
  const said = (summary: string, details = '', impact = '') => ({ summary, details, impact })

  it('keep their sentences, without duplicates', () => {
    const findings = [
      said('N2 is silent', 'It said nothing for 3 s.', 'Calls wait.'),
      said('N1 is silent', 'It said nothing for 5 s.', 'Calls wait.'),
      said('N3 is silent'),
    ]
    expect(renderMessage({ ...reported, fix: ['Restart N2.'] }, findings, nameOf)).toEqual({
      summary: 'N1 is silent; N2 is silent; N3 is silent',
      details: 'It said nothing for 3 s. It said nothing for 5 s.',
      impact: 'Calls wait.',
      actions: [{ text: 'Restart N2.' }],
    })
  })
})

describe('the text of findings about several nodes', () => {
  it('lists the nodes by name, and their other values in the same order', () => {
    expect(
      render(
        { summary: '{node} do not answer', details: ' at {address}' },
        { node: 'N1', address: ':14000' },
        { node: 'N2', address: ':26000' },
      ),
    ).toBe('n1 (N2) and n2 (N1) do not answer at :26000 and :14000')
  })
})
