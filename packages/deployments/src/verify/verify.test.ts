import { facts } from '@restate-preflight/core'
import type { OutageLimit } from '@restate-preflight/core/model'
import { calls, some } from '@restate-preflight/engine/test/traffic'
import { deployment } from '@restate-preflight/testkit'
import type { Call } from '@restate-preflight/testkit/traffic'
import { describe, expect, it } from 'vitest'
import { at, busyView, first, fresh, old, released, second, verified, watched } from '../../test/releases.ts'

const refusal = { error: '[500] out of stock' }

describe('verify', () => {
  it('shows the error that is new', async () => {
    const all = [
      old(1_000, some(1, 5, refusal)),
      fresh(180, { error: '[500] no price' }),
      fresh(820, some(1, 4, refusal)),
    ]
    expect(await verified([released({ calls: all })])).toMatchObject({
      handlers: [
        { error: '[500] no price', isErrorNew: true, before: { revision: 7, calls: 1_000, failed: 200 } },
      ],
    })
  })

  it('waits for a handler that is in use, although another has enough calls', async () => {
    const waits: string[] = []
    const report = await verified(
      [
        released({ calls: [old(900), busyView], ageSeconds: 1 }),
        released({ calls: [old(900), calls(3, [1, 2], refusal), busyView], ageSeconds: 3 }),
      ],
      { onProgress: ({ because }) => waits.push(because) },
    )
    expect(waits).toEqual(['Cart/add has had few calls'])
    expect(report).toMatchObject({ exitCode: 1, run: { durationMs: 1_000 } })
  })

  it('names inherited calls that have not recovered, and needs a success of their handler', async () => {
    const inherited = [
      calls(900, [-900, -100]),
      calls(30, [-20, -10], { ...refusal, open: 'retrying', takes: 25, deployment: 'dp_2' }),
      calls(1, [-20, -10], { open: 'retrying', takes: Infinity }),
    ]
    const named = {
      notes: [
        '30 calls that had failed before the registration have failed on this deployment too: Cart/add.',
        '1 call that had failed before the registration has not recovered yet: Cart/add.',
      ],
      nextSteps: [{ command: 'restate-preflight check' }, {}],
    }
    expect(await verified([released({ calls: [...inherited, fresh(30)] })])).toMatchObject({
      exitCode: 0,
      ...named,
    })
    expect(await verified([released({ calls: [...inherited, busyView] })])).toMatchObject({
      exitCode: 3,
      rule: 'undecided',
      ...named,
      nextSteps: [...named.nextSteps, { text: expect.stringContaining('there is no rollback') }],
    })
  })

  it.for([
    [1, [expect.stringMatching(/^Slower than before: Cart\/add \(50 ms → 1(?:\.0)? s\)/)]],
    [0.06, []],
  ] as const)(
    'claims only what it has compared if calls take %d s instead of 50 ms',
    async ([takes, notes]) => {
      const all = [old(900, { takes: 0.05 }), fresh(60, { takes })]
      expect(await verified([released({ calls: all })])).toMatchObject({
        exitCode: 0,
        because: 'Cart, revision 8, fails no more than revision 7',
        notes,
      })
    },
  )

  it('shows only the previous revision as the calls before', async () => {
    const all = [calls(60, [-800, -700], { deployment: 'dp_0' }), old(60, some(1, 3, refusal)), fresh(60)]
    expect((await verified([released({ calls: all })])).handlers).toMatchObject([
      { before: { calls: 60, failed: 20 } },
    ])
  })

  it('names a handler that it has not seen', async () => {
    expect(await verified([released({ calls: [old(900), busyView] })])).toMatchObject({
      exitCode: 0,
      notes: ['Not called: Cart/add.'],
    })
  })

  it('offers the previous deployment for removal, unless another service still needs it', async () => {
    const healthy = () => released({ calls: [old(900), fresh(20)] })
    expect(await verified([healthy()])).toMatchObject({
      previous: ['dp_1'],
      nextSteps: [{ command: 'restate-preflight can-i remove deployment dp_1 --wait 1h' }],
    })
    const shared = healthy().set(facts.deployments, [{ ...first, services: ['Cart', 'Mail'] }, second])
    expect(await verified([shared])).toMatchObject({ exitCode: 0, previous: [], nextSteps: [] })
  })

  it('names a missing retention', async () => {
    expect((await verified([released({ journalRetention: '0s' })])).notes).toEqual([
      'Restate does not retain the ended calls of Cart/add. Set a journal retention.',
    ])
  })

  describe('without a retention, while calls from the ingress succeed', () => {
    const shows = { caller: 'Order' }
    /** Restate keeps the results of calls from the ingress, and forgets those of Order when they end. */
    const watch = (ofOrder: readonly Call[], limits: readonly OutageLimit[] = []) =>
      watched([old(900), calls(900, [0, 180]), ofOrder], {
        change: (cluster) =>
          cluster
            .set(facts.outageLimits, limits)
            .change(facts.services, (all) => all.map((one) => ({ ...one, journalRetention: '0s' })))
            .change(facts.outcomes, (all) => ({
              ...all,
              groups: (all.groups ?? []).filter(({ caller, state }) => !caller || state !== 'succeeded'),
            })),
      })

    it.for(['retrying', 'paused'] as const)('does not pass if calls from services stay %s', async (open) => {
      expect(await watch(calls(180, [0, 180], { takes: Infinity, open, shows }))).toMatchObject({
        exitCode: 3,
        rule: 'undecided',
        because: expect.stringContaining('Cart/add'),
      })
    })

    it('passes soon if calls from services succeed after a retry', async () => {
      const report = await watch(calls(180, [0, 180], { takes: 3, open: 'retrying', shows }))
      expect(report.exitCode).toBe(0)
      expect(report.seconds).toBeLessThan(30)
    })

    it('passes if they had failed before the release', async () => {
      const earlier = calls(5, [-60, -30], { takes: Infinity, open: 'paused', shows })
      expect(await watch(earlier)).toMatchObject({ exitCode: 0 })
    })

    it('passes if they poll by failing within their duration', async () => {
      const polls = calls(180, [0, 180], { takes: 60, open: 'retrying', shows })
      const limit = { service: 'Cart', handler: 'add', durationSeconds: 90 }
      expect(await watch(polls, [limit])).toMatchObject({ exitCode: 0 })
    })
  })

  it('goes on after a read that fails, and is inconclusive if the last one does', async () => {
    const healthy = { calls: [old(900), fresh(20)] }
    const lost = released(healthy).lose(facts.outcomes, undefined, 'RP2423')
    expect(await verified([lost, released(healthy)])).toMatchObject({ exitCode: 0 })
    expect(await verified([lost])).toMatchObject({ exitCode: 3, rule: 'unread', error: { code: 'RP2423' } })
  })

  it('ends at once if the deployments cannot be read', async () => {
    expect(await verified([released({}).lose(facts.deployments, undefined, 'RP4020')])).toMatchObject({
      exitCode: 3,
      deployment: null,
      run: { durationMs: 0 },
    })
  })

  it('keeps to its deployment if a newer one is registered, and ends if it is removed', async () => {
    const newer = released({
      calls: [old(900), fresh(5), calls(50, [40, 50], { ...refusal, deployment: null })],
    }).set(facts.deployments, [first, second, deployment({ id: 'dp_3', createdAt: at(30) })])
    expect(await verified([released({}), newer])).toMatchObject({
      rule: 'too-few-calls',
      deployment: { id: 'dp_2' },
      notes: ['A newer deployment gets the new calls.'],
      run: { durationMs: 1_000 },
    })
    expect(await verified([released({}), released({}).set(facts.deployments, [first])])).toMatchObject({
      exitCode: 3,
      rule: 'replaced',
    })
  })

  it('does not pass a deployment that was already superseded, although its calls were good', async () => {
    const working = released({ calls: [old(900), calls(60, [0, 25])] })
    const replaced = working.set(facts.deployments, [
      first,
      second,
      deployment({ id: 'dp_3', createdAt: at(30) }),
    ])
    expect(await verified([replaced], { deployment: 'dp_2' })).toMatchObject({
      exitCode: 3,
      rule: 'superseded',
    })
    const before = released({ calls: [old(900), fresh(5)] })
    expect(await verified([before, replaced], { deployment: 'dp_2' })).toMatchObject({ exitCode: 0 })
  })

  it('rejects a deployment that is not registered', async () => {
    await expect(verified([released({})], { deployment: 'http://cart-v9:9080' })).rejects.toMatchObject({
      code: 'RP1052',
    })
    await expect(verified([released({}).set(facts.deployments, [])])).rejects.toMatchObject({
      code: 'RP1052',
    })
  })

  it('reports what it has seen when it is interrupted', async () => {
    const interruption = new AbortController()
    const input = { signal: interruption.signal, onProgress: () => interruption.abort('SIGINT') }
    expect(await verified([released({ calls: [fresh(5)] })], input)).toMatchObject({
      exitCode: 130,
      calls: 5,
    })
  })
})
