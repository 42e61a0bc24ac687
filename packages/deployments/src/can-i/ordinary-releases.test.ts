import { facts } from '@restate-preflight/core'
import { dayMs, type ServiceContract, type TimeSetting } from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { handlerOutcomes, openCalls, outcomes } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { cart, handlerOf, manifestOf, registering } from '../../test/deployments.ts'
import { untestedSdk } from '../replay/sdks.ts'
import { judgeRegister } from './judge-register.ts'

interface Scene {
  readonly before?: ServiceContract
  readonly after?: ServiceContract
  readonly isFixed?: boolean
  readonly sdk?: string
  readonly open?: readonly OpenCalls[]
  /** How many of the 100 successes of Cart/add took more than 10 s. */
  readonly slow?: number
  readonly accept?: readonly string[]
}

const [typescript, python] = ['restate-sdk-typescript/1.17.0', 'restate-sdk-python/1.5.5']
const having = (text: string): unknown => expect.stringContaining(text)

const ask = (scene: Scene) => {
  const { before = cart(), after = before, sdk = typescript, open = [], slow = 0, accept = [] } = scene
  const manifest = { ...manifestOf(after), sdk }
  const ended = handlerOutcomes({
    retained: { ...handlerOutcomes().retained, succeeded: 100 },
    slowSuccesses: [slow, slow],
    callers: [{ kind: 'ingress', name: null, count: 100, lastSeconds: 1 }],
  })
  const cluster = registering(
    scene.isFixed === true
      ? { kind: 'known', deployment: 'dp_1', registered: manifestOf(before), manifest, ignored: [] }
      : { kind: 'new', manifest },
    { latest: [before], open },
  ).set(facts.outcomes, outcomes([ended]))
  return judgeRegister(cluster.build(), {
    step: 'register',
    address: 'http://cart:9080',
    accept,
    force: true,
    isManifestGiven: true,
  })
}

const sleeping = openCalls({ status: 'running', oldestSeconds: 1 })

describe.each([
  ['the same manifest', cart(), 'unknown'],
  ['a new handler', cart({ handlers: [...cart().handlers, handlerOf('view')] }), 'no'],
])('at a fixed address with %s', (_, after, answer) => {
  const scene = { isFixed: true, after, open: [sleeping], accept: ['short-calls'] }

  it('offers to accept short calls, and then answers yes', () => {
    const asked = ask({ ...scene, accept: [] })
    expect(asked.answer).toBe(answer)
    expect(asked.nextSteps).toContainEqual({ text: having('--accept short-calls') })
    expect(ask(scene)).toMatchObject({
      answer: 'yes',
      accepted: [{ consequence: 'short-calls', reason: having('wrong results') }],
    })
    expect(ask({ ...scene, accept: ['changed-code:dp_1'] }).answer).toBe('yes')
    expect(ask({ ...scene, open: [] }).notes).not.toContainEqual(having('--accept'))
  })

  it.each<[string, Scene]>([
    ['a slow handler', { slow: 60 }],
    ['a handler without successes', { open: [sleeping, { ...sleeping, handler: 'expire' }] }],
    ['an old call', { open: [{ ...sleeping, oldestSeconds: 90 }] }],
    ['a paused call', { open: [{ ...sleeping, status: 'paused' }] }],
  ])('still objects to %s', (_name, other) => {
    expect(ask({ ...scene, ...other })).toMatchObject({
      answer,
      blockers: [{ consequence: 'changed-code:dp_1' }],
    })
  })

  it.each([
    [typescript, [having('ask again with --replay-on')]],
    ['restate-sdk-go/v1.0.3', [having('ask again with --replay-on')]],
    ['restate-sdk-go/v0.18.0', [having('versions of the Go SDK')]],
    [python, []],
  ])('advises a replay only as it works with %s', (sdk, expected) => {
    const steps = ask({ ...scene, slow: 100, sdk }).nextSteps.map(({ text }) => text)
    expect(steps.filter((text) => text.includes('replay'))).toEqual(expected)
  })
})

it('advises no other version of an SDK that has no replays', () => {
  expect(untestedSdk(python, 'http://localhost:9081')).toMatchObject({
    actions: [{ text: having('a new address') }],
  })
})

it('notes that the signals of waiting workflows reach the new code', () => {
  const before = cart({
    kind: 'workflow',
    handlers: [handlerOf('run', { kind: 'workflow' }), handlerOf('approve', { kind: 'shared' })],
  })
  const open = [openCalls({ handler: 'run', status: 'suspended', count: 10 })]
  const notes = (scene: Scene) =>
    ask({ before, open, ...scene }).notes.filter((note) => note.includes('signals'))
  expect(notes({})).toEqual([
    expect.stringMatching(/^10 open Cart workflows stay .* replay URL --service Cart$/),
  ])
  expect(notes({ sdk: python })).toEqual([expect.not.stringContaining('replay')])
  expect([notes({ open: [] }), notes({ isFixed: true })]).toEqual([[], []])
})

it('takes a shorter time for a reset only if the old one was not the default', () => {
  const dropped = (setting: TimeSetting, ms: number) =>
    ask({ before: cart({ times: { [setting]: ms } }), after: cart({ times: { [setting]: 0 } }) })
  expect(dropped('journal-retention', dayMs).answer).toBe('yes')
  expect(dropped('journal-retention', dayMs).notes).toContainEqual(
    having('journal retention of Cart will change'),
  )
  expect(dropped('journal-retention', 7 * dayMs).blockers).toMatchObject([{ details: [having('resets')] }])
  expect(dropped('idempotency-retention', dayMs).blockers).toMatchObject([{ details: [having('run again')] }])
})

it.each([
  [null, 'schema-not-compared'],
  [{ type: 'object' }, 'breaks-callers'],
])('judges a first input with the schema %j', (input, rule) => {
  const before = cart({ handlers: [handlerOf('add', { inputType: null })] })
  expect(ask({ before, after: cart({ handlers: [handlerOf('add', { input })] }) }).rule).toBe(rule)
})
