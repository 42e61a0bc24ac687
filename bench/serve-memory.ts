/**
 * Lets `serve` check a simulated cluster 5,000 times (BENCH_CHECKS) without pauses, and loads the dashboard and the metrics after each
 * fiftieth of the run. It then measures the heap and the buffers after garbage collection. A running check adds noise, so the figure compares
 * the lowest of the five samples before the middle with the lowest of the last five. `npm run bench -- serve-memory`.
 */
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout } from 'node:timers/promises'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execaNode } from 'execa'
import { printFigures } from './goals/goals.ts'

const checks = Number(process.env['BENCH_CHECKS'] ?? 5_000)
const sampleCount = 50
const probe = `process.on('message', () => { gc(); gc(); process.send(process.memoryUsage()) })`

const folder = await mkdtemp(join(tmpdir(), 'bench-serve-memory-'))
const file = join(folder, 'history.db')
await using cluster = await simulate()
const serving = execaNode(
  cliPath,
  [
    'serve',
    '-s',
    cluster.addresses.join(),
    '--interval',
    '20ms',
    '--history',
    file,
    '--listen',
    '127.0.0.1:0',
  ],
  { nodeOptions: ['--expose-gc', `--import=data:text/javascript,${probe}`], reject: false },
)
const [first] = (await once(serving.stderr, 'data')) as [Buffer]
const url = /serving (http:\S+)/u.exec(first.toString())?.[1]
if (url === undefined) throw new Error(`serve did not start: ${first.toString()}`)

const history = new DatabaseSync(file, { readOnly: true })
const recorded = (): number => Number(history.prepare('select count(*) as runs from run').get()?.['runs'])

const samples: number[] = []
while (samples.length < sampleCount) {
  const signal = AbortSignal.timeout(600_000)
  while (recorded() < ((samples.length + 1) * checks) / sampleCount) await setTimeout(200, null, { signal })
  for (const path of ['/', '/clusters/default', '/metrics'])
    await (await fetch(url + path, { signal })).text()
  const [usage] = await Promise.all([serving.getOneMessage(), serving.sendMessage('measure')])
  const { heapUsed, external } = usage as NodeJS.MemoryUsage
  samples.push((heapUsed + external) / 1e6)
  console.log(`${recorded()} checks: ${samples.at(-1)?.toFixed(2)} MB`)
}

const lowestBefore = (end: number): number => Math.min(...samples.slice(end - 5, end))
const [middle, end] = [lowestBefore(sampleCount / 2), lowestBefore(sampleCount)]
console.log(`${middle.toFixed(1)} MB in the middle, ${end.toFixed(1)} MB at the end`)
printFigures({ figure: 'whole MB of growth in the second half', value: Math.round(end - middle), goal: 0 })
history.close()
serving.kill('SIGKILL')
await serving
await rm(folder, { recursive: true })
