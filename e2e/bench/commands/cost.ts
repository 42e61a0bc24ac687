import assert from 'node:assert/strict'
import { copyFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { measureCli } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { medians } from '../goals/compare-builds.ts'
import type { Line } from './lines.ts'

/** What a command or a page takes. */
export interface Cost {
  readonly seconds: number
  readonly cpuSeconds: number
  /** The peak of the resident memory. */
  readonly megabytes: number
  /** The time of Restate's own tool; missing if none gives the same answer. */
  readonly peerSeconds?: number
}

/** The medians of some runs of a command in a folder. */
export const measureLine = async (line: Line, cwd: string, rounds: number): Promise<Cost> => {
  const { args, exitCode = 0, writes, startsAs, peer: [tool, ...words] = [] } = line
  const [seconds = NaN, cpuSeconds = NaN, megabytes = NaN, peerSeconds] = await medians(rounds, async () => {
    if (writes !== undefined) await rm(join(cwd, writes), { force: true, recursive: true })
    if (startsAs !== undefined) await copyFile(join(cwd, startsAs), join(cwd, writes ?? ''))
    const { used, ...result } = await measureCli(args.split(' '), [], { cwd, stdout: 'ignore' })
    assert.equal(result.exitCode, exitCode, `${args}: ${result.stderr}`)
    const own = [
      result.durationMs / 1_000,
      (used.userCPUTime + used.systemCPUTime) / 1e6,
      used.maxRSS / 1_000,
    ]
    if (tool === undefined) return own
    return [...own, (await execa(tool, words, { stdout: 'ignore', timeout: 120_000 })).durationMs / 1_000]
  })
  return { seconds, cpuSeconds, megabytes, ...(peerSeconds !== undefined && { peerSeconds }) }
}
