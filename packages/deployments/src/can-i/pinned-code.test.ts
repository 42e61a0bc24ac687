import { facts } from '@restate-preflight/core'
import type { Manifest, RegistrationOutcome } from '@restate-preflight/core/host'
import { calls } from '@restate-preflight/engine/test/traffic'
import {
  type ClusterBuilder,
  deployment,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'
import { at as timeAt, type Behavior, groupsAt } from '@restate-preflight/testkit/traffic'
import { expect, it } from 'vitest'
import { cart, manifestOf, registering } from '../../test/deployments.ts'
import { journalOf, replayerOf, type Stored } from '../../test/replays.ts'
import { withReplay } from '../replay/with-replay.ts'
import { judgeRegister } from './judge-register.ts'

const withSdk = (sdk: string): Manifest => ({ ...manifestOf(cart()), sdk })

const at = (outcome: RegistrationOutcome): ClusterBuilder =>
  registering(outcome, { open: [openCalls()] })
    .set(facts.deployments, [deployment({ id: 'dp_1' })])
    .set(facts.services, [service({ deployment: 'dp_1' })])

const known = (sdk: string) =>
  at({ kind: 'known', deployment: 'dp_1', registered: withSdk('sdk/1'), manifest: withSdk(sdk), ignored: [] })
const [same, changed] = [() => known('sdk/1'), () => known('sdk/2')]

const fitting: Stored = { read: journalOf(['a'], ['a', 'wait']) }
const broken: Stored = { read: journalOf(['a'], ['b']) }
const unreadable: Stored = { read: { kind: 'unreadable', reason: 'too large' } }

const judge = async (
  cluster: ClusterBuilder,
  call?: Stored,
  accept: readonly string[] = [],
  address = 'http://cart:9080',
) => {
  const snapshot =
    call === undefined
      ? cluster.build()
      : await withReplay(cluster.build(), {
          tool: { name: 'restate-preflight', version: '0.0.0' },
          clock: { now: () => 0 },
          open: async () => replayerOf([call, { ...broken, deployment: 'dp_0' }]),
          address: 'http://localhost:9081',
          allowsUntestedSdk: false,
          signal: new AbortController().signal,
        })
  return judgeRegister(snapshot, { step: 'register', address, accept, force: true })
}

it.each<[string, ClusterBuilder, Stored | undefined, string, string]>([
  ['the same manifest', same(), undefined, 'unknown', 'code-unknown'],
  ['calls that could not be read', same().lose(facts.invocations), undefined, 'unknown', 'code-unknown'],
  ['the same manifest and calls that do not fit', same(), broken, 'no', 'replay-fails'],
  ['the same manifest and an unknown replay', same(), unreadable, 'unknown', 'code-unknown'],
  ['another manifest', changed(), undefined, 'no', 'code-changed'],
  ['another manifest and calls that do not fit', changed(), broken, 'no', 'replay-fails'],
  ['another manifest and an unknown replay', changed(), unreadable, 'no', 'code-changed'],
])('objects to %s until it is accepted', async (_, cluster, call, answer, rule) => {
  expect(await judge(cluster, call)).toMatchObject({ answer, rule })
  expect(await judge(cluster, call, ['changed-code:dp_1'])).toMatchObject({ answer: 'yes' })
})

it.each([same(), changed()])('answers yes if the calls of this deployment fit', async (cluster) => {
  expect(await judge(cluster, fitting)).toMatchObject({
    answer: 'yes',
    notes: expect.arrayContaining([
      'The 1 open call can continue on this code.',
      expect.stringContaining('cannot tell steps apart'),
    ]),
  })
})

it('shows the step that differs', async () => {
  expect((await judge(same(), broken)).blockers).toMatchObject([
    {
      reason: '1 of 1 open call cannot continue on this code',
      details: [
        'Cart/add, 1 call: step 1 was the run "a", and is now the run "b".',
        'Code outside of steps has run in the copy, with the payloads of real calls.',
      ],
    },
  ])
})

it('needs no replay for a version of a Lambda function, or for a new address', async () => {
  expect(await judge(same(), undefined, [], 'arn:aws:lambda:eu-west-1:0:function:cart:7')).toMatchObject({
    answer: 'yes',
  })
  expect(await judge(at({ kind: 'new', manifest: manifestOf(cart()) }), broken)).toMatchObject({
    answer: 'yes',
    notes: expect.arrayContaining(['Nothing was replayed, because open calls stay on their deployments.']),
  })
})

it.for<[string, Behavior, number, string]>([
  ['fail already', {}, 3, 'yes'],
  ['fail next to a call that works', {}, 4, 'unknown'],
  ['poll', { error: '[425] not yet' }, 3, 'unknown'],
  ['only wait for their endpoint', { code: 'RT0010' }, 3, 'unknown'],
])('judges a revert while three calls %s', async ([, how, count, expected]) => {
  const failing = calls(3, [-38, -35], { takes: Infinity, open: 'retrying', ...how })
  const cluster = same()
    .set(facts.invocations, invocations([openCalls({ status: 'running', count })]))
    .set(facts.outcomes, { ...outcomes(), now: timeAt(0), groups: groupsAt(failing, 0) })
  const { answer, notes } = await judge(cluster)
  expect(answer).toBe(expected)
  expect(notes.join().includes('3 calls are already failing')).toBe(expected === 'yes')
})
