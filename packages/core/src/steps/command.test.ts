import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { commandOf, toAction } from './action.ts'
import { commandText, restatectl } from './command.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { renderMessage } from '../checks/render-message.ts'

describe('a command', () => {
  it.each([
    [['nodes', 'list', '--extra'], 'nodes list --extra'],
    [['--node', '<NODE>', 'json=<FILE>', '{log}'], '--node <NODE> json=<FILE> {log}'],
    [['--replication', '{zone: 2}'], "--replication '{zone: 2}'"],
    [['sql', "select 'a'"], `sql "select 'a'"`],
  ])('with %j is printed as %s', (args, expected) => {
    expect(commandText(restatectl(...args))).toBe(`restatectl ${expected}`)
  })

  it('reaches the program with the same arguments when a shell runs it', () => {
    const args = [
      '',
      'a b',
      "it's",
      `"it's"`,
      "'$HOME'",
      '`id`',
      'a;b',
      '*',
      '~',
      '{a,b}',
      '#',
      'a\nb',
      'a>b',
      '\\',
    ]
    const text = commandText({ program: 'printf', args: ['%s|', ...args] })
    expect(execFileSync('bash', ['-c', text], { encoding: 'utf8' })).toBe(`${args.join('|')}|`)
  })

  it('stays data in a step, and is a string in JSON', () => {
    const command = restatectl('nodes', 'list')
    const action = toAction({ text: 'Run', command })
    expect(commandOf(toAction(action))).toBe(command)
    expect(JSON.stringify(action)).toBe('{"text":"Run","command":"restatectl nodes list"}')
  })
})

describe('a command in a message', () => {
  it.each([
    [['{id}'], [1, 3], ['1', '3']],
    [['{id}'], ['a; b'], ['a; b']],
    [
      ['--node', '{id}'],
      ['N2', 'N1'],
      ['--node', 'N1,N2'],
    ],
    [
      ['--log-id', '{id}'],
      [1, 3],
      ['--log-id', '1', '--log-id', '3'],
    ],
    [['--log-id={id}'], [1, 3], ['--log-id', '1', '--log-id', '3']],
    [
      ['--key', '{id}'],
      ['a', 'b'],
      ['--key', '<ID>'],
    ],
    [['--key={id}'], ['a', 'b'], ['--key=<ID>']],
    [['--key', 'pp_epoch_{id}'], [7], ['--key', 'pp_epoch_7']],
  ])('%j with the values %j has the arguments %j', (args, ids, expected) => {
    const { actions } = renderMessage(
      { summary: 'wrong', fix: [{ text: 'Run:', command: restatectl(...args) }] },
      ids.map((id) => ({ id })),
      nodeNames([]),
    )
    expect(actions.map(commandOf)).toEqual([restatectl(...expected)])
  })
})
