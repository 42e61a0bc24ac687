import { facts } from '@restate-preflight/core'
import { deployment, failedInARow, unmovedCalls } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import {
  at,
  busyView,
  first,
  fresh,
  old,
  released,
  type Scene,
  second,
  verified,
} from '../../test/releases.ts'

const none = { succeeded: 0, failed: 0, cancelled: 0 }
const quick = { ended: [old(900), fresh(30)], outcomes: [{}] }
const workedUntil = (seconds: number) => ({ lastSuccessSeconds: seconds })

describe('verify', () => {
  it.each<readonly [string, Scene, string, number]>([
    ['calls that succeed', { ended: [old(900), fresh(20)] }, 'no-worse', 0],
    ['a fifth of refusals, as before', { ended: [old(800, 200), fresh(23, 7)] }, 'no-worse', 0],
    ['a first revision with refusals', { ended: [fresh(15, 5)] }, 'works', 0],
    ['too few calls', { ended: [old(900), fresh(19)] }, 'too-few-calls', 3],
    ['no calls at all', {}, 'too-few-calls', 3],
    ['more refusals than before', { ended: [old(800, 200), fresh(10, 20)] }, 'does-worse', 1],
    ['three failures, before --min-calls', { ended: [old(900), fresh(0, 3)] }, 'does-worse', 1],
    ['two failures of a rare handler', { ended: [old(900), fresh(0, 2), ...busyView] }, 'undecided', 3],
    [
      'the quick refusals of a slow handler',
      { ended: [old(900, 100), fresh(0, 8)], open: [{ count: 72 }] },
      'undecided',
      3,
    ],
    [
      'refusals that became usual shortly before',
      { ended: [old(90_000, 0, { lastAt: at(-901) }), old(80, 40), fresh(40, 20)] },
      'no-worse',
      0,
    ],
    [
      'calls that were killed without a pin',
      { ended: [old(900), fresh(30), fresh(0, 10, { deployment: null })] },
      'does-worse',
      1,
    ],
    [
      'calls without a pin that were killed before too',
      { ended: [old(800), old(0, 200, { deployment: null }), fresh(40), fresh(0, 10, { deployment: null })] },
      'no-worse',
      0,
    ],
    [
      'the successes of code that was replaced by force',
      { ended: [old(900, 0, { deployment: 'dp_2' }), fresh(0, 5)], previousRevision: 6 },
      'does-worse',
      1,
    ],
    [
      'retries that have just begun',
      { ended: [old(900), ...busyView], failing: [{ count: 10, oldestSeconds: 2 }] },
      'undecided',
      3,
    ],
    [
      'retries that have lasted',
      { ended: [old(900), fresh(30)], failing: [{ count: 10, oldestSeconds: 12, deployment: null }] },
      'does-worse',
      1,
    ],
    [
      'retries since a moment after the registration',
      { ended: [old(900), fresh(30)], failing: [{ count: 10, oldestSeconds: 12 }], ageSeconds: 11.97 },
      'does-worse',
      1,
    ],
    [
      'calls that hang since then, and are read a moment after the others',
      { ...quick, stalled: [{ count: 10, idleSeconds: 60.2, since: at(0.1) }] },
      'does-worse',
      1,
    ],
    [
      'more retries than have known ages',
      {
        ended: [old(9_000), fresh(3_000)],
        failing: [{ count: 500, oldestSeconds: 12, newestSeconds: Array.from({ length: 20 }, () => 0.1) }],
        outcomes: [{ deployment: 'dp_2', retried: 500, lately: { succeeded: 600, retried: 80 } }],
        ageSeconds: 12,
      },
      'does-worse',
      1,
    ],
    [
      'calls that were paused at once',
      { ended: [old(900)], failing: [{ count: 4, status: 'paused', oldestSeconds: 1 }] },
      'does-worse',
      1,
    ],
    [
      'calls that an operator has paused',
      {
        ended: [old(900), fresh(30)],
        failing: [{ count: 9, status: 'paused', reason: null, oldestSeconds: 20 }],
      },
      'no-worse',
      0,
    ],
    [
      'calls that poll',
      { ended: [old(900), fresh(30)], failing: [{ count: 9, isPolling: true, oldestSeconds: 20 }] },
      'no-worse',
      0,
    ],
    [
      'a fix, while calls still show the old error',
      {
        ended: [old(900), fresh(30)],
        failing: [
          { count: 50, deployment: null },
          { count: 50, deployment: 'dp_1' },
        ],
      },
      'no-worse',
      0,
    ],
    [
      'a handler that fails as it did before',
      {
        ended: [old(0, 900), fresh(0, 40)],
        outcomes: [
          {
            deployment: 'dp_2',
            retained: { ...none, failed: 40 },
            failedInARow: failedInARow({ count: 40, firstSeconds: 50 }),
          },
        ],
      },
      'does-not-work',
      1,
    ],
    [
      'calls that hang',
      {
        ended: [old(900), ...busyView],
        open: [{ status: 'running', count: 30, maxIdleSeconds: 15 }],
        stalled: [{ count: 30, idleSeconds: 15 }],
        outcomes: [
          workedUntil(16),
          { deployment: 'dp_2', retained: none, unmoved: [unmovedCalls({ count: 30, maxIdleSeconds: 15 })] },
        ],
        ageSeconds: 16,
      },
      'does-worse',
      1,
    ],
    [
      'some calls that have just begun to hang',
      { ...quick, stalled: [{ count: 9, idleSeconds: 3 }] },
      'undecided',
      3,
    ],
    ['some calls that hang', { ...quick, stalled: [{ count: 9, idleSeconds: 11 }] }, 'does-worse', 1],
    [
      'some calls that may sleep, unlike before',
      { ...quick, stalled: [{ count: 9, idleSeconds: 11, isWaiting: true }] },
      'undecided',
      3,
    ],
    [
      'some calls that hang after a step',
      { ...quick, stalled: [{ count: 9, idleSeconds: 11, isWaiting: true, hasWaitEnded: true }] },
      'does-worse',
      1,
    ],
    [
      'some calls that report a wait, but are not suspended',
      { ...quick, stalled: [{ count: 9, idleSeconds: 66, isWaiting: true }], ageSeconds: 70 },
      'does-worse',
      1,
    ],
    [
      'some calls that hang, after a few slow ones',
      {
        ...quick,
        stalled: [{ count: 9, idleSeconds: 11 }],
        outcomes: [{ slowSuccesses: [20, 5, 5, 0, 0, 0, 0] }],
      },
      'does-worse',
      1,
    ],
    [
      'calls that are too young to show their errors',
      { ...quick, open: [{ status: 'ready', count: 30, deployment: null }], ageSeconds: 1 },
      'undecided',
      3,
    ],
    [
      'calls that wait, as those of the previous revision still do',
      { ...quick, stalled: [{ count: 9, idleSeconds: 11 }], open: [{ deployment: 'dp_1', count: 300 }] },
      'no-worse',
      0,
    ],
    [
      'calls that may only wait, on a server that does not show it',
      { ...quick, stalled: [{ count: 9, idleSeconds: 11 }], version: '1.7.12' },
      'undecided',
      3,
    ],
    [
      'long steps, as before',
      {
        ...quick,
        stalled: [{ count: 9, idleSeconds: 50 }],
        outcomes: [{ slowSuccesses: [200, 200, 200, 0, 0, 0, 0] }],
      },
      'no-worse',
      0,
    ],
    [
      'retries without a retention',
      { failing: [{ count: 5, oldestSeconds: 20 }], journalRetention: '0s' },
      'undecided',
      3,
    ],
  ])('judges %s', async (_, scene, rule, exitCode) => {
    expect(await verified([released(scene)])).toMatchObject({ rule, exitCode })
  })

  it('shows the error that is new', async () => {
    const errors = ['[500] item 70 is out of stock', '[500] no price']
    expect(await verified([released({ ended: [old(800, 200), fresh(620, 380, { errors })] })])).toMatchObject(
      {
        handlers: [{ error: '[500] no price', before: { revision: 7, calls: 1_000, failed: 200 } }],
      },
    )
  })

  it('waits for a handler that is in use, although another has enough calls', async () => {
    const waits: string[] = []
    const report = await verified(
      [
        released({ ended: [old(900), ...busyView], ageSeconds: 1 }),
        released({ ended: [old(900), fresh(0, 3), ...busyView], ageSeconds: 3 }),
      ],
      { onProgress: ({ because }) => waits.push(because) },
    )
    expect(waits).toEqual(['Cart/add has had few calls'])
    expect(report).toMatchObject({ exitCode: 1, run: { durationMs: 1_000 } })
  })

  it('names inherited calls that have not recovered, and needs a success of their handler', async () => {
    const inherited = [
      { count: 30, hasFailedAgain: true },
      { count: 1, hasFailedAgain: false },
    ]
    const named = {
      notes: [
        '30 calls that had failed before the registration have failed on this deployment too: Cart/add.',
        '1 call that had failed before the registration has not recovered yet: Cart/add.',
      ],
      nextSteps: [{ command: 'restate-preflight check' }, {}],
    }
    expect(await verified([released({ ...quick, inherited })])).toMatchObject({ exitCode: 0, ...named })
    expect(await verified([released({ ended: busyView, inherited })])).toMatchObject({
      exitCode: 3,
      rule: 'undecided',
      ...named,
    })
  })

  it('names a handler that it has not seen', async () => {
    expect(await verified([released({ ended: [old(900), ...busyView] })])).toMatchObject({
      exitCode: 0,
      notes: ['Not verified, because no call was seen: Cart/add.'],
    })
  })

  it('offers the previous deployment for removal, unless another service still needs it', async () => {
    const healthy = () => released({ ended: [old(900), fresh(20)] })
    expect(await verified([healthy()])).toMatchObject({
      previous: ['dp_1'],
      nextSteps: [{ command: 'restate-preflight can-i remove deployment dp_1 --wait 1h' }],
    })
    const shared = healthy().set(facts.deployments, [{ ...first, services: ['Cart', 'Mail'] }, second])
    expect(await verified([shared])).toMatchObject({ exitCode: 0, previous: [], nextSteps: [] })
  })

  it('names a missing retention', async () => {
    expect((await verified([released({ journalRetention: '0s' })])).notes).toEqual([
      'Restate does not retain the ended calls of Cart. Set a journal retention.',
    ])
  })

  it('goes on after a read that fails, and is inconclusive if the last one does', async () => {
    const healthy = { ended: [old(900), fresh(20)] }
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
      ended: [old(900), fresh(5), fresh(0, 50, { deployment: null, lastAt: at(40) })],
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
    expect(await verified([released({ ended: [fresh(5)] })], input)).toMatchObject({
      exitCode: 130,
      calls: 5,
    })
  })
})
