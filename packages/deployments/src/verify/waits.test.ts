import { handlerDoubts, handlerOutages } from '@restate-preflight/core/host'
import type { Handler } from '@restate-preflight/core/model'
import { type Behavior, calls } from '@restate-preflight/engine/test/traffic'
import { describe, expect, it } from 'vitest'
import { hang, later, limited, wait } from '../../test/agreement/parts.ts'
import { at, ofKind, old, released, type Scene, watched } from '../../test/releases.ts'

const found = (scene: Scene, kind: Handler['kind'] = 'exclusive'): string => {
  const snapshot = ofKind(kind)(released(scene)).build()
  return [
    ...handlerOutages(snapshot).map(({ problem }) => problem.replace('calls to Cart/add ', '')),
    ...handlerDoubts(snapshot).map(({ because }) => because),
  ].join()
}

const answered = { ...wait, takes: 1.5 }
const oneIn = (all: number, how: Behavior) => (index: number) => (index % all === all - 1 ? how : answered)

describe('a wait that times out', () => {
  const lost = { ...wait, takes: 15, error: '[408] timeout' }
  const third = {
    calls: [later(100, [0, 100], answered), later(90, [100, 190], oneIn(3, lost))],
    ageSeconds: 7_390,
  }

  it.for([
    ['exclusive', 'many fail'],
    ['workflow', 'many fail'],
    ['shared', ''],
  ] as const)('in a third of the calls of a handler of the kind %s gives "%s"', ([kind, expected]) => {
    expect(found(third, kind)).toBe(expected)
  })

  it('is quiet if its code is expected', () => {
    expect(found({ ...third, ...limited({ codes: [408] }) })).toBe('')
  })

  it.for([
    ['exclusive', 3, Infinity, 'does-worse'],
    ['exclusive', 1, 60, 'does-worse'],
    ['exclusive', 1, 100, 'does-not-work'],
    ['shared', 3, 60, 'undecided'],
    ['shared', 1, 60, 'undecided'],
  ] as const)('stops a release (%s): one call in %d, after one in %d', async ([kind, now, before, rule]) => {
    const all = [old(100, oneIn(before, lost)), calls(130, [0, 130], oneIn(now, lost))]
    const report = await watched(all, { change: ofKind(kind) })
    expect(report.rule).toBe(rule)
    expect(report.because).not.toContain('failed too')
    expect(report.handlers[0]?.after.failed).toBeGreaterThan(2)
  })

  it.for([
    ['exclusive', 10],
    ['shared', 10],
    ['shared', 2],
  ] as const)('lets a release pass (%s) that keeps one call in %d', async ([kind, all]) => {
    const report = await watched([calls(730, [-600, 130], oneIn(all, lost))], { change: ofKind(kind) })
    expect(report.exitCode).toBe(0)
  })

  it.for([
    ['has no finding while nothing is published', 20, ''],
    ['is in doubt if its timeouts are new', Infinity, 'few-succeed'],
  ] as const)('in a long poll %s', async ([, before, ofCheck]) => {
    const all = [old(110, oneIn(before, lost)), calls(40, [0, 60], lost)]
    expect(found({ calls: all }, 'shared')).toBe(ofCheck)
    expect((await watched(all, { change: ofKind('shared'), from: 60, forMs: 0 })).rule).toBe('undecided')
  })

  it('lets a release pass whose long poll is nearly always idle', async () => {
    const all = [old(100, (index) => (index === 50 ? answered : lost)), calls(130, [0, 130], lost)]
    expect(await watched(all, { change: ofKind('shared') })).toMatchObject({ exitCode: 0 })
  })
})

describe('a wait that never ends', () => {
  const usual = later(400, [0, 800], answered)
  const after = (seconds: number, how: Parameters<typeof calls>[2]) => ({
    calls: [usual, later(seconds / 2, [800, 800 + seconds], how)],
    ageSeconds: 8_000 + seconds,
  })
  const once = (how: Behavior) => (index: number) => (index === 0 ? how : answered)

  it.for([1_800, 3_700, 20_000])('stays the outage of its release after %d s', (ageSeconds) => {
    const all = [old(400, answered), calls(ageSeconds / 2, [0, ageSeconds], oneIn(16, wait))]
    expect(found({ calls: all, ageSeconds })).toBe('many are stuck')
  })

  it('is a finding if a release had too few earlier calls for an outage', () => {
    const all = [old(100, answered), calls(2_250, [0, 4_500], oneIn(16, wait))]
    expect(found({ calls: all, ageSeconds: 4_500 })).toBe('hanging')
  })

  it('is a finding after the rollback', () => {
    const all = [calls(100, [-4_700, -4_500], answered), calls(2_250, [-4_500, 0], oneIn(16, wait))]
    expect(found({ calls: [...all, calls(50, [0, 60], answered)] })).toBe('left-hanging')
  })

  it.for([
    ['at a signal', oneIn(16, wait)],
    ['in the code', oneIn(100, hang)],
    ['in a queue', oneIn(100, { ...hang, open: 'behind-call' })],
    ['in a single call', once(wait)],
  ] as const)('is a finding without a release: %s', ([, how]) => {
    expect(found(after(1_000, how))).toBe('hanging')
  })

  it.for([
    ['timers', 'exclusive', oneIn(16, { ...wait, shows: { timerSeconds: 86_400 } })],
    ['long polls', 'shared', oneIn(16, { ...wait, takes: 300, error: '[408] timeout' })],
    ['long steps that end', 'exclusive', oneIn(16, { takes: 300 })],
    ['a queue that moves', 'exclusive', oneIn(16, { takes: 2_000, open: 'behind-call' })],
    ['one approval', 'workflow', once(wait)],
    [
      'approvals, of which some have come',
      'workflow',
      (index: number) => oneIn(16, index < 60 ? { ...wait, takes: 90 } : wait)(index),
    ],
  ] as const)('is not confused with %s', ([, kind, how]) => {
    expect(found(after(1_000, how), kind)).toBe('')
  })

  it('is quiet within a configured duration', () => {
    expect(found({ ...after(1_000, oneIn(16, wait)), ...limited({ durationSeconds: 3_600 }) })).toBe('')
  })

  it('is called stuck, although a few calls have ended late', () => {
    const scene = after(800, (index) => (index % 40 === 20 ? { takes: 5 } : wait))
    expect(handlerOutages(released(scene).build())).toMatchObject([
      { isSlow: false, seen: 'Calls wait for a timer, a signal or another call' },
    ])
  })

  it('can only be selected by its time if no healthy call has stood as long', () => {
    const scene = after(1_000, oneIn(16, wait))
    const asleep = later(1, [0, 1], { ...wait, shows: { timerSeconds: 86_400 } })
    const since = (all: Scene['calls']) =>
      handlerDoubts(released({ ...scene, calls: all }).build()).map(({ hangingSince }) => hangingSince)
    // The last call that has stood for a minute began at this time.
    expect([since(scene.calls), since([...scene.calls, asleep])]).toEqual([[at(8_927)], [undefined]])
  })

  // The ages of one group of calls differ by up to 41%.
  it.for([184, 200, 250, 300, 330, 1_000])('is selected as it is counted, %d s after it began', (seconds) => {
    const starts = Array.from({ length: seconds / 8 }, (_, index) => 800 + 8 * index)
    const all = [...after(seconds, answered).calls, ...starts.map((start) => later(1, [start, start], wait))]
    const busy = later(4 * seconds, [800, 800 + seconds], answered)
    const [doubt] = handlerDoubts(released({ calls: [...all, busy], ageSeconds: 8_000 + seconds }).build())
    const selected = starts.filter((start) => at(7_200 + start) <= (doubt?.hangingSince ?? ''))
    expect(doubt).toMatchObject({ because: 'hanging', calls: selected.length, hangingCalls: selected.length })
  })
})
