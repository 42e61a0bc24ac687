import { describe, expect, it } from 'vitest'
import { toAction } from '../advice/action.ts'
import { commandText } from '../advice/command.ts'
import { distinctSteps } from '../advice/pod-steps.ts'
import { changeCalls, stepsToMove } from './call-commands.ts'
import type { CallSelection } from './selection.ts'

const add = { service: 'Cart', handler: 'add', deployment: 'dp_1' }
const each = 'xargs -rn1 -P4 restate -y invocations'
const listed = 'restate-preflight calls Cart/add --deployment dp_1'

describe('changeCalls', () => {
  it.each<[CallSelection, string]>([
    [{ ids: ['inv_1'] }, 'restate -y invocations cancel inv_1'],
    [{ ids: ['inv_1', 'inv_2'] }, `echo inv_1 inv_2 | ${each} cancel`],
    [{ places: [add] }, `${listed} --ids | ${each} cancel`],
  ])('changes %j', (calls, expected) => {
    expect(commandText(changeCalls('cancel', calls))).toBe(expected)
  })

  it.each<CallSelection>([
    { ids: [] },
    { places: [] },
    { places: [add], statuses: [] },
    { places: [add], failing: true, codes: [] },
  ])('changes nothing for %j', (calls) => {
    expect(commandText(changeCalls('kill', calls))).toBe(`echo | ${each} kill`)
  })

  it('finds calls again after their pause', () => {
    expect(commandText(changeCalls('pause', { places: [add] }))).toContain('| tee calls.txt |')
    expect(commandText(changeCalls('resume', { places: [add], idleSeconds: 5, afterPause: true }))).toBe(
      `${listed} --status paused,suspended --ids | grep -Fxf calls.txt | ${each} resume`,
    )
  })

  it('needs no file for the calls of a service that another step has paused', () => {
    expect(commandText(changeCalls('kill', { places: [{ service: 'Mail' }], afterPause: true }))).toBe(
      `restate-preflight calls Mail --status paused,suspended --ids | ${each} kill`,
    )
  })
})

describe('stepsToMove', () => {
  it('moves a suspended call without a pause', () => {
    expect(stepsToMove('Move it', { ids: ['inv_1'], statuses: ['suspended'] }).map(toAction)).toEqual([
      {
        text: expect.stringMatching(/wrong results.* Move it:$/),
        command: 'restate -y invocations resume --deployment latest inv_1',
      },
    ])
  })

  it('selects the calls once, and offers to skip the delay of their retry', () => {
    expect(
      stepsToMove('Move them', { places: [add], failing: true, withError: true }).map(toAction),
    ).toMatchObject([
      { command: `${listed} --failing --ids > calls.txt` },
      { command: `${each} pause < calls.txt` },
      { command: `${each} resume --deployment latest < calls.txt` },
      { command: `${each} resume < calls.txt`, optional: true },
      { command: 'restate-preflight calls Cart/add --failing --ids' },
    ])
  })

  it('needs no pause for retried calls on Restate 1.8, and ends with what is left', () => {
    const steps = stepsToMove(
      'Move them',
      { places: [add], failing: true, withError: true },
      'latest',
      '1.8.1',
    )
    expect(steps.map(toAction).filter(({ optional }) => optional !== true)).toMatchObject([
      { command: `${listed} --failing --ids | ${each} resume --deployment latest` },
      { command: 'restate-preflight calls Cart/add --failing --ids' },
    ])
  })

  it('keeps all steps of two moves in one finding', () => {
    const steps = ['Cart', 'Mail']
      .flatMap((service) => stepsToMove('Move them', { places: [{ service }] }))
      .map(toAction)
    expect(distinctSteps(steps)).toEqual(steps)
  })
})
