import { facts } from '@restate-preflight/core'
import { type Behavior, type Call, calls } from '@restate-preflight/engine/test/traffic'
import { describe, expect, it } from 'vitest'
import { fresh, old, released, verified } from '../../test/releases.ts'
import type { VerifyInput } from './verify.ts'

interface Script {
  /** The calls that the command makes in its first second. */
  readonly makes?: readonly Behavior[]
  /** After two seconds, it exits with this code. With null, it runs until it is stopped. */
  readonly exits?: number | null
  readonly traffic?: readonly Call[]
  readonly unreadFrom?: number
  /** Whether the command's slow calls end between the two queries of a read, so that this read lacks them. */
  readonly endsDuringRead?: boolean
}

const having = (text: string): unknown => expect.stringContaining(text)

/** Starts a second after the registration. */
const smoked = (script: Script, input: Partial<VerifyInput> = {}) => {
  const { makes = [{}, {}, {}], exits = 0, traffic = old(6), unreadFrom = Infinity } = script
  const all = [...traffic]
  const exit = Promise.withResolvers<number>()
  let [seconds, endsAt] = [1, Infinity]
  return verified([], {
    minCalls: 1,
    forMs: 60_000,
    clock: {
      random: () => 0,
      now: () => seconds * 1_000,
      sleep: async (ms) => {
        seconds += ms / 1_000
        if (seconds >= endsAt && exits !== null) exit.resolve(exits)
        await new Promise(setImmediate)
      },
    },
    source: {
      live: true,
      collect: async () => {
        const isEnding = ({ at, takes = 0 }: Call) => at > 0 && takes > 1 && Math.ceil(at + takes) === seconds
        const seen = script.endsDuringRead === true ? all.filter((call) => !isEnding(call)) : all
        const cluster = released({ calls: [seen], ageSeconds: seconds })
        return (seconds < unreadFrom ? cluster : cluster.lose(facts.outcomes)).build()
      },
    },
    smokeTest: {
      program: './smoke',
      run: (stop) => {
        all.push(...calls(makes.length, [seconds, seconds + 1], (index) => makes[index]!))
        endsAt = seconds + 2
        stop.addEventListener('abort', () => exit.resolve(143))
        return exit.promise
      },
    },
    ...input,
  })
}

describe('a smoke test', () => {
  it.each([undefined, 10_000])('passes with three calls after an overlap of %s ms', async (overlapMs) => {
    expect(await smoked({}, { overlapMs })).toMatchObject({
      exitCode: 0,
      because: 'Cart, revision 8, passed the smoke test',
      notes: [having('only 3 calls')],
      smokeTest: { status: 'succeeded', exitCode: 0, calls: 3 },
    })
  })

  it('needs the calls that --min-calls names', async () => {
    expect(await smoked({}, { minCalls: 5 })).toMatchObject({
      exitCode: 3,
      because: 'only 3 of 5 calls have ended',
    })
  })

  it.each<[string, Script]>([
    ['its calls succeed', {}],
    ['the service was never called', { makes: [], traffic: [] }],
    ['the calls cannot be read', { unreadFrom: 2 }],
  ])('fails with the rollback if the command fails, and %s', async (_, script) => {
    const report = await smoked({ ...script, exits: 22 })
    expect(report).toMatchObject({
      exitCode: 1,
      rule: 'smoke-test-failed',
      nextSteps: [{ text: having('To roll back') }, { command: having('register --yes --force') }],
    })
    expect(report.notes).toContain('./smoke exited with 22.')
  })

  it('does not take earlier calls for its own', async () => {
    expect(await smoked({ makes: [], traffic: [...old(6), ...calls(30, [0, 0.5])] })).toMatchObject({
      exitCode: 3,
      rule: 'smoke-test-without-calls',
    })
  })

  it.each<[string, Behavior, boolean]>([
    ['succeeds', { takes: 9 }, true],
    ['fails', { takes: 9, error: '[500] no price' }, false],
    ['hangs', { takes: Infinity }, false],
  ])('follows a one-way call that %s after the command', async (_, how, passes) => {
    const report = await smoked({ makes: [{}, {}, how], traffic: old(6, { takes: 8 }) })
    expect(report.exitCode === 0).toBe(passes)
    if (passes) expect(report.calls).toBe(3)
  })

  it.each([2.5, 3.5, 6])('waits for a call of %s s that ends during a read', async (takes) => {
    const script = { traffic: old(6, { takes: 8 }), endsDuringRead: true }
    expect(await smoked({ ...script, makes: [{ takes }] })).toMatchObject({ exitCode: 0, calls: 1 })
  })

  it.each([2.1, 3.1, 6])('does not pass if a call of %s s fails during a read', async (takes) => {
    const makes = [{}, {}, { takes, error: '[500] no price' }]
    expect((await smoked({ makes, traffic: old(6, { takes: 8 }), endsDuringRead: true })).exitCode).not.toBe(
      0,
    )
  })

  it('follows a call only until its usual wait', async () => {
    const how = { open: 'waiting', takes: 600 } as const
    expect(await smoked({ makes: [how], traffic: calls(12, [-9_000, -900], how) })).toMatchObject({
      exitCode: 0,
    })
  })

  const invalid = { error: '[400] invalid' }

  it('passes at once if it expects a 400', async () => {
    const { exitCode, notes, run } = await smoked({
      makes: [{}, {}, invalid],
      traffic: calls(100, [-200, -100]),
    })
    expect(exitCode).toBe(0)
    expect(notes).toContainEqual(having('1 call to Cart/add ended with 400'))
    expect(run.durationMs).toBeLessThan(10_000)
  })

  it.each<[string, Script]>([
    ['a server error', { makes: [{}, {}, { error: '[500] no price' }] }],
    ['a handler without a success', { makes: [{ handler: 'view' }, invalid] }],
    [
      'the refusals of other clients',
      { traffic: [...old(600), ...fresh(60, (index) => (index % 8 ? {} : invalid))] },
    ],
  ])('does not excuse %s', async (_, script) => {
    expect(await smoked({ traffic: old(100), ...script })).toMatchObject({ exitCode: 3 })
  })

  it('does not wait for a long timer that earlier calls had too', async () => {
    const sleeper = { open: 'waiting', takes: 86_400, shows: { timerSeconds: 86_400 } } as const
    const makes = [sleeper, {}]
    expect(await smoked({ makes, traffic: old(100, (index) => (index % 20 ? {} : sleeper)) })).toMatchObject({
      exitCode: 0,
      notes: expect.arrayContaining([having('1 call to Cart/add waits for a timer of')]),
    })
    expect(await smoked({ makes, traffic: old(100) })).toMatchObject({ exitCode: 3 })
  })

  it('does not wait for a rare handler that it has not called', async () => {
    const { exitCode, run } = await smoked({ traffic: old(15, { handler: 'view' }) })
    expect([exitCode, run.durationMs < 10_000]).toEqual([0, true])
  })

  it('passes although steady traffic always has an open call', async () => {
    expect(await smoked({ traffic: calls(800, [-600, 200], { takes: 1.5 }) })).toMatchObject({ exitCode: 0 })
  })

  it('is stopped when the time is up', async () => {
    expect(await smoked({ exits: null })).toMatchObject({
      exitCode: 3,
      rule: 'smoke-test-unfinished',
      smokeTest: { status: 'stopped', exitCode: null },
    })
  })

  it.each([
    ['stopped', undefined],
    ['not-run', 30_000],
  ])('is %s if other calls fail the release first', async (status, overlapMs) => {
    const traffic = [...old(600), ...fresh(60, { error: '[500] no price' })]
    expect(await smoked({ exits: null, traffic }, { overlapMs })).toMatchObject({
      rule: 'does-worse',
      smokeTest: { status },
    })
  })

  it('rejects if the command cannot start', async () => {
    const smokeTest = { program: './smoke', run: () => Promise.reject(new Error('not found')) }
    await expect(smoked({}, { smokeTest })).rejects.toThrow('not found')
  })
})

describe('without a smoke test, verify', () => {
  const input = { smokeTest: undefined, minCalls: 20, forMs: 120_000 }

  it('counts the calls that came during the overlap', async () => {
    const traffic = [...old(6), ...calls(3, [2, 3])]
    expect(await smoked({ traffic }, { ...input, overlapMs: 10_000 })).toMatchObject({
      exitCode: 3,
      because: '3 calls came during the overlap, and no call has ended after it',
    })
  })

  it.each([
    [0, having('No calls from before the release were found')],
    [20, having('Use --for 15m, or let verify run a smoke test')],
    [200, undefined],
  ])('knows at its first read whether %i calls in ten minutes are too few', async (count, expected) => {
    const hints: unknown[] = []
    await smoked({ traffic: old(count) }, { ...input, onProgress: ({ hint }) => hints.push(hint) })
    expect(hints[0]).toEqual(expected)
  })
})
