/** Measures `can-i restart` on three nodes with 24 partitions, with a history and without one. `npm run bench -- can-i`. */
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 15)

await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-can-i-'))
const builds = await buildsToCompare()

await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
await cluster.provision({ partitions: 24 })
await cluster.waitUntilServing()

/** Each build has its own histories, because it may not read those of the other. */
const measureSeconds = async (build: string, history: string, args: string): Promise<number> => {
  const state = join(folder.path, `${history}-${builds.indexOf(build)}`)
  const env = { NODE_COMPILE_CACHE: folder.path, XDG_STATE_HOME: state }
  const command = [build, ...args.split(' '), '-s', cluster.node('n1').address]
  return (await execa(process.execPath, command, { env, timeout: 180_000 })).durationMs / 1_000
}

for (const build of builds)
  await measureSeconds(build, 'recorded', 'check audit --record --fail-on never --fail-on-unknown never')
const question = 'can-i restart n2 --wait 2m'
const { withHistory, without } = await measureInTurn(builds, rounds, async (build) => ({
  withHistory: await measureSeconds(build, 'recorded', question),
  without: await measureSeconds(build, 'empty', question),
}))
printFigures(
  { figure: 'seconds with a history', ...withHistory },
  { figure: 'seconds without a history', ...without },
  { figure: 'with a history ÷ without', value: withHistory.value / without.value, goal: 1.1 },
)
