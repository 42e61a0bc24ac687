/**
 * Compares a whole `check` with the commands of Restate's tools that show the same facts, on a cluster of three nodes, first empty and then
 * with two calls a second. It also compares `--version` with the start of Node.js. They alternate, and the ratio of their medians counts,
 * because the load of the machine varies. `npm run bench -- check` needs Linux, hyperfine and curl. With `--against`, this build runs twice
 * in each round, which shows the noise.
 * As root, it also measures with a round trip of 100 ms. `--distance` runs only that part.
 */
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { shellWord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { developerAt, type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { enterOwnNetwork, serveCounter, whyNoCuts } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { fromDistance } from './check/distance.ts'
import { buildsToCompare, compared, inTurn, medians } from './goals/compare-builds.ts'
import { type Figure, printFigures } from './goals/goals.ts'
import { type CommandLine, furtherCommands, restatectlCommands } from './goals/peer.ts'
import { serverCpuMs } from './services/measure.ts'

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 15)
const partitions = 24

const whyNoDistance = whyNoCuts()
if (whyNoDistance === undefined) enterOwnNetwork()
else console.log(`SKIPPED the rows with a delay: ${whyNoDistance}`)

await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-check-'))
const { distance } = parseArgs({ options: { distance: { type: 'boolean', default: false } } }).values
const builds = await buildsToCompare()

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

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0)

const start = async (): Promise<Figure> => {
  const round = () => elapsedMs([[process.execPath, '--eval', '0'], ...withEachBuild(['--version'])])
  // The first round fills the caches.
  await round()
  const [node = NaN, ...own] = await medians(rounds, round)
  return { figure: '--version ÷ Node.js', ...compared(own.map((ms) => ms / node)), goal: 2.5 }
}

/** The medians of the time of each group of commands, and of the CPU time that it costs the servers beyond what they need anyway. */
const costsOf = async (cluster: LocalCluster, groups: readonly (readonly CommandLine[])[]) => {
  const cpuMsOf = async (work: () => Promise<unknown>, share: number): Promise<number> => {
    const used = () => sum(['n1', 'n2', 'n3'].map((name) => serverCpuMs(cluster.node(name))))
    const [before, startedMs] = [used(), performance.now()]
    await work()
    return used() - before - share * (performance.now() - startedMs)
  }
  for (const commands of groups) await elapsedMs(commands)
  const idleShare = (await cpuMsOf(() => delay(5_000), 0)) / 5_000
  const all = await medians(rounds, async () => {
    const row: number[] = []
    // The order is random, because a command can slow down the next one.
    const drawn = groups.map((commands, index) => ({ commands, index, lot: Math.random() }))
    for (const { commands, index } of drawn.toSorted((a, b) => a.lot - b.lot)) {
      const work = async () => (row[index] = sum(await elapsedMs(commands)))
      row[groups.length + index] = await cpuMsOf(work, idleShare)
    }
    return row
  })
  return { ms: all.slice(0, groups.length), cpuMs: all.slice(groups.length) }
}

const healthy = async (cluster: LocalCluster, address: string, name: string): Promise<readonly Figure[]> => {
  const checks = withEachBuild(checkArgs(address)).map((command) => [command])
  const control = builds.length > 1 ? checks.slice(0, 1) : []
  const peer = [restatectlCommands(cluster), furtherCommands(cluster, partitions)]
  const { ms, cpuMs } = await costsOf(cluster, [...peer, ...checks, ...control])
  const [restatectl = NaN, further = NaN, own = NaN, earlier, again = NaN] = ms
  console.log(
    `${name}, medians of ${rounds}: check takes ${own.toFixed(0)} ms, and Restate's tools ${(restatectl + further).toFixed(0)} ms.`,
  )
  console.log(`  The tools cost the servers ${sum(cpuMs.slice(0, peer.length)).toFixed(0)} ms of CPU time.`)
  if (earlier !== undefined)
    console.log(
      `  check ÷ earlier package: ${(own / earlier).toFixed(2)}; check ÷ itself: ${(own / again).toFixed(2)}`,
    )
  const ofBuilds = (values: readonly number[], divisor = 1) =>
    compared(values.slice(peer.length, peer.length + builds.length).map((one) => one / divisor))
  return [
    { figure: `${name}, check ÷ Restate's tools`, ...ofBuilds(ms, restatectl + further), goal: 1 },
    { figure: `${name}, check ÷ restatectl alone`, ...ofBuilds(ms, restatectl) },
    { figure: `${name}, ms of CPU time in the servers`, ...ofBuilds(cpuMs) },
  ]
}

const withTraffic = async (cluster: LocalCluster, address: string): Promise<readonly Figure[]> => {
  await using service = await serveCounter()
  const developer = developerAt(cluster.node('n1'))
  await developer.register(service)
  let key = 0
  const calls = [developer.call('Counter/first/add')]
  try {
    using _calling = setInterval(() => calls.push(developer.call(`Counter/${key++ % 50}/add`)), 500)
    const near = distance ? [] : await healthy(cluster, address, 'with traffic')
    if (whyNoDistance !== undefined) return near
    return [...near, ...(await fromDistance(cluster, builds, { NODE_COMPILE_CACHE: folder.path }))]
  } finally {
    await Promise.all(calls)
  }
}

const requests = async (address: string): Promise<Figure> => {
  const countRequests = async (build: string): Promise<number> => {
    const report = JSON.parse((await run(process.execPath, build, ...checkArgs(address))).stdout) as Report
    if (report.scope?.calls.status !== 'examined') throw new Error('the check sent no probes')
    return report.run.rpcs
  }
  return {
    figure: `requests of a check of 3 nodes and ${partitions} partitions`,
    ...compared(await medians(3, () => inTurn(builds, countRequests))),
    // For each node, 12 RPCs and a probe of each partition. For each partition, its epoch.
    goal: 3 * (12 + partitions) + partitions + 10,
  }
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
  const version = distance ? undefined : await start()
  await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
  await cluster.provision({ partitions })
  await cluster.waitUntilServing()
  const address = cluster.addresses[0] ?? ''
  if (version === undefined) return printFigures(...(await withTraffic(cluster, address)))
  const figures = [
    version,
    ...(await healthy(cluster, address, 'empty')),
    await requests(address),
    ...(await withTraffic(cluster, address)),
    ...(await oneNodeHung(cluster, address)),
  ]
  console.log()
  printFigures(...figures)
}

await main()
