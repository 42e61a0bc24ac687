import { agree } from '@restate-preflight/core'
import { secondsText } from '@restate-preflight/core/host'
import { printable } from '@restate-preflight/reporters/formats'
import type { StreamTraits } from './streams.ts'

/** Progress on stderr, only shown in a terminal. */
export interface Progress extends Disposable {
  /** Shows what a settling cluster is waiting for, and for how many milliseconds at most. */
  settling(awaited: readonly string[], ms: number): void
  /** Shows why nodes cannot stop yet, and for how many milliseconds at most this command waits. */
  blocked(because: string, ms: number): void
  /** Shows the number of findings that are re-checked after this time, in milliseconds. */
  waiting(findings: number, ms: number): void
  /** Shows that a node has not answered yet. */
  reading(): void
  /** Shows how many of several clusters have been read. */
  clusters(done: number, all: number): void
  /** Shows how many of many quick steps are done, for example `replaying the open calls`. */
  counting(activity: string, done: number, all: number): void
  /** Shows a text that changes while a task runs. */
  showing(text: () => string): void
  done(): void
}

/** Shorter runs do not show any progress. */
const patienceMs = 700

/** Shows progress on one line, which is cleared at the end. Does nothing if stderr is not a terminal. */
export const showProgress = (
  { isTerminal, width }: StreamTraits,
  writeRaw: (text: string) => void = (text) => process.stderr.write(text),
): Progress => {
  let timer: NodeJS.Timeout | undefined
  let until = 0
  let shown: (() => string) | undefined
  let counted = ''
  const showCount = () => counted
  // A wrapped line could not be cleared.
  const write = (text: string) => writeRaw(`\r\u001b[2K${printable(text).slice(0, width - 1)}`)
  const done = () => {
    if (timer === undefined) return
    clearInterval(timer)
    timer = undefined
    write('')
  }
  const secondsLeft = () => secondsText(Math.max(until - performance.now(), 0))
  const start = (text: () => string) => {
    if (!isTerminal) return
    shown = text
    clearInterval(timer)
    timer = setInterval(() => write(text()), 100)
    timer.unref()
  }
  return {
    reading: () => {
      const started = performance.now()
      start(() => {
        const ms = performance.now() - started
        return ms < patienceMs ? '' : `reading the nodes; still waiting for an answer (${secondsText(ms)})`
      })
    },
    clusters: (count, all) => start(() => `reading the clusters (${count} of ${all} done)`),
    counting: (activity, count, all) => {
      counted = `${activity} (${count} of ${all} done)`
      // Restarting the timer for each step would keep it from firing.
      if (shown !== showCount || timer === undefined) start(showCount)
    },
    settling: ([first = '', ...others], ms) => {
      until = performance.now() + ms
      const more = others.length === 0 ? '' : ` (and ${others.length} more)`
      start(() => `waiting up to ${secondsLeft()} for ${first}${more}`)
    },
    blocked: (because, ms) => {
      until = performance.now() + ms
      start(() => `waiting up to ${secondsLeft()}, because ${because}`)
    },
    waiting: (findings, ms) => {
      until = performance.now() + ms
      const what = agree(findings, 'a finding', `${findings} findings`)
      start(() => `checking ${what} again in ${secondsLeft()}`)
    },
    showing: start,
    done,
    [Symbol.dispose]: done,
  }
}
