import { setTimeout as delay } from 'node:timers/promises'
import type { LocalNode } from '@restate-preflight/local-cluster'
import { expect } from 'vitest'
import { eventually } from './eventually.ts'
import { program, type RunningProgram, startProgram } from './program.ts'

const strace = program('strace', 'strace')

/** Why no disk can be slowed down on this machine; undefined if it can. */
export const whyNoSlowDisk =
  strace.skip ?? (process.getuid?.() === 0 ? undefined : 'only root can slow down a disk')

/** Delays each fsync of a node, until the result is disposed. */
export const slowDisk = ({ pid }: LocalNode, ms: number): Promise<RunningProgram> =>
  startProgram(strace, () => [
    '-f',
    '-p',
    String(pid),
    '-e',
    'trace=fsync,fdatasync',
    '-e',
    `inject=fsync,fdatasync:delay_enter=${ms}ms`,
  ])

const stallMs = 2_900

/**
 * Delays each fsync by 2.9 s for 10 s of every 30, until the result is disposed.
 * Restate times only a third of its writes, so the first stall lasts until it has timed one.
 */
export const stallingDisk = async (node: LocalNode): Promise<AsyncDisposable> => {
  const stopping = new AbortController()
  const pause = (ms: number) => delay(ms, undefined, { signal: stopping.signal }).catch(() => undefined)
  const stallUntil = async (isOver: () => Promise<unknown>): Promise<void> => {
    await using _ = await slowDisk(node, stallMs)
    await isOver()
  }
  await stallUntil(() => untilWritesTake(node, stallMs, 1))
  const ended = (async () => {
    await pause(20_000)
    while (!stopping.signal.aborted) {
      await stallUntil(() => pause(10_000))
      await pause(20_000)
    }
  })()
  return {
    [Symbol.asyncDispose]: () => {
      stopping.abort()
      return ended
    },
  }
}

/** A quantile of a node's own metrics in milliseconds, by default of the recent writes of its log server; 0 without samples. */
export const quantileMs = async (
  { address }: LocalNode,
  quantile: 0.5 | 1,
  series = /^restate_rocksdb_perf_total_duration_seconds\{.*name="loglet-write-batch"/,
): Promise<number> => {
  const lines = (await (await fetch(new URL('/metrics', address))).text()).split('\n')
  const line = lines.find((one) => series.test(one) && one.includes(`quantile="${quantile}"`))
  return 1_000 * Number(line?.split(' ').at(-1) ?? 0)
}

/** Waits until the node itself reports that its writes take this long. */
export const untilWritesTake = (node: LocalNode, ms: number, quantile: 0.5 | 1 = 0.5): Promise<void> =>
  expect.poll(() => quantileMs(node, quantile), eventually).toBeGreaterThanOrEqual(ms)
