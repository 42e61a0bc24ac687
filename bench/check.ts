/**
 * Compares the duration of a whole `check` with the commands of restatectl that show the same facts, on the same cluster of three nodes,
 * and `--version` with the start of Node.js. They alternate, and the ratio of their medians counts, because the load of the machine varies.
 * `npm run bench -- check [--against FILE]` needs hyperfine. It exits with 1 if a figure is over 15% worse than that of this package file.
 */
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { shellWord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { restatectlBinary, startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { buildsToCompare, compared, inTurn, medians } from './goals/earlier-package.ts'
import { type Figure, printFigures } from './goals/goals.ts'

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 15)
const partitions = 24

await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-check-'))
const { against } = parseArgs({ options: { against: { type: 'string' } } }).values
const builds = await buildsToCompare(against, folder.path)

/** The cache of compiled code starts empty, so that earlier runs do not affect the result. */
const run = (file: string, ...args: readonly string[]) =>
  execa(file, args, { env: { NODE_COMPILE_CACHE: folder.path }, timeout: 60_000 })

const checkArgs = (address: string): CommandLine => [
  'check',
  '-s',
  address,
  '-o',
  'json',
  '--fail-on',
  'never',
]

const withEachBuild = (args: CommandLine): readonly CommandLine[] =>
  builds.map((build) => [process.execPath, build, ...args])

/** The commands that an operator needs to see what a check reads. */
const sameFacts = [
  'status --extra',
  'nodes list --extra',
  'partitions list',
  'logs list',
  'metadata-server list-servers',
  'replicated-loglet list-servers',
  'config get',
]

type CommandLine = readonly string[]

/** Runs each command once with hyperfine, which starts it without a shell, and returns the elapsed times. */
const elapsedMs = async (commands: readonly CommandLine[]): Promise<readonly number[]> => {
  const file = join(folder.path, 'times.json')
  const lines = commands.map((words) => words.map(shellWord).join(' '))
  await run('hyperfine', '--shell=none', '--runs=1', '--export-json', file, ...lines)
  const { results } = JSON.parse(await readFile(file, 'utf8')) as {
    readonly results: readonly { readonly mean: number }[]
  }
  return results.map(({ mean }) => mean * 1000)
}

/** The ratio of the medians of our command and of theirs together. The first round fills the caches, and does not count. */
const sideBySide = async (
  figure: string,
  args: CommandLine,
  theirs: readonly CommandLine[],
): Promise<Omit<Figure, 'goal'>> => {
  const round = async (): Promise<readonly number[]> => {
    const times = await elapsedMs([...withEachBuild(args), ...theirs])
    return [times.slice(builds.length).reduce((sum, ms) => sum + ms), ...times.slice(0, builds.length)]
  }
  const [, first] = await round()
  const [other = NaN, ...own] = await medians(rounds, round)
  console.log(
    `${figure}, medians of ${rounds}: ${own[0]?.toFixed(0)} ms and ${other.toFixed(0)} ms (our first run: ${first?.toFixed(0)} ms)`,
  )
  return { figure, ...compared(own.map((ms) => ms / other)) }
}

const start = async (): Promise<Figure> => ({
  ...(await sideBySide('--version ÷ Node.js', ['--version'], [[process.execPath, '--eval', '0']])),
  goal: 2.5,
})

const healthy = async (address: string): Promise<readonly Figure[]> => {
  const ratio = await sideBySide(
    `check ÷ ${sameFacts.length} commands of restatectl`,
    checkArgs(address),
    sameFacts.map((command) => [restatectlBinary(), ...command.split(' '), '-s', address]),
  )
  const countRequests = async (build: string): Promise<number> => {
    const report = JSON.parse((await run(process.execPath, build, ...checkArgs(address))).stdout) as Report
    if (report.scope?.calls.status !== 'examined') throw new Error('the check sent no probes')
    return report.run.rpcs
  }
  return [
    { ...ratio, goal: 3 },
    {
      figure: `requests of a check of 3 nodes and ${partitions} partitions`,
      ...compared(await medians(5, () => inTurn(builds, countRequests))),
      // For each node, 12 RPCs and a probe of each partition. For each partition, its epoch.
      goal: 3 * (12 + partitions) + partitions + 10,
    },
  ]
}

/** The first check after the pause takes longer or shorter, depending on what the node has led. So only later ones are compared. */
const oneNodeHung = async (cluster: LocalCluster, address: string): Promise<readonly Figure[]> => {
  // Without waiting for the cluster to settle, and without a re-check.
  const flags = '--rpc-timeout 3s --settle 0 --confirm off --fail-on-unknown never'.split(' ')
  const round = async (): Promise<readonly number[]> =>
    (await elapsedMs(withEachBuild([...checkArgs(address), ...flags]))).map((ms) => ms / 1000)
  await cluster.node('n3').pause()
  const [first, later] = [await round(), await medians(3, round)]
  await cluster.node('n3').resume()
  return [
    {
      figure: 'seconds of check --rpc-timeout 3s with one hung node',
      ...compared(first.slice(0, 1)),
      goal: 5,
    },
    { figure: 'the same in later checks', ...compared(later), goal: 5 },
  ]
}

const main = async (): Promise<void> => {
  const version = await start()
  await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
  await cluster.provision({ partitions })
  await cluster.waitUntilServing()
  const address = cluster.addresses[0] ?? ''
  const figures = [version, ...(await healthy(address)), ...(await oneNodeHung(cluster, address))]
  console.log()
  printFigures(...figures)
}

await main()
