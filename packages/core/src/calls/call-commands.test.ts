import { describe, expect, it } from 'vitest'
import { commandText } from '../steps/command.ts'
import { changeCalls } from './call-commands.ts'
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
      `${listed} --status paused,suspended --ids | grep -Fx -e none -f calls.txt | ${each} resume`,
    )
  })

  it('needs no file for the calls of a service that another step has paused', () => {
    expect(commandText(changeCalls('kill', { places: [{ service: 'Mail' }], afterPause: true }))).toBe(
      `restate-preflight calls Mail --status paused,suspended --ids | ${each} kill`,
    )
  })
})
