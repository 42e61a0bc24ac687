import assert from 'node:assert/strict'
import { copyFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { measureCli } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { measureInTurn, medians } from '../goals/compare-builds.ts'
import type { Comparison } from '../goals/goals.ts'
import { readUsage, type Usage } from '../goals/usage.ts'
import type { Line } from './lines.ts'

/** A build, and the folder with its files. */
export interface Place {
  readonly build: string
  readonly cwd: string
}

/** What a command or a page takes. */
export interface Cost extends Usage<Comparison> {
  /** The time of Restate's own tool; missing if none gives the same answer. */
  readonly peerSeconds?: number | undefined
}

/** The medians of some runs of a command. */
export const measureLine = async (line: Line, places: readonly Place[], rounds: number): Promise<Cost> => {
  const { args, exitCode = 0, writes, startsAs, peer: [tool, ...words] = [] } = line
  const usage = await measureInTurn(places, rounds, async ({ build, cwd }) => {
    if (writes !== undefined) await rm(join(cwd, writes), { force: true, recursive: true })
    if (startsAs !== undefined) await copyFile(join(cwd, startsAs), join(cwd, writes ?? ''))
    const result = await measureCli(args.split(' '), [], { build, cwd, stdout: 'ignore' })
    assert.equal(result.exitCode, exitCode, `${args}: ${result.stderr}`)
    return readUsage(result)
  })
  if (tool === undefined) return usage
  const [peerSeconds] = await medians(rounds, async () => [
    (await execa(tool, words, { stdout: 'ignore', timeout: 120_000 })).durationMs / 1_000,
  ])
  return { ...usage, peerSeconds }
}
