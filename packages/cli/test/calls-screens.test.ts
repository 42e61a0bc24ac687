import { facts } from '@restate-preflight/core'
import type { CallGroup, CallPosition } from '@restate-preflight/core/model'
import { verify } from '@restate-preflight/deployments'
import { recordedSource, showCalls } from '@restate-preflight/engine'
import { formats } from '@restate-preflight/reporters/formats'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { onSameCluster } from '../src/advice/same-cluster.ts'
import { parseSelection } from '../src/commands/calls/selection-flags.ts'
import { adminUrl, group, latest, old, scene } from './call-scenes.ts'
import { judge } from './judge.ts'

const { callsPretty, pretty } = await import('@restate-preflight/reporters')
const { verifyPretty } = await import('@restate-preflight/deployments')

const inputOf = (cluster: ClusterBuilder) => ({
  tool: { name: 'restate-preflight', version: '0.0.0' },
  source: recordedSource(cluster.build()),
  signal: new AbortController().signal,
})
const completed = <Report extends object>(report: Report): Report =>
  onSameCluster(report, { 'admin-url': adminUrl }, { addresses: [], addressMap: {}, tls: {} })

const checked = async (cluster: ClusterBuilder, verbose = false) => {
  const report = completed(await judge(cluster.build()))
  // The title without a fabric address is the longer one.
  return pretty(
    { ...report, cluster: { ...report.cluster, name: `Restate at ${adminUrl}` } },
    { width: 80, verbose },
  )
}
const verified = async (cluster: ClusterBuilder, verbose = false) => {
  const clock = { now: () => 0, random: () => 0, sleep: async () => undefined }
  const report = await verify({ ...inputOf(cluster), deployment: null, forMs: 0, minCalls: 20, clock })
  return verifyPretty(completed(report), { width: 80, verbose })
}
const shown = async (cluster: ClusterBuilder, ...names: readonly string[]) =>
  callsPretty(
    await showCalls(parseSelection(names, {}).places, {
      ...inputOf(cluster),
      openReader: () => expect.unreachable(),
    }),
    { width: 80 },
  )
const words = async (screen: Promise<string>) => (await screen).replaceAll(/\s+/g, ' ')

const past = group(1_900, 'succeeded', [800, 61])
const longAgo = group(900, 'succeeded', [800, 200])
const working = (name: string, count = 60) => group(count, 'succeeded', [59, 1], { handler: name })
const others = ['view', 'list', 'quote', 'refund', 'track'].map((name) => working(name))
const inStep = { position: { kind: 'step', name: 'charge' } } as const
const refused = { error: { status: 409, reason: '[409] sold out', kind: 2 } }
const unreachable = {
  error: {
    status: 500,
    code: 'RT0010',
    kind: 3,
    reason:
      "unable to reach the remote endpoint: error when calling 'http://checkout.shop:9080/': Connection refused (os error 111)",
  },
}

it.each([
  ['login password=hunter2 refused', 1],
  ['cannot fetch token: 401 Unauthorized', 0],
])('explains the mask once for the error %j, if it has one', async (reason, count) => {
  const error = { status: 500, code: 'RT0007', kind: 1, reason }
  const cluster = scene(
    past,
    ...['submit', 'view'].map((handler) => group(31, 'retrying', [59, 1], { handler, error })),
  )
  const report = await judge(cluster.build())
  const screens = [
    ...[checked(cluster), checked(cluster, true), verified(cluster), shown(cluster, 'Checkout/submit')],
    ...[formats.markdown, formats.html, formats.github].map(async ({ load }) => (await load())(report)),
  ]
  for (const screen of await Promise.all(screens.map(words))) {
    expect(screen).not.toContain('hunter2')
    expect(screen.split('has replaced possible secrets'), screen).toHaveLength(count + 1)
  }
})

const releases: Readonly<Record<string, readonly CallGroup[]>> = {
  retried: [past, group(31, 'retrying', [59, 1])],
  'retried and paused': [past, group(20, 'paused', [59, 30]), group(31, 'retrying', [29, 1])],
  'ending with errors': [past, group(31, 'failed', [59, 1])],
  hanging: [past, group(31, 'in-step', [59, 3], inStep)],
  'unreachable after the start': [
    past,
    group(9, 'succeeded', [59, 50]),
    group(31, 'retrying', [45, 1], { ...unreachable, deployment: null }),
  ],
  'retried with the longest error': [
    past,
    group(31, 'retrying', [59, 1], {
      error: { status: 500, code: 'RT0007', kind: 4, reason: 'invalid x '.repeat(30) },
    }),
  ],
  'paused from the start': [group(31, 'paused', [59, 1])],
}
const fixes: typeof releases = {
  'retried on the old code': [longAgo, group(31, 'retrying', [199, 61])],
  'paused on the old code': [longAgo, group(31, 'paused', [199, 61])],
  'hanging on the old code': [longAgo, group(31, 'in-step', [199, 61], inStep)],
  'unreachable on the old code': [longAgo, group(31, 'retrying', [199, 61], unreachable)],
}

describe('a terminal of 24 lines and 80 columns', () => {
  const expectToFit = (screen: string): void => {
    // The lines of the plugins come on top, and depend on the selection.
    const rows = screen
      .replace(/\n(?: {2}[✓✗▲?–] .*\n)+\n/, '\n')
      .trimEnd()
      .split('\n')
      .map((line) => Math.max(Math.ceil(line.length / 80), 1))
    expect(screen).toMatch(/^✗/)
    expect(
      rows.reduce((a, b) => a + b),
      screen,
    ).toBeLessThanOrEqual(24)
  }
  it.each(Object.entries({ ...releases, ...fixes }))('holds check for calls that are %s', async (_, calls) =>
    expectToFit(await checked(scene(...calls, ...others))),
  )
  it.each(Object.entries(releases))(
    'holds the same advice for the operator if calls are %s',
    async (_, calls) => {
      const address = 'http://checkout-d7fdd74948.shop.svc.cluster.local:9080/'
      const cluster = scene(...calls, ...others).change(facts.deployments, (all) =>
        all.map((one, index) => (index === all.length - 1 ? { ...one, address } : one)),
      )
      for (const screen of [checked(cluster), verified(cluster)]) {
        expectToFit(await screen)
        expect(await words(screen)).not.toMatch(
          /register (?:it|that)|roll back, (?!revert the RestateDeployment checkout, and change an annotation)/,
        )
      }
    },
  )
  it.each(Object.entries(releases))('holds verify for calls that are %s', async (_, calls) =>
    expectToFit(await verified(scene(...calls, ...others))),
  )
})

describe('the advice of check', () => {
  it('names the failing step, and points to the handler', async () => {
    const error = { status: 500, code: 'RT0007', kind: 1, reason: 'timed out.', step: 'assess' }
    expect(await words(checked(scene(past, group(31, 'retrying', [59, 1], { error }))))).toMatch(
      /timed out, in the step "assess"\.[^→]*→[^→]*restate-preflight calls Checkout\/submit/,
    )
  })

  it('has no empty argument for slow calls without an example, and no repair in backticks', async () => {
    const screen = await checked(
      scene(past, group(60, 'succeeded', [50, 1], { seconds: 8, example: undefined })),
      true,
    )
    expect(screen).toContain('restate-preflight calls Checkout/submit')
    expect(screen).not.toMatch(/''|`RESTATE_|`restate-preflight ca/)
  })

  it.each(Object.entries(fixes))(
    'counts the calls that are %s, and only moves them with -v',
    async (_, calls) => {
      const [screen, verbose] = [
        await words(checked(scene(...calls))),
        await words(checked(scene(...calls), true)),
      ]
      expect(screen).toMatch(/31 calls wait.* move them to a fix .*\(-v\)/)
      expect(screen).not.toContain('xargs')
      expect(verbose).toContain('resume --deployment latest')
    },
  )

  it.each([checked, verified])(
    'resumes the calls after each pause, also with more than ten steps',
    async (screenOf) => {
      const cluster = scene(
        past,
        group(31, 'retrying', [59, 1]),
        group(9, 'retrying', [59, 1], { deployment: null }),
      )
      const changes = (await words(screenOf(cluster, true)))
        .replaceAll(' \\', '')
        .match(/invocations pause|--deployment latest|resume </g)
      expect(changes).toEqual([1, 2].flatMap(() => ['invocations pause', '--deployment latest', 'resume <']))
      expect(await screenOf(cluster)).not.toContain('xargs')
    },
  )

  it('ends with the step that frees a key, and its cost', async () => {
    const position = { kind: 'key', name: 'all', awaitedCall: 'inv_7' } as const
    const cluster = scene(past, group(31, 'behind-call', [59, 3], { position }))
    expect((await judge(cluster.build(), { select: ['services'] })).findings[0]?.actions.at(-1)).toEqual({
      text: expect.stringMatching(/state may stay half updated, kill the call that holds the key/),
      command: 'restate -y invocations kill inv_7',
      optional: true,
    })
  })

  it('says that calls cannot move to an older SDK', async () => {
    const cluster = scene(...fixes['retried on the old code']!).change(facts.deployments, (all) =>
      all.map((one, index) => ({ ...one, maxProtocol: 7 - index })),
    )
    expect(await words(checked(cluster, true))).toMatch(/protocol 7 cannot move .* --movable/)
  })
})

it('shows calls as in the golden file', async () => {
  const hostile = { error: { status: 500, kind: 5, reason: '[500] \u001b[2J ::error::gone' } }
  const long = { service: 'SubscriptionRenewalWorkflow', handler: 'sendSecondReminder' }
  const cluster = scene(
    past,
    working('view'),
    group(27, 'in-step', [59, 3], inStep),
    group(2, 'failed', [400, 300], hostile),
    group(5, 'succeeded', [50, 9], long),
  )
  const sampled = scene({ ...working('view'), weight: 50 }).change(facts.outcomes, (all) => ({
    ...all,
    sample: { calls: 60, retained: 3_000 },
  }))
  const screens = await Promise.all([
    shown(cluster),
    shown(cluster, 'Checkout/submit'),
    shown(sampled),
    checked(cluster),
    verified(cluster),
    checked(scene(...fixes['retried on the old code']!)),
  ])
  await expect(screens.join(`\n${'─'.repeat(80)}\n`)).toMatchFileSnapshot('./screens/calls.txt')
})

it.each([checked, verified])('adds the baseline and the rule with -v', async (screenOf) => {
  const cluster = scene(...releases['retried']!)
  expect(await words(screenOf(cluster, true))).toMatch(/Baseline: 0% fail.*1,900 calls.* Rule many-retried: /)
  expect(await screenOf(cluster)).not.toContain('Baseline')
})

describe('check', () => {
  it.each<[CallGroup['state'], CallPosition, RegExp]>([
    ['running', inStep.position, /in the step "charge".*restart the service/],
    ['running', { kind: 'code', name: 'load' }, /after the step "load".*outside of steps/],
    ['waiting', { kind: 'signal', name: 'paid' }, /signal "paid".*uses the same name/],
    ['waiting', { kind: 'timer', dueSeconds: 600 }, /fires in 10 min.*duration of the sleep/],
    ['waiting', { kind: 'timer', dueSeconds: -90 }, /was due .* ago.*Restate has not fired/],
    [
      'behind-call',
      { kind: 'key', name: 'all', awaitedCall: 'inv_7', stateBytes: 9e6 },
      /"all".*9.0 MB.*describe \W*inv_7/,
    ],
    [
      'unstarted',
      { kind: 'limit', resource: 'limit-key-concurrency', name: 'acme' },
      /rule "acme".*raise the concurrency/,
    ],
  ])('names where calls hang, with its remedy: %s %j', async (state, position, expected) => {
    expect(await words(checked(scene(past, group(31, state, [59, 3], { position }))))).toMatch(expected)
  })

  it.each([
    [-500, true],
    [500, false],
  ])('reports a few calls whose timer is due in %i s: %s', async (dueSeconds, isReported) => {
    const asleep = group(4, 'waiting', [600, 590], {
      timerSeconds: 90,
      position: { kind: 'timer', dueSeconds },
    })
    const screen = await words(checked(scene(group(1_900, 'succeeded', [3_000, 1]), asleep)))
    expect(screen.includes('timer that was due 8 min ago'), screen).toBe(isReported)
    expect(screen.includes('MEDIUM')).toBe(isReported)
  })

  it('does not blame the calls that other handlers have made for a step that hangs', async () => {
    const child = group(5, 'waiting', [40, 30], { handler: 'expire', caller: 'Checkout' })
    expect(await checked(scene(past, child, group(31, 'running', [59, 3], inStep)))).not.toContain('expire')
  })

  it('counts every call that waits', async () => {
    const queued = group(20, 'behind-call', [1.5, 0])
    expect(await words(checked(scene(past, group(19, 'in-step', [59, 3]), queued)))).toContain(
      '39 calls wait',
    )
  })

  it.each(Object.entries(fixes))('does not blame a fix for calls that are %s', async (_, calls) => {
    const [finding, ...more] = (await judge(scene(...calls).build(), { select: ['services'] })).findings
    expect([finding?.severity, more]).toEqual(['high', []])
    expect(finding?.details).toMatch(new RegExp(`It began before the latest registration.*${old}`))
    expect(JSON.stringify([finding?.details, finding?.actions])).not.toMatch(
      new RegExp(`${latest}|roll back`),
    )
    expect(JSON.stringify(finding?.actions)).toContain('resume --deployment latest')
  })

  it('reports young failures at once only if they follow a move', async () => {
    const young = scene(past, working('submit'), group(2, 'retrying', [5, 4]))
    expect(await checked(young)).not.toContain('keep failing')
    const again = young.change(facts.failingCalls, (all) =>
      all.map((one) => ({ ...one, hasFailedAgain: true as const })),
    )
    expect(await checked(again)).toContain('2 calls keep failing')
  })

  it('shows the last resort only with -v', async () => {
    const cluster = scene(...fixes['paused on the old code']!)
    expect(await checked(cluster)).not.toContain('kill')
    expect(await checked(cluster, true)).toContain('kill the 31 calls')
  })

  it('names the setting duration only for a handler without a past', async () => {
    const first = group(3, 'retrying', [59, 50])
    expect(await checked(scene(first))).toContain('`duration`')
    expect(await checked(scene(past, first))).not.toContain('`duration`')
  })

  it.each([
    [
      'Checkout',
      'sumbit',
      /names "Checkout\/sumbit", which is not registered. Did you mean "Checkout\/submit"\?/,
    ],
    ['checkout', null, /Did you mean "Checkout"\?/],
    ['Checkout', 'submit', /^(?!.*not registered)/],
  ])('notes whether the setting outages can apply to %s/%s', async (service, handler, expected) => {
    expect(
      await words(checked(scene(past).set(facts.outageLimits, [{ service, handler, calls: 5 }]))),
    ).toMatch(expected)
  })

  it('does not claim that open calls work until one has ended or reached a wait', async () => {
    const open = group(84, 'running', [59, 3])
    expect(await checked(scene(open))).toContain('84 calls are open, and none has ended')
    expect(await checked(scene(open, working('view')))).not.toContain('none has ended')
    expect(await checked(scene({ ...open, state: 'waiting' }))).not.toContain('none has ended')
  })
})

describe('verify', () => {
  it('has one unit in a cell', async () => {
    expect(await verified(scene(past, working('submit', 13)))).toContain('0 of 1,900 → 0 of 13')
  })

  it('shows what has risen if refusals have turned into retries', async () => {
    const cluster = scene(
      past,
      group(380, 'failed', [800, 61], refused),
      working('submit', 150),
      group(30, 'retrying', [59, 1]),
    )
    expect(await words(verified(cluster))).toMatch(/does worse.* failed retried .* 17% → 17% 0% → 17%/)
  })

  it('names a deployment after the services that had calls', async () => {
    const idle = ['Audit', 'Auth', 'Bank', 'Cart'].map((service) =>
      group(1, 'succeeded', [8_000, 8_000], { service }),
    )
    expect(await verified(scene(past, working('submit'), ...idle))).toContain('the deployment of Checkout, ')
  })
})

it.each([
  [[''], {}, 'Invalid name'],
  [['Cart/key/add'], {}, 'without a key'],
  [['http://restate:9070'], {}, '--admin-url'],
  [[], { deployment: [''] }, 'Empty value'],
  [[], { status: ['failed'] }, 'Invalid value for --status'],
  [[], { code: ['RT0007'] }, 'needs --failing'],
  [[], { before: 'noon' }, 'Invalid time for --before'],
])('refuses to select %j with %j', (names, flags, message) => {
  expect(() => parseSelection(names, flags)).toThrow(message)
})

it('groups long names under their service, and keeps the plot', async () => {
  const service = 'com.example.orders.OrderFulfillmentOrchestration'
  const screen = await shown(scene(...['reserve', 'ship'].map((name) => ({ ...working(name), service }))))
  expect(screen).toMatch(/failures\n {2}com\.example\S+\n {2}✓ reserve .*▁\n {2}✓ ship .*▁\n/)
})

it('ends a quoted error with one period', async () => {
  const error = { status: 500, code: 'RT0001', kind: 1, reason: 'The handler has stopped its execution.' }
  for (const state of ['running', 'retrying', 'paused'] as const)
    expect(await checked(scene(past, group(31, state, [59, 3], { error })))).toMatch(
      /^(?![^]*\.\.)[^]*execution\./,
    )
})

it('reports the age and the place of calls that hang, for the page of their service', async () => {
  const { cluster } = await judge(scene(past, group(8, 'in-step', [59, 40], inStep)).build())
  expect(cluster.services?.traffic?.handlers[0]?.openCalls).toMatchObject([
    { calls: 8, oldestSeconds: 59, ...inStep },
  ])
})
