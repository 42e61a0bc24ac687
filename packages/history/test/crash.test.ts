import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openHistory } from '../src/index.ts'

const writer = fileURLToPath(new URL('write-until-killed.ts', import.meta.url))

let folder: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'history-'))
})
afterAll(() => {
  rmSync(folder, { recursive: true })
})

/** The IDs that a killed writer has printed. */
interface Written {
  readonly recorded: readonly string[]
  /** The run that it was recording when it was killed. */
  readonly interrupted: readonly string[]
}

/** Starts a writer, and kills it shortly after this number of runs, so that a slow machine needs no more writers. */
const writeUntilKilled = async (file: string, runs: number, afterMs: number): Promise<Written> => {
  const child = spawn(process.execPath, ['--conditions=@restate-preflight/source', writer, file], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const closed = once(child, 'close')
  let printed = ''
  child.stdout.on('data', (chunk) => (printed += String(chunk)))
  while (child.exitCode === null && printed.split('started').length <= runs + 1) await setTimeout(5)
  await setTimeout(afterMs)
  child.kill('SIGKILL')
  expect(await closed).toEqual([null, 'SIGKILL'])
  const idsAfter = (word: string) =>
    [...printed.matchAll(new RegExp(`^${word} (.+)\n`, 'gmu'))].map(([, id = '']) => id)
  const recorded = idsAfter('recorded')
  return { recorded, interrupted: idsAfter('started').slice(recorded.length) }
}

describe('several writers that are killed at random moments', { timeout: 120_000 }, () => {
  it('lose no run that was reported as recorded', async () => {
    const file = join(folder, 'history.db')
    const moments = await fc.sample(fc.noBias(fc.tuple(fc.nat(80), fc.nat(50))), { numRuns: 300 })
    const written: Written[] = []
    const recorded = () => written.flatMap((one) => one.recorded)
    while (recorded().length < 500) {
      const next = moments.splice(0, 3)
      written.push(...(await Promise.all(next.map((moment) => writeUntilKilled(file, ...moment)))))
    }
    const interrupted = written.flatMap((one) => one.interrupted)
    expect(interrupted).not.toEqual([])

    await using history = await openHistory(file)
    const [cluster] = await history.clusters()
    const kept = new Set(
      (await history.runs(cluster?.id ?? 0, { from: 0, limit: 1_000_000 })).map(({ id }) => id),
    )
    expect(recorded().filter((id) => !kept.has(id))).toEqual([])
    // Killed writers must not leave more than the run that they were recording.
    const known = new Set([...recorded(), ...interrupted])
    expect([...kept].filter((id) => !known.has(id))).toEqual([])
  })
})
