import { type Fact, errorRecord } from '@restate-preflight/core'
import { collectedAt } from '@restate-preflight/core/host'
import type { ChildCalls } from '@restate-preflight/core/model'
import { failingCalls, handler, invocations, openCalls, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { now } from '../test/with-services.ts'
import { canRestart, type EndingContext, stepsToKill } from './endings.ts'
import { chosenFailing } from './steps.ts'

const paused = failingCalls({ status: 'paused', count: 6 })
const parents = { ...paused, status: 'paused', delayedSends: 6, otherCalls: 1 } as const
const known = (value: Partial<ChildCalls>) => collectedAt({ parents: [], uncounted: [], ...value }, now)
const any = 'deletes any delayed sends, and kills one-way calls and awaited calls'

it.each<readonly [string, Fact<ChildCalls>, number, string | undefined]>([
  ['no children', known({ uncounted: ['Mail'] }), 6, undefined],
  ['children of calls that sleep', known({ parents: [{ ...parents, status: 'suspended' }] }), 6, undefined],
  ['children of another handler', known({ parents: [{ ...parents, handler: 'view' }] }), 6, undefined],
  ['their children', known({ parents: [parents] }), 6, 'deletes 6 delayed sends, and kills 1 other call'],
  [
    'children that other paused calls may have',
    known({ parents: [{ ...parents, otherCalls: 0 }] }),
    9,
    'deletes up to 6 delayed sends',
  ],
  ['children that were not counted', known({ uncounted: ['Cart'] }), 6, any],
  [
    'a failed query',
    { status: 'unavailable', error: errorRecord('RP4021'), askedAt: now, gaveUpAt: now },
    6,
    any,
  ],
])('warns of a kill with %s', (_, children, allPaused, loss) => {
  const counts = invocations([openCalls({ status: 'paused', count: allPaused })], { now })
  const seen = { children, invocations: collectedAt(counts, now) }
  const context = { look: (name: keyof typeof seen) => seen[name] } as EndingContext
  const calls = chosenFailing([paused], { failing: [paused], invocations: counts })
  const texts = stepsToKill('Otherwise', calls, context, [{ text: 'Cancel.' }]).map(({ text }) => text)
  expect(/The kill also (.*?)\./.exec(texts.at(-1) ?? '')?.[1]).toBe(loss)
  expect(texts.slice(0, -1)).toEqual(loss === undefined ? [] : ['Cancel.', expect.stringContaining('list')])
})

it('offers no restart without a retention, also if an earlier snapshot does not show that for the calls', () => {
  const answers = ['1d', '0s', null].map((journalRetention) =>
    canRestart([paused], [service({ journalRetention })]),
  )
  expect(answers).toEqual([true, false, false])
})

// Restate refuses by the type of the service (`restart_as_new_invocation.rs`), and the kill would already have ended the call.
it.each(['workflow', 'shared'] as const)('offers no restart for the %s handler of a workflow', (kind) => {
  const workflow = service({ kind: 'workflow', journalRetention: '1d', handlers: [handler({ kind })] })
  expect(canRestart([paused], [workflow])).toBe(false)
})
