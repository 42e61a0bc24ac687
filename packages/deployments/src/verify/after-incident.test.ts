import { lifecycleOf } from '@restate-preflight/core/host'
import { type Behavior, calls, some } from '@restate-preflight/engine/test/traffic'
import { describe, expect, it } from 'vitest'
import { error, hang, invalid, later, retry } from '../../test/agreement/parts.ts'
import { fresh, released, verified } from '../../test/releases.ts'

const queued: Behavior = { ...hang, open: 'behind-call' }

const pairs: readonly (readonly [habit: Behavior, incident: Behavior])[] = [
  [error, hang],
  [error, queued],
  [error, retry],
  [error, invalid],
  [invalid, hang],
  [invalid, error],
]

describe.for(pairs)('a handler that usually has %o, after an incident with %o', ([habit, incident]) => {
  const usual = some(1, 5, habit)

  it('is not told to roll back to a revision that never worked', async () => {
    const cluster = released({ calls: [calls(200, [-120, 0], incident), fresh(300, usual)] })
    expect((await verified([cluster], { forMs: 0 })).result).not.toBe('failed')
  })

  describe.for([50, 200, 1_000])('in %d calls', (count) => {
    const past = [calls(600, [-900, -120], usual), calls(count, [-120, 0], incident)]
    const resultOf = async (how: typeof usual) =>
      (await verified([released({ calls: [...past, fresh(300, how)] })], { forMs: 0 })).result

    it('passes with the code from before the incident', async () => {
      expect(await resultOf(usual)).toBe('passed')
    })

    it('fails if the fix doubles the usual share', async () => {
      expect(await resultOf(some(2, 5, habit))).toBe('failed')
    })

    it('has only the calls that still hang once it has recovered without a release', () => {
      const all = [
        later(600, [0, 600], usual),
        later(count, [600, 900], incident),
        later(300, [900, 1_000], usual),
      ]
      const { outages, doubts = [] } = lifecycleOf(released({ calls: all, ageSeconds: 8_200 }).build())
      const left = incident === hang || incident === queued ? [{ because: 'hanging', calls: count }] : []
      expect([...outages, ...doubts]).toMatchObject(left)
    })
  })
})

it('does not show the calls that have waited for a fix as its late calls', async () => {
  const all = [
    calls(200, [-900, -120]),
    calls(40, [-30, -10], { ...retry, takes: 40, deployment: 'dp_2' }),
    fresh(20),
  ]
  expect((await verified([released({ calls: all })], { forMs: 0 })).handlers).toMatchObject([
    { after: { calls: 60, late: 0, usualMs: 40 } },
  ])
})
