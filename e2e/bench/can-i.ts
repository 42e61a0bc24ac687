/**
 * Measures `can-i restart` with a history, on three nodes with 24 partitions. `npm run bench -- can-i [--against FILE]` compares it with
 * itself without a history, and with that package file. They alternate, and the ratio of their medians counts.
 */
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { startCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { buildsToCompare, inTurn, medians } from './goals/compare-builds.ts'
import { type Figure, printFigures } from './goals/goals.ts'

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 15)

await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-can-i-'))
const { against } = parseArgs({ options: { against: { type: 'string' } } }).values
const [own = '', ...earlier] = await buildsToCompare(against, folder.path)

await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
await cluster.provision({ partitions: 24 })
await cluster.waitUntilServing()

/** A build, and the folder in which it looks for its history. */
type Setup = readonly [build: string, state: string]

const measureMs = async ([build, state]: Setup, ...args: readonly string[]): Promise<number> => {
  const env = { NODE_COMPILE_CACHE: folder.path, XDG_STATE_HOME: join(folder.path, state) }
  const command = [build, ...args, '-s', cluster.node('n1').address]
  return (await execa(process.execPath, command, { env, timeout: 180_000 })).durationMs
}

await measureMs(
  [own, 'recorded'],
  'check',
  'audit',
  '--record',
  '--fail-on',
  'never',
  '--fail-on-unknown',
  'never',
)
const setups: readonly Setup[] = [
  [own, 'recorded'],
  [own, 'empty'],
  ...earlier.map((build): Setup => [build, 'recorded']),
]
const runRound = (): Promise<readonly number[]> =>
  inTurn(setups, (setup) => measureMs(setup, 'can-i', 'restart', 'n2', '--wait', '2m'))
// The first round fills the caches.
await runRound()
const [withHistory = NaN, without = NaN, before] = await medians(rounds, runRound)

console.log(`Medians of ${rounds}: can-i restart takes ${withHistory.toFixed(0)} ms with a history.`)
const figures: Figure[] = [{ figure: 'with a history ÷ without', value: withHistory / without, goal: 1.1 }]
if (before !== undefined)
  figures.push({ figure: 'with a history ÷ earlier package', value: withHistory / before, goal: 1.1 })
printFigures(...figures)
