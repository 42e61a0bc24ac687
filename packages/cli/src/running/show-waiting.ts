import { elapsed } from '@restate-preflight/core/helpers'
import { printable } from '@restate-preflight/reporters/formats'
import type { CommandRun } from './command-run.ts'

const logEveryMs = 10_000

/** Shows why a long command waits. In a log, which has no status line, it prints a line now and then, if the reason has changed. */
export const showWaiting = ({
  streams,
  progress,
}: CommandRun): ((because: string, leftMs: number) => void) => {
  let [nextMs, last] = [0, '']
  return (because, leftMs) => {
    if (streams.stderr.isTerminal) return progress.blocked(because, leftMs)
    if (performance.now() < nextMs || because === last) return
    last = because
    nextMs = performance.now() + logEveryMs
    process.stderr.write(`Waiting up to ${elapsed(leftMs)}, because ${printable(because)}.\n`)
  }
}
