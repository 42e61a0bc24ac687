/**
 * Compares the duration of a whole `check` with the commands of restatectl that show the same facts, on the same cluster of three nodes,
 * and `--version` with the start of Node.js. They alternate, and the ratio of their medians counts, because the load of the machine varies.
 * `npm run bench -- check`, which needs hyperfine; exit code 1 after a regression.
 */
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { shellWord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { restatectlBinary, startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { type Figure, printFigures } from './goals/goals.ts'

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 15)
const partitions = 24

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN

await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-check-'))

/** The cache of compiled code starts empty, so that earlier runs do not affect the result. */
const run = (file: string, ...args: readonly string[]) =>
  execa(file, args, { env: { NODE_COMPILE_CACHE: folder.path }, timeout: 60_000 })

const checkArgs = (address: string) => [cliPath, 'check', '-s', address, '-o', 'json', '--fail-on', 'never']

const check = async (address: string, ...args: readonly string[]): Promise<Report> => {
  const { stdout } = await run(process.execPath, ...checkArgs(address), ...args)
  return JSON.parse(stdout) as Report
}

const timed = async (action: () => Promise<unknown>): Promise<number> => {
  const started = performance.now()
  await action()
  return performance.now() - started
}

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
  ours: CommandLine,
  theirs: readonly CommandLine[],
): Promise<Omit<Figure, 'goal'>> => {
  const times: (readonly [number, number])[] = []
  for (let round = 0; round <= rounds; round++) {
    const [own = Number.NaN, ...others] = await elapsedMs([ours, ...theirs])
    times.push([own, others.reduce((sum, ms) => sum + ms)])
  }
  const medianOf = (side: 0 | 1) => median(times.slice(1).map((pair) => pair[side]))
  console.log(
    `${figure}, medians of ${rounds}: ${medianOf(0).toFixed(0)} ms and ${medianOf(1).toFixed(0)} ms (our first run: ${times[0]?.[0].toFixed(0)} ms)`,
  )
  return { figure, value: medianOf(0) / medianOf(1) }
}

const start = async (): Promise<Figure> => ({
  ...(await sideBySide(
    '--version ÷ Node.js',
    [process.execPath, cliPath, '--version'],
    [[process.execPath, '--eval', '0']],
  )),
  goal: 2.5,
  recorded: 1,
})

const healthy = async (address: string): Promise<readonly Figure[]> => {
  const ratio = await sideBySide(
    `check ÷ ${sameFacts.length} commands of restatectl`,
    [process.execPath, ...checkArgs(address)],
    sameFacts.map((command) => [restatectlBinary(), ...command.split(' '), '-s', address]),
  )
  const reports: Report[] = []
  for (let round = 0; round < rounds; round++) reports.push(await check(address))
  if (reports.some(({ scope }) => scope?.calls.status !== 'examined'))
    throw new Error('the check sent no probes')
  return [
    { ...ratio, goal: 3, recorded: 4.3 },
    {
      figure: `requests of a check of 3 nodes and ${partitions} partitions`,
      value: median(reports.map((report) => report.run.rpcs)),
      // For each node, 12 RPCs and a probe of each partition. For each partition, its epoch.
      goal: 3 * (12 + partitions) + partitions + 10,
    },
  ]
}

const oneNodeHung = async (cluster: LocalCluster, address: string): Promise<Figure> => {
  await cluster.node('n3').pause()
  // Without waiting for the cluster to settle, and without a re-check.
  const ms = await timed(() =>
    check(address, '--rpc-timeout', '3s', '--settle', '0', '--confirm', 'off', '--fail-on-unknown', 'never'),
  )
  await cluster.node('n3').resume()
  return { figure: 'seconds of check --rpc-timeout 3s with one hung node', value: ms / 1000, goal: 5 }
}

const main = async (): Promise<void> => {
  const version = await start()
  await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
  await cluster.provision({ partitions })
  await cluster.waitUntilServing()
  const address = cluster.addresses[0] ?? ''
  const figures = [version, ...(await healthy(address)), await oneNodeHung(cluster, address)]
  console.log()
  printFigures(...figures)
}

await main()
