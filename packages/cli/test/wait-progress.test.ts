import type { WaitProgress, WaitStep } from '@restate-preflight/engine'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { traitsOf } from '../src/output/streams.ts'
import { showWait } from '../src/output/wait-progress.ts'

const reporters = await import('@restate-preflight/reporters')

/**
 * The output on stderr while waiting. After a deliberate change, run `npm run golden` and review the diff of
 * test/screens/wait line by line.
 */
const step = (afterMs: number, changes: Partial<WaitStep>): WaitStep => ({
  at: '2026-01-01T12:00:00.000Z',
  afterMs,
  state: 'forming',
  because: 'N2 and N3 have not fully joined yet',
  waitsFor: [],
  nodes: {},
  pending: [{ for: 'serving', because: 'forming: N2 and N3 have not fully joined yet' }],
  illegal: false,
  ...changes,
})

/** Half a minute of a cluster that bootstraps, does not change for a while, goes back to an earlier state, and finally serves. */
const looks: readonly WaitProgress[] = (
  [
    [
      step(200, {
        state: 'unprovisioned',
        waitsFor: ['the cluster to be provisioned'],
        pending: [{ for: 'serving', because: 'unprovisioned: N1, N2 and N3 wait to be provisioned' }],
      }),
      0,
      null,
    ],
    [
      step(3_400, {
        waitsFor: [
          'http://127.0.0.1:15029 to join (it can read the cluster metadata, but has not joined the cluster yet)',
          'N2 to join (its metadata server is joining the metadata store)',
        ],
      }),
      0,
      null,
    ],
    [
      step(5_000, {
        waitsFor: [
          'http://127.0.0.1:15029 to join (it can read the cluster metadata, but has not joined the cluster yet)',
          'N2 to join (its metadata server is joining the metadata store)',
        ],
      }),
      1_600,
      null,
    ],
    [
      step(9_000, {
        state: 'unprovisioned',
        waitsFor: ['the cluster to be provisioned'],
        pending: [
          { for: 'serving', because: 'unprovisioned' },
          { for: 'health/log-writable', because: 'RP4001 not provisioned\u001b[2J' },
        ],
        illegal: true,
      }),
      0,
      null,
    ],
    [step(31_000, { state: 'serving', because: 'all 3 nodes are serving', pending: [] }), 0, 0],
  ] as const
).map(([each, unchangedMs, heldMs]) => ({ step: each, unchangedMs, heldMs }))

/** The permanent lines, followed by each version of the line that is updated in place. */
const terminal = () => {
  const rows: string[] = []
  let current = ''
  return {
    rows,
    write: (text: string) => {
      for (const part of text.split(/(\r\u001b\[2K|\n)/)) {
        if (part === '\n') {
          rows.push(current)
          current = ''
        } else if (part.startsWith('\r')) current = ''
        else current += part
      }
    },
    picture: () => rows.push(`│ ${current}`),
    current: () => current,
  }
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
})
afterEach(() => {
  vi.useRealTimers()
})

describe('the progress of a wait', () => {
  it.each([60, 100])(
    'on a terminal with %i columns is a line that is updated in place below the changes',
    async (columns) => {
      const screen = terminal()
      const traits = traitsOf({ isTTY: true, columns }, { NO_COLOR: '1' }, false)
      const shown = showWait(traits, reporters, false, screen.write)
      for (const look of looks) {
        shown.show(look)
        screen.picture()
        vi.advanceTimersByTime(2_000)
        screen.picture()
      }
      shown[Symbol.dispose]()
      vi.advanceTimersByTime(2_000)
      expect(screen.current()).toBe('')
      expect(screen.rows.filter((row) => row.replace(/^│ /, '').length > columns)).toEqual([])
      await expect(`${screen.rows.join('\n')}\n`).toMatchFileSnapshot(
        `./screens/wait/terminal-${columns}.txt`,
      )
    },
  )

  it('in a pipe is one line per change, without control sequences', async () => {
    const written: string[] = []
    const traits = traitsOf({}, { NO_COLOR: '1' }, false)
    const shown = showWait(traits, reporters, false, (text) => written.push(text))
    for (const look of looks) {
      shown.show(look)
      vi.advanceTimersByTime(2_000)
    }
    shown[Symbol.dispose]()
    const text = written.join('')
    expect(text).toMatch(/^[^\u001b\r]*$/)
    await expect(text).toMatchFileSnapshot('./screens/wait/pipe.txt')
  })

  it('has no colour, regardless of the environment', () => {
    const told = (env: Readonly<Record<string, string>>) => {
      const written: string[] = []
      const traits = traitsOf({ isTTY: true, columns: 100 }, env, false)
      using shown = showWait(traits, reporters, false, (text) => written.push(text))
      for (const look of looks) shown.show(look)
      return written
    }
    expect(told({ FORCE_COLOR: '1' })).toEqual(told({ NO_COLOR: '1' }))
  })

  it('is empty with -q', () => {
    const written: string[] = []
    const shown = showWait(traitsOf({ isTTY: true, columns: 60 }, {}, false), reporters, true, (text) =>
      written.push(text),
    )
    for (const look of looks) shown.show(look)
    shown[Symbol.dispose]()
    expect(written).toEqual([])
  })
})
