import { facts, PreflightError } from '@restate-preflight/core'
import type { Replayer } from '@restate-preflight/core/host'
import { clusterBuilder, deployment, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { journalOf, replayerOf, type Stored } from '../../test/replays.ts'
import { replayIn, type ReplayInput } from './replay.ts'

const shop = () =>
  clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
    .set(facts.deployments, [
      deployment({ id: 'dp_1', address: 'http://localhost:9080/', services: ['Cart', 'Mail'] }),
      deployment({ id: 'dp_2', address: 'https://cart.shop.svc.cluster.local/v2', services: ['Cart'] }),
    ])
    .set(facts.services, [service({ deployment: 'dp_2' }), service({ name: 'Mail', deployment: 'dp_1' })])

const replay = (replayer: Replayer & AsyncDisposable, input: Partial<ReplayInput> = {}, cluster = shop()) =>
  replayIn(cluster.build(), {
    tool: { name: 'restate-preflight', version: '0.0.0' },
    clock: { now: () => 0 },
    open: async () => replayer,
    address: 'http://localhost:9081',
    allowsUntestedSdk: false,
    signal: new AbortController().signal,
    ...input,
  })

const fitting: Stored = { read: journalOf(['a'], ['a', 'wait']) }
const broken: Stored = { read: journalOf(['a'], ['b']) }
const unreadable: Stored = { read: { kind: 'unreadable', reason: 'too large' } }
const times = (count: number, call: Stored) => Array.from({ length: count }, () => call)

it.each<[readonly Stored[], number, string]>([
  [[], 0, 'There are no open calls of Cart to replay'],
  [
    [{ ...broken, service: 'Mail' }, { read: { kind: 'ended' } }],
    0,
    'There are no open calls of Cart to replay',
  ],
  [[fitting], 0, 'The 1 open call of Cart can continue on this code'],
  [[fitting, fitting], 0, 'All 2 open calls of Cart can continue on this code'],
  [[fitting, unreadable], 3, 'It is not known whether 1 of 2 open calls of Cart can continue on this code'],
  [[fitting, unreadable, broken], 1, '1 of 3 open calls of Cart cannot continue on this code'],
])('case %# exits with its code and says why', async (calls, exitCode, because) => {
  expect(await replay(replayerOf(calls))).toMatchObject({
    exitCode,
    because,
    noStepExecuted: true,
    error: null,
  })
})

it('groups calls by handler and by the step that differs, worst first', async () => {
  const calls = [
    fitting,
    { ...broken, handler: 'expire' },
    broken,
    broken,
    { ...fitting, handler: 'pay' },
    { ...fitting, service: 'Mail' },
    { ...fitting, protocol: 4 },
  ]
  const { groups } = await replay(replayerOf(calls), { deployment: 'dp_1' })
  expect(
    groups.map((group) => `${group.service}/${group.handler} ${group.calls.join()}: ${group.reason}`),
  ).toEqual([
    'Cart/add inv_2,inv_3: step 1 was the run "a", and is now the run "b"',
    'Cart/add inv_6: the journal has version 4 of the service protocol, and the SDK supports 5 to 7',
    'Cart/expire inv_1: step 1 was the run "a", and is now the run "b"',
    'Cart/pay inv_4: the code does not have this handler',
    'Mail/add inv_5: the code does not have this service',
    'Cart/add inv_0: null',
  ])
})

it('leaves out a call that its own code has ended with an error in the meantime', async () => {
  const replayer = replayerOf([{ read: journalOf(['a'], ['a', 'fail']) }])
  let reads = 0
  async function* journals(calls: Parameters<Replayer['journals']>[0]) {
    if (reads++ === 0) yield* replayer.journals(calls)
    else yield calls.map((call) => [call, { kind: 'ended' }] as const)
  }
  expect(await replay({ ...replayer, journals })).toMatchObject({ exitCode: 0, calls: { open: 0 } })
})

describe('a sample', () => {
  it('has each sequence, even beyond the limit, and is called a sample', async () => {
    const calls = [...times(5, fitting), { ...fitting, sequence: 'b' }, { ...broken, sequence: 'c' }]
    expect(await replay(replayerOf(calls), { limit: 2 })).toMatchObject({
      because: '1 of 3 calls in a sample of 7 open calls of Cart cannot continue on this code',
      calls: { open: 7, fit: 2, doNotFit: 1, unknown: 0, leftOut: 4 },
      notes: [
        'Code outside of steps has run in the copy, with the payloads of real calls.',
        expect.stringMatching(/cannot tell steps apart .* wrong results/),
        'The call that cannot continue is pinned to dp_1, and safe as long as the original code runs there.',
        'The copy lacks Mail of the same deployment, whose calls were not replayed. Use --deployment to include them.',
        'The sample has every distinct sequence of steps. Use --limit to replay more calls.',
      ],
    })
  })

  it('says how many calls were not compared', async () => {
    const replayer = replayerOf([fitting])
    const pinnedCalls: Replayer['pinnedCalls'] = async (selection) => ({
      ...(await replayer.pinnedCalls(selection)),
      count: 5,
    })
    expect((await replay({ ...replayer, pinnedCalls })).notes.at(-1)).toContain('4 calls were not compared')
  })
})

describe('an SDK that is not tested', () => {
  const leaving = { read: journalOf([], [], { replay: async () => ({ kind: 'left-replay' }) }) }

  it.each([
    null,
    'restate-sdk-java/1.17.2',
    'restate-sdk-python/1.5.5',
    'restate-sdk-go/unknown',
    'restate-sdk-typescript/1.7.3',
    'restate-sdk-typescript/1.170.0',
    'restate-sdk-typescript/1.17.0-rc.1',
  ])('gets no journal: %s', async (sdk) => {
    expect(await replay(replayerOf([leaving], { sdk }))).toMatchObject({
      exitCode: 3,
      noStepExecuted: true,
      error: { code: 'RP4036' },
    })
  })

  it('does not matter without open calls', async () => {
    expect(await replay(replayerOf([], { sdk: null }))).toMatchObject({ exitCode: 0 })
  })

  it('is used if the risk is accepted, without a promise', async () => {
    expect(await replay(replayerOf([fitting], { sdk: null }), { allowsUntestedSdk: true })).toMatchObject({
      exitCode: 0,
      noStepExecuted: null,
    })
  })

  it('gets no further journal once it has left the replay', async () => {
    expect(
      await replay(replayerOf([leaving, fitting], { sdk: null }), { allowsUntestedSdk: true }),
    ).toMatchObject({
      noStepExecuted: false,
      calls: { fit: 0, unknown: 2 },
    })
  })
})

describe('is unknown', () => {
  it('if the deployments cannot be read', async () => {
    expect(await replay(replayerOf([]), {}, shop().lose(facts.deployments))).toMatchObject({ exitCode: 3 })
  })

  it('if the copy cannot be read', async () => {
    const discover = () => Promise.reject(new PreflightError('RP4035', 'HTTP 401'))
    expect(await replay({ ...replayerOf([]), discover })).toMatchObject({
      exitCode: 3,
      error: { code: 'RP4035' },
    })
  })

  it.each([
    ['deadline', 3],
    ['SIGINT', 130],
  ])('after %s', async (cause, exitCode) => {
    expect(await replay(replayerOf([fitting]), { signal: AbortSignal.abort(cause) })).toMatchObject({
      exitCode,
      verdict: 'unknown',
    })
  })
})

it.each<[Partial<ReplayInput>, string]>([
  [{ address: 'http://localhost:9080' }, 'RP1055'],
  [{ address: 'http://127.0.0.1:9080/' }, 'RP1055'],
  [{ address: 'http://CART.shop/v2/' }, 'RP1055'],
  [{ deployment: 'dp_3' }, 'RP1052'],
  [{ services: ['Cat'] }, 'RP1007'],
  [{ services: ['Mail'], deployment: 'dp_2' }, 'RP1007'],
])('refuses %j', async (input, code) => {
  await expect(replay(replayerOf([fitting]), input)).rejects.toMatchObject({ code })
})

describe('the commands that move calls', () => {
  const commands = async (calls: readonly Stored[], input: Partial<ReplayInput> = { deployment: 'dp_1' }) =>
    (await replay(replayerOf(calls), input)).nextSteps.flatMap(({ command }) => command ?? [])

  const listed = 'restate-preflight replay http://localhost:9081 --deployment dp_1 --service Cart --ids'
  const wait = 'restate-preflight can-i remove deployment dp_1 --wait 1h'

  it('list those that fit with another replay, and pause them only if some run', async () => {
    expect(await commands([fitting, broken, unreadable, fitting])).toEqual([
      wait,
      `${listed} | xargs -rn1 -P4 restate -y invocations resume --deployment dp_2`,
    ])
    expect(await commands([fitting, broken, { ...fitting, isInvoked: true }])).toEqual([
      wait,
      `${listed} | tee calls.txt | xargs -rn1 -P4 restate -y invocations pause`,
      `${listed} | grep -Fx -e none -f calls.txt | xargs -rn1 -P4 restate -y invocations resume --deployment dp_2`,
      'xargs -rn1 -P4 restate -y invocations resume < calls.txt',
    ])
  })

  it('name a single call by its ID', async () => {
    expect(await commands([broken, { ...fitting, isInvoked: true }])).toEqual([
      wait,
      'restate -y invocations pause inv_1',
      'restate -y invocations resume --deployment dp_2 inv_1',
      'restate -y invocations resume inv_1',
    ])
  })

  it('are left out without --deployment, and for the latest one', async () => {
    expect(await commands([fitting], {})).toEqual([])
    expect(await commands([{ ...fitting, deployment: 'dp_2' }], { deployment: 'dp_2' })).toEqual([])
  })
})
