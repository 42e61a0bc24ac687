/**
 * Measures the cost of `serve` for 50 simulated clusters with three nodes each, at one check a minute, while it answers health probes as
 * fast as they come. `npm run bench -- serve [--real]`. The package after `--against` runs in the same minutes. With `--real`, the 50 names
 * all stand for one real cluster, whose metrics are far larger, and the builds run one after the other.
 */
import type { ChildProcess } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { startCluster } from '@restate-preflight/local-cluster'
import { buildsToCompare, compared, inTurn, medians } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'

const clusterCount = 50
const { values: options } = parseArgs({
  options: { real: { type: 'boolean', default: false } },
})
const minutes = Number(process.env['BENCH_MINUTES'] ?? 3)
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 7)
/** Linux counts CPU time in ticks of 10 ms. */
const ticksPerSecond = 100

const folder = await mkdtemp(join(tmpdir(), 'bench-serve-'))
const builds = await buildsToCompare()
await using real = options.real ? await startCluster({ nodes: 3 }) : undefined
await real?.provision({ partitions: 24 })
await real?.waitUntilServing()
const clusters = await Promise.all(
  Array.from({ length: real ? 0 : clusterCount }, (_, seed) => simulate({ seed })),
)
const watched = real ? Array.from({ length: clusterCount }, () => real) : clusters
const config = join(folder, 'config.json')
await writeFile(
  config,
  JSON.stringify({
    clusters: Object.fromEntries(watched.map(({ addresses }, index) => [`c${index}`, { addresses }])),
  }),
)

interface Server {
  readonly serving: Pick<ChildProcess, 'pid' | 'kill'> & Promise<unknown>
  readonly url: string
}

const start = async (build: string): Promise<Server> => {
  const history = join(folder, `${randomUUID()}.db`)
  const args = ['serve', '--config', config, '--history', history, '--listen', '127.0.0.1:0']
  const serving = execa(process.execPath, [build, ...args], { reject: false })
  const signal = AbortSignal.timeout(180_000)
  const [first] = (await once(serving.stderr, 'data', { signal })) as [Buffer]
  const url = /serving (http:\S+)/u.exec(first.toString())?.[1] ?? ''
  while ((await fetch(`${url}/readyz`, { signal })).status !== 200) await setTimeout(1_000)
  return { serving, url }
}
const stop = async ({ serving }: Server): Promise<void> => {
  serving.kill()
  await serving
}

/** The sum of the user time and the system time. */
const cpuSeconds = (stat: string): number => {
  const fields = stat.split(') ')[1]?.split(' ') ?? []
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
}
const megabytes = (status: string): number => Number(/VmRSS:\s+(\d+)/u.exec(status)?.[1]) / 1_000
const asked = (): number =>
  clusters.flatMap((cluster) => [...cluster.asked().values()]).reduce((sum, count) => sum + count, 0)

interface Cost {
  readonly highest: number
  readonly percent: number
}

const costOf = async (build: string): Promise<Cost> => {
  const server = await start(build)
  const read = (file: string): Promise<string> => readFile(`/proc/${server.serving.pid}/${file}`, 'utf8')
  // V8 compiles what runs often only after a while.
  await setTimeout(60_000)
  const before = cpuSeconds(await read('stat'))
  let highest = 0
  for (let sample = 0; sample < 12 * minutes; sample++) {
    await setTimeout(5_000)
    highest = Math.max(highest, megabytes(await read('status')))
  }
  const percent = (100 * (cpuSeconds(await read('stat')) - before)) / (60 * minutes)
  await stop(server)
  return { highest, percent }
}

const costs: Cost[] = []
// Together, two builds would overload the real cluster.
if (real) for (const build of builds) costs.push(await costOf(build))
else costs.push(...(await Promise.all(builds.map(costOf))))

const timeProbes = async ({ url }: Server): Promise<number> => {
  const started = performance.now()
  const probe = async (): Promise<void> => {
    for (let count = 0; count < clusterCount; count++) await (await fetch(`${url}/health/c${count}`)).text()
  }
  await Promise.all(Array.from({ length: 1_000 / clusterCount }, probe))
  return (performance.now() - started) / 1_000
}
let rpcs = 0
// Two processes of one build can differ by 30% for as long as they run, so each round starts new ones.
const probeSeconds = await medians(rounds, async () => {
  const fresh = await Promise.all(builds.map(start))
  const askedBefore = asked()
  const seconds = await medians(9, () => inTurn(fresh, timeProbes))
  rpcs += asked() - askedBefore
  await Promise.all(fresh.map(stop))
  console.log(`seconds for 1,000 probes: ${seconds.map((one) => one.toFixed(2)).join(' and ')}`)
  return seconds
})

console.log(`${clusterCount} clusters, one check a minute, ${minutes} min`)
if (real === undefined) console.log(`${rpcs} RPCs of checks during the probes`)
printFigures(
  { figure: 'MB of memory', ...compared(costs.map(({ highest }) => highest)), goal: 150 },
  // With a real cluster, the requests alone take more than the goal.
  {
    figure: 'percent of a core',
    ...compared(costs.map(({ percent }) => percent)),
    goal: real ? undefined : 5,
  },
  { figure: 'seconds for 1,000 probes', ...compared(probeSeconds), goal: 1 },
)
await Promise.all(clusters.map((cluster) => cluster.stop()))
await rm(folder, { recursive: true })
