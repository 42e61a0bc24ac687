import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { showProgress } from '../src/output/progress.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** The first text that a terminal of this width shows. */
const shown = (width: number, because: string): string | undefined => {
  const texts: string[] = []
  using progress = showProgress({ isTerminal: true, width, color: false }, (text) => texts.push(text))
  progress.blocked(because, 60_000)
  vi.advanceTimersByTime(100)
  return texts[0]?.replace('\r\u001b[2K', '')
}

it('shows why a command waits', () => {
  expect(shown(100, 'n3 (N2) is down')).toBe('waiting up to 59.9 s, because n3 (N2) is down')
})

it('keeps the progress on one line in a narrow terminal', () => {
  expect(shown(40, 'the metadata store would lose its quorum')).toBe(
    'waiting up to 59.9 s, because the metad',
  )
})

it('shows the number of replayed calls while it keeps changing', () => {
  const texts: string[] = []
  using progress = showProgress({ isTerminal: true, width: 80, color: false }, (text) => texts.push(text))
  for (const done of [1, 2, 3]) {
    progress.counting('replaying the open calls', done, 9)
    vi.advanceTimersByTime(40)
  }
  expect(texts).toEqual(['\r\u001b[2Kreplaying the open calls (3 of 9 done)'])
})
