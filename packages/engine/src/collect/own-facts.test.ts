import {
  defineCheck,
  defineFact,
  facts,
  PreflightError,
  type CollectorContext,
  type Fact,
  type SubjectKind,
} from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import { factOf, type PluginFact } from '@restate-preflight/core/host'
import { clusterBuilder, testTime } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { runChecks } from '../run/run.ts'
import { recordedSource, type SnapshotSource } from '../source.ts'
import { withOwnFacts, type OpenClient } from './index.ts'

type Read = (context: CollectorContext<Record<never, never>, Record<never, never>>) => Promise<Json>

const factReadBy = (read: Read, per: SubjectKind = 'node', timeoutMs = 300): PluginFact<Json> =>
  defineFact('acme.own', read, { per, timeoutMs })

/** Not used in these tests. The client has its own tests. */
const openClient: OpenClient = () => ({
  client: {
    get: () =>
      Promise.reject(
        new PreflightError('RP5007', 'GET http://a.example: TCP: connection refused', { layers: ['a', 'b'] }),
      ),
    head: () => Promise.reject(new Error('unused')),
    json: () => Promise.reject(new Error('unused')),
    sql: () => Promise.reject(new Error('unused')),
    answers: () => Promise.reject(new Error('unused')),
  },
  redact: (value) => value,
  redactText: (text) => text.replaceAll('hunter2', '***'),
  [Symbol.asyncDispose]: () => Promise.resolve(),
})

const live = (): SnapshotSource => ({ live: true, collect: async () => clusterBuilder().build() })

const collected = async ({ collector }: PluginFact<Json>, signal = new AbortController().signal) => {
  const source = withOwnFacts(live(), {
    collectors: [{ collector, options: {} }],
    openClient,
    now: () => Date.parse(testTime) + 1_000,
  })
  const needs = new Set([collector.fact.id])
  return source.collect({ needs, signal })
}

const told = async (fact: PluginFact<Json>, signal?: AbortSignal): Promise<Record<string, unknown>> => {
  const { facts: found } = await collected(fact, signal)
  const brief = (fact: Fact<unknown>) =>
    fact.status === 'collected' ? fact.value : `${fact.error.code} ${fact.error.message}`
  return Object.fromEntries(
    Object.entries(found['acme.own'] ?? {}).map(([subject, fact]) => [subject, brief(fact)]),
  )
}

describe('facts of plugins', () => {
  it('are added to the snapshot for each subject, with their effects', async () => {
    const snapshot = await collected(factReadBy(async ({ subject }) => `of ${subject}`))
    expect(snapshot.facts['acme.own']).toEqual(
      Object.fromEntries(
        ['N1', 'N2', 'N3'].map((key) => [
          key,
          { status: 'collected', value: `of ${key}`, node: null, readAt: '2026-01-01T12:00:01.000Z' },
        ]),
      ),
    )
    expect(snapshot.cost.effects).toContain('http-read')
    expect(snapshot.endedAt).toBe('2026-01-01T12:00:01.000Z')
  })

  it.each([
    ['cluster', ['cluster']],
    ['address', ['http://127.0.0.1:5001']],
    ['partition', ['0', '1', '2', '3']],
  ] as const)('are collected per %s', async (per, subjects) => {
    expect(Object.keys(await told(factReadBy(async () => 1, per)))).toEqual(subjects)
  })

  it('are not collected if no check needs them', async () => {
    let calls = 0
    const { collector } = factReadBy(async () => (calls += 1))
    const source = withOwnFacts(live(), {
      collectors: [{ collector, options: {} }],
      openClient,
      now: Date.now,
    })
    await source.collect({
      needs: new Set(),
      signal: new AbortController().signal,
    })
    expect(calls).toBe(0)
  })

  it('can depend on facts of the cluster, which the run then reads', async () => {
    const asked: string[] = []
    const source: SnapshotSource = {
      live: true,
      collect: async ({ needs }) => {
        asked.push(...needs)
        return clusterBuilder().build()
      },
    }
    const fact = defineFact('acme.own', async ({ look }) => look('logs').status, {
      facts: { logs: facts.logs },
    })
    const own = withOwnFacts(source, {
      collectors: [{ collector: fact.collector, options: {} }],
      openClient,
      now: Date.now,
    })
    const snapshot = await own.collect({
      needs: new Set(['acme.own']),
      signal: new AbortController().signal,
    })
    expect(asked).toContain(facts.logs.id)
    expect(factOf(snapshot, fact)).toMatchObject({ value: 'collected' })
  })

  it('fail separately for each subject', async () => {
    const fact = factReadBy(async ({ subject }) => {
      if (subject === 'N2') throw new Error('no hunter2 here')
      return subject
    })
    expect(await told(fact)).toEqual({
      N1: 'N1',
      N2: expect.stringMatching(/^RP5003 the collector of acme\.own threw an exception: no \*{3} here \(/),
      N3: 'N3',
    })
  })

  const circular: { self?: unknown } = {}
  circular.self = circular
  const broken: readonly (readonly [string, Read, RegExp])[] = [
    [
      'throws',
      () => Promise.reject(new Error('boom')),
      /^RP5003 .*threw an exception: boom \(own-facts\.test\.ts:\d+\)$/,
    ],
    [
      'throws at once',
      () => {
        throw new Error('boom')
      },
      /^RP5003 .*threw an exception: boom \(own-facts\.test\.ts:\d+\)$/,
    ],
    ['never ends', () => new Promise(() => {}), /^RP5004 .*did not finish within 300 ms$/],
    [
      'never returns',
      () => {
        for (;;);
      },
      /^RP5004 .*did not return within 300 ms$/,
    ],
    [
      'cannot connect',
      ({ http }) => http.get('http://a.example').then(({ text }) => text),
      /^RP5007 .*connection refused$/,
    ],
    ['returns nothing', async () => undefined as unknown as Json, /^RP5006 .*not JSON$/],
    [
      'returns a date',
      async () => ({ expires: new Date(0) }) as unknown as Json,
      /^RP5006 .*`expires` is a Date; use texts/,
    ],
    ['returns a set', async () => new Set(['N1']) as unknown as Json, /^RP5006 .*it is a Set/],
    [
      'forgets to await requests that fail',
      async ({ http }) =>
        ({ a: http.get('http://a.example'), b: http.get('http://b.example') }) as unknown as Json,
      /^RP5006 .*`a` is a Promise; is an `await` missing\?$/,
    ],
    [
      'forgets to await',
      async () => ({ ready: Promise.resolve(true) }) as unknown as Json,
      /^RP5006 .*`ready` is a Promise; is an `await` missing/,
    ],
    ['returns a circular value', async () => circular as Json, /^RP5006 .*cannot be stored: /],
    ['returns a function', async () => (() => 1) as unknown as Json, /^RP5006 .*not JSON$/],
    [
      'returns more levels than a saved report may have',
      async () => JSON.parse(`${'['.repeat(99)}${']'.repeat(99)}`) as Json,
      /^RP5006 .*nested more than 80 levels deep$/,
    ],
    ['returns too much', async () => 'x'.repeat(300_000), /^RP5006 .*300002 characters/],
  ]
  it.each(broken)('are unavailable if their collector %s', async (_, read, message) => {
    const values = Object.values(await told(factReadBy(read, 'cluster')))
    expect(values).toEqual([expect.stringMatching(message)])
  })

  it('keep the values that were read before the timeout', async () => {
    const fact = factReadBy(({ subject }) =>
      subject === 'N1' ? new Promise(() => {}) : Promise.resolve(subject),
    )
    expect(await told(fact)).toEqual({
      N1: 'RP5004 the collector of acme.own did not finish within 300 ms',
      N2: 'N2',
      N3: 'N3',
    })
  })

  it('are not read for other subjects after their collector did not return', async () => {
    const asked: string[] = []
    const fact = factReadBy(({ subject }) => {
      asked.push(subject)
      for (;;);
    })
    const reason = 'RP5004 acme.own: it did not return within 300 ms'
    expect(await told(fact)).toEqual({ N1: reason, N2: reason, N3: reason })
    expect(asked).toEqual(['N1'])
  })

  it.each([
    ['deadline', 'RP6001'],
    ['SIGINT', 'RP6002'],
  ])('end with the run (%s)', async (reason, code) => {
    const ending = new AbortController()
    setTimeout(() => ending.abort(reason), 20)
    const values = await told(
      factReadBy(() => new Promise(() => {}), 'cluster', 10_000),
      ending.signal,
    )
    expect(values['cluster']).toMatch(new RegExp(`^${code} `))
  })
})

describe('a run with facts of plugins', () => {
  let look = 0
  let looks: readonly number[] = []
  const own = defineFact('acme.own', async () => looks[look++] ?? 0)
  const check = defineCheck({
    id: 'acme/own-is-small',
    should: 'it is small',
    severity: 'high',
    facts: { own },
    run({ facts, report }) {
      if (facts.own > 0) report(`It is large: ${facts.own}`)
    },
  })
  const run = (source: SnapshotSource) =>
    runChecks({
      source,
      plan: { planned: [{ check, required: true, options: {} }], left: [] },
      policy: { failOn: 'high', failOnUnknown: 'required' },
      confirm: 'all',
      tool: { name: 'test', version: '0', plugins: [] },
      profile: 'default',
      runId: 'test',
      signal: new AbortController().signal,
      clock: { now: () => Date.parse(testTime), random: () => 0, sleep: async () => {} },
    })
  const collecting = (...values: readonly number[]): SnapshotSource => {
    look = 0
    looks = values
    return withOwnFacts(live(), {
      collectors: [{ collector: own.collector, options: {} }],
      openClient,
      now: () => Date.parse(testTime),
    })
  }

  it('reads them again before a finding counts', async () => {
    expect((await run(collecting(5, 5))).report.findings).toMatchObject([{ confirmation: 'confirmed' }])
    expect((await run(collecting(5, 0))).report.findings).toMatchObject([{ confirmation: 'transient' }])
  })

  it('has the same result from its recording, without calling the collector', async () => {
    const first = await run(collecting(5, 5))
    const again = await run(
      recordedSource(JSON.parse(JSON.stringify(first.recording)) as typeof first.recording),
    )
    const untimed = ({ checks, ...report }: typeof first.report) => ({
      ...report,
      checks: checks.map((check) => ({ ...check, durationMs: 0 })),
    })
    expect(untimed(again.report)).toEqual(untimed(first.report))
  })

  it('is unknown if the recording does not have them', async () => {
    const { report } = await run(recordedSource(clusterBuilder().build()))
    expect(report.checks).toMatchObject([{ outcome: 'unknown', unknown: [{ error: { code: 'RP6003' } }] }])
  })
})
