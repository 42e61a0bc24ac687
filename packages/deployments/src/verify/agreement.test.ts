import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { calls, some } from '@restate-preflight/engine/test/traffic'
import { failingCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { ordinaryCases } from '../../test/agreement/ordinary.ts'
import { delayCases } from '../../test/agreement/delays.ts'
import { errorCases } from '../../test/agreement/errors.ts'
import { limitCases } from '../../test/agreement/limits.ts'
import { error, hang, queue, retry } from '../../test/agreement/parts.ts'
import { refusalCases } from '../../test/agreement/refusals.ts'
import { slowErrorCases } from '../../test/agreement/slow-errors.ts'
import { fresh, old, released, verified } from '../../test/releases.ts'

const cases = [
  ...errorCases,
  ...delayCases,
  ...limitCases,
  ...refusalCases,
  ...slowErrorCases,
  ...ordinaryCases,
]

it.for(cases)('check and verify agree on %s', async ([, all, ofCheck, rule, fields]) => {
  const cluster = released({ calls: all, ...fields })
  const { outages, doubts = [] } = lifecycleOf(cluster.build())
  const found = [
    ...outages.map(
      (outage) =>
        outage.problem.replace('calls to Cart/add ', '') +
        ('hasLasted' in outage && !outage.hasLasted ? ' so far' : ''),
    ),
    ...doubts.map(({ because }) => because),
  ]
  expect([found.join(), (await verified([cluster], { forMs: 0 })).rule]).toEqual([ofCheck, rule])
})

it.for([hang, retry, error])('does not pass after 14 calls with %o and 8 successes', async (fault) => {
  const since = calls(22, [0, 11], (index) => (index < 14 ? fault : {}))
  const cluster = released({ calls: [old(300, some(1, 50, error)), since], ageSeconds: 11 })
  expect((await verified([cluster], { forMs: 0 })).rule).toBe('undecided')
})

it('names the key that a backlog waits for', () => {
  expect(lifecycleOf(released({ calls: [old(200), fresh(240, queue(0.25))] }).build()).outages).toMatchObject(
    [{ seen: expect.stringContaining('Calls wait for the key "main" of Cart'), release: { revision: 8 } }],
  )
})

it('does not blame a fix for an outage that is older', () => {
  const all = [calls(200, [-900, -600]), old(300, error), fresh(30, error)]
  expect(lifecycleOf(released({ calls: all }).build()).outages).toMatchObject([
    { release: null, seconds: 659 },
  ])
})

it('shows the new error, although a usual one came last', () => {
  const usual = { error: '[500] out of stock' }
  const all = [old(200, some(1, 20, usual)), fresh(30, (index) => (index < 29 ? error : usual))]
  expect(lifecycleOf(released({ calls: all }).build()).outages).toMatchObject([{ seen: error.error }])
})

it.for([
  ['retrying', 3],
  ['paused', 1],
] as const)(
  'gives a fix the exit code for a queue behind an old call that is %s: %d',
  async ([status, exitCode]) => {
    const all = [
      calls(200, [-900, -600]),
      old(1, { ...hang, open: status }),
      fresh(20, { ...hang, open: 'behind-failure', deployment: null }),
    ]
    const cluster = released({ calls: all }).set(facts.failingCalls, [
      failingCalls({ status, deployment: null, failedOn: 'dp_1' }),
    ])
    expect(await verified([cluster], { forMs: 0 })).toMatchObject({ exitCode })
  },
)
