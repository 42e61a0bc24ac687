import { describe, expect, it } from 'vitest'
import { type ActionDraft, toAction } from '../steps/action.ts'
import { distinctSteps } from '../checks/pod-steps.ts'
import { stepsToMove, stepsToMoveSafely } from './moves.ts'
import type { CallQuery } from './selection.ts'

const places = [{ service: 'Cart', handler: 'add', deployment: 'dp_1' }]
const failing: CallQuery = { places, failing: true, withError: true }
const each = 'xargs -rn1 -P4 restate -y invocations'
const listed = 'restate-preflight calls Cart/add --deployment dp_1'

const commandsOf = (steps: readonly ActionDraft[]) => steps.flatMap((step) => toAction(step).command ?? [])

const moveOfAll = [
  `${listed} --failing --ids | tee calls.txt | ${each} pause`,
  `${listed} --status paused,suspended --ids | grep -Fx -e none -f calls.txt | ${each} resume --deployment latest`,
  `${each} resume < calls.txt`,
  'restate-preflight calls Cart/add --failing --ids',
]

describe('stepsToMove', () => {
  it('moves a suspended call without a pause', () => {
    expect(stepsToMove('Move it', { ids: ['inv_1'], statuses: ['suspended'] }).map(toAction)).toEqual([
      {
        text: expect.stringMatching(/input and promises.*wrong results.*SDK option.* Move it:$/),
        command: 'restate -y invocations resume --deployment latest inv_1',
      },
    ])
  })

  it('pauses, lists again, moves and resumes', () => {
    expect(commandsOf(stepsToMove('Move them', failing))).toEqual(moveOfAll)
  })

  it('does not begin with a pause, which an alert would quote alone', () => {
    expect(stepsToMove('Move them', failing)[0]?.command).toBeUndefined()
  })

  it('keeps all commands of several moves in one finding', () => {
    const steps = [{ places }, { places, idleSeconds: 5 }, { places }].flatMap((calls) =>
      stepsToMove('Move them', calls),
    )
    expect(commandsOf(distinctSteps(steps))).toEqual(commandsOf(steps))
  })
})

describe('stepsToMoveSafely', () => {
  it('reads the journals again after the pause, and spares running attempts', () => {
    expect(commandsOf(stepsToMoveSafely('the 3 calls', failing))).toEqual([
      `${listed} --failing --status backing-off,paused,ready --without-steps --ids | tee calls.txt | ${each} pause`,
      `${listed} --status paused --without-steps --ids | grep -Fx -e none -f calls.txt | ${each} resume --deployment latest`,
      `${each} resume < calls.txt`,
      ...moveOfAll,
    ])
  })

  it('has one main step, which has no command and promises nothing', () => {
    const steps = stepsToMoveSafely('the 3 calls', failing)
    expect(steps.filter(({ optional }) => optional !== true)).toEqual([
      { text: expect.stringMatching(/the 3 calls.*wait.*-v/) },
    ])
    expect(steps.map(({ text }) => text).join()).not.toMatch(/safe/i)
  })

  it('leaves out the move that would select no call', () => {
    expect(commandsOf(stepsToMoveSafely('the 3 calls', failing, failing, true))).toEqual(moveOfAll)
  })

  it('only moves calls that hang together with all calls', () => {
    const steps = stepsToMoveSafely('the 3 calls', { places, statuses: ['running'] })
    expect(commandsOf(steps)).toHaveLength(3)
    expect(commandsOf(steps).join()).not.toContain('--without-steps')
  })
})
