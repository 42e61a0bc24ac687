import { facts } from '@restate-preflight/core'
import type { FailingCalls } from '@restate-preflight/core/model'
import { formats } from '@restate-preflight/reporters/formats'
import { failingCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { group, scene } from './call-scenes.ts'
import { reportOn } from './situations.ts'

const holder = (fields: Partial<FailingCalls>): FailingCalls =>
  failingCalls({
    service: 'Checkout',
    handler: 'submit',
    count: 1,
    oldestSeconds: 40,
    queued: 30,
    code: 'RT0007',
    reason: 'the bank is closed.',
    ...fields,
  })

const error = 'Error of Checkout/submit: RT0007, the bank is closed. '
const queue = group(30, 'behind-failure', [40, 10])

it.each([
  ['is being retried', error, [holder({ status: 'retrying' })], []],
  ['is paused', error, [holder({ status: 'paused' })], []],
  ['has not started', '', [], [group(1, 'unstarted', [41, 41])]],
])('says once that the call that holds a key %s, after its error', async (state, start, failing, groups) => {
  const report = await reportOn(
    scene(queue, ...groups)
      .set(facts.failingCalls, failing)
      .build(),
  )
  const sentence = `Calls wait for a key of Checkout, and the call that holds it ${state}.`
  expect(report.findings[0]?.details.slice(0, start.length + sentence.length)).toBe(start + sentence)
  const screen = (await formats.pretty.load())(report).replaceAll(/\s+/gu, ' ')
  expect(screen.split(sentence)).toHaveLength(2)
})
