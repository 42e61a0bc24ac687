/**
 * Measures the cost of `serve` for 50 simulated clusters with three nodes each, at one check a minute, while it answers health probes as
 * fast as they come. A share of a core depends on the processor, so regressions are judged by the CPU time of a check against that of a start
 * of Node.js in the same minutes. `npm run bench -- serve`; exit code 1 after a regression. With `--real`, the 50 names all stand for one real
 * cluster, whose metrics are far larger, and nothing is judged.
 */
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { startCluster } from '@restate-preflight/local-cluster'
import { printFigures } from './goals/goals.ts'

const clusterCount = 50
const goalPercent = 5
const minutes = Number(process.env['BENCH_MINUTES'] ?? 3)
/** Linux counts CPU time in ticks of 10 ms. */
const ticksPerSecond = 100

const folder = await mkdtemp(join(tmpdir(), 'bench-serve-'))
await using real = process.argv.includes('--real') ? await startCluster({ nodes: 3 }) : undefined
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
    history: { file: join(folder, 'history.db') },
  }),
)
const serving = execa(process.execPath, [cliPath, 'serve', '--config', config, '--listen', '127.0.0.1:0'], {
  reject: false,
})

/** The sum of a user time in a `stat` file and the system time after it. */
const secondsIn = async (file: string, field: number): Promise<number> => {
  const fields = (await readFile(file, 'utf8')).split(') ')[1]?.split(' ') ?? []
  return (Number(fields[field]) + Number(fields[field + 1])) / ticksPerSecond
}
const cpuSeconds = (): Promise<number> => secondsIn(`/proc/${serving.pid}/stat`, 11)
const secondsOfEndedChildren = (): Promise<number> => secondsIn('/proc/self/stat', 13)
const megabytes = async (): Promise<number> =>
  Number(/VmRSS:\s+(\d+)/u.exec(await readFile(`/proc/${serving.pid}/status`, 'utf8'))?.[1]) / 1_000
const asked = (): number =>
  clusters.flatMap((cluster) => [...cluster.asked().values()]).reduce((sum, count) => sum + count, 0)

const [first] = (await once(serving.stderr, 'data')) as [Buffer]
const url = /serving (http:\S+)/u.exec(first.toString())?.[1] ?? ''
while ((await fetch(`${url}/readyz`)).status !== 200) await setTimeout(1_000)
// V8 compiles what runs often only after a while.
await setTimeout(60_000)

const [before, childrenBefore] = [await cpuSeconds(), await secondsOfEndedChildren()]
const starts = 12 * minutes
let highest = 0
for (let start = 0; start < starts; start++) {
  await Promise.all([
    setTimeout(5_000),
    execa(process.execPath, ['--eval', '0'], { env: {}, extendEnv: false }),
  ])
  highest = Math.max(highest, await megabytes())
}
const percent = (100 * ((await cpuSeconds()) - before)) / (60 * minutes)
const startSeconds = ((await secondsOfEndedChildren()) - childrenBefore) / starts
const ratioAt = (percentOfCore: number): number =>
  Number(((60 * percentOfCore) / 100 / clusterCount / startSeconds).toFixed(2))

const askedBefore = asked()
const started = performance.now()
const probes = 5_000
const probe = async () => {
  for (let count = 0; count < probes / 20; count++)
    await (await fetch(`${url}/health/c${count % clusterCount}`)).text()
}
await Promise.all(Array.from({ length: 20 }, probe))
const perSecond = (1_000 * probes) / (performance.now() - started)

console.log(
  `${clusterCount} clusters, one check a minute, ${minutes} min: ${percent.toFixed(1)}% of a core (goal: at most ${goalPercent}%)`,
)
console.log(
  real ? `${highest.toFixed(0)} MB of memory` : `${asked() - askedBefore} RPCs of checks during the probes`,
)
if (real === undefined)
  printFigures(
    { figure: 'MB of memory', value: highest, goal: 150 },
    {
      figure: 'CPU time of a check ÷ a start of Node.js',
      value: ratioAt(percent),
      goal: ratioAt(goalPercent),
      recorded: 1.63,
    },
    { figure: 'seconds for 1,000 probes', value: 1_000 / perSecond, goal: 1 },
  )
serving.kill()
await serving
await Promise.all(clusters.map((cluster) => cluster.stop()))
await rm(folder, { recursive: true })
