/**
 * Lets `serve` check a simulated cluster 5,000 times (BENCH_CHECKS) without pauses. In each fiftieth of the run, a node is killed and
 * started again, which sends alerts, and the dashboard and the metrics are loaded. It then measures the heap and the buffers after garbage
 * collection. A running check adds noise, so the figure compares the lowest of the five samples before the middle with the lowest of the
 * last five. The resident memory is shown in the same way. `npm run bench -- serve-memory`.
 */
import { once } from 'node:events'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout } from 'node:timers/promises'
import { simulate } from '@restate-preflight/testkit/simulation'
import { execaNode } from 'execa'
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'

const checks = Number(process.env['BENCH_CHECKS'] ?? 5_000)
const sampleCount = 50
const probe = `process.on('message', () => { gc(); gc(); process.send(process.memoryUsage()) })`

/** Simulated nodes only age in steps, and checks wait for a node that has just stopped or started. */
const afterMinute = { do: 'advance', ms: 70_000 } as const

/** Prints the samples in the middle and at the end, and returns their difference. */
const measureGrowth = (title: string, samples: readonly number[]): number => {
  const middle = Math.min(...samples.slice(sampleCount / 2 - 5, sampleCount / 2))
  const end = Math.min(...samples.slice(-5))
  console.log(`${title}: ${middle.toFixed(1)} MB in the middle, ${end.toFixed(1)} MB at the end`)
  return end - middle
}

const measureBuild = async (build: string): Promise<{ readonly growth: number }> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'bench-serve-memory-'))
  const file = join(folder.path, 'history.db')
  await using cluster = await simulate()

  let alerts = 0
  await using receiver = createServer((request, response) => {
    alerts++
    request.resume().on('end', () => response.end())
  })
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const { port } = receiver.address() as AddressInfo
  const config = join(folder.path, 'config.json')
  await writeFile(config, JSON.stringify({ serve: { alerts: [{ url: `http://127.0.0.1:${port}` }] } }))

  const serving = execaNode(
    build,
    [
      'serve',
      '--config',
      config,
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
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(async () => {
    serving.kill('SIGKILL')
    await serving
  })
  const [first] = (await once(serving.stderr, 'data')) as [Buffer]
  const url = /serving (http:\S+)/u.exec(first.toString())?.[1]
  if (url === undefined) throw new Error(`serve did not start: ${first.toString()}`)

  using history = new DatabaseSync(file, { readOnly: true })
  const recorded = (): number => Number(history.prepare('select count(*) as runs from run').get()?.['runs'])

  const held: number[] = []
  const resident: number[] = []
  while (held.length < sampleCount) {
    const signal = AbortSignal.timeout(600_000)
    const waitForShare = async (share: number): Promise<void> => {
      while (recorded() < ((held.length + share) * checks) / sampleCount)
        await setTimeout(200, null, { signal })
    }
    await cluster.run([{ do: 'kill', node: 'n3' }, afterMinute])
    await waitForShare(0.03)
    await cluster.run([{ do: 'start', node: 'n3' }, afterMinute])
    await waitForShare(1)
    for (const path of ['/', '/clusters/default', '/metrics'])
      await (await fetch(url + path, { signal })).text()
    const [usage] = await Promise.all([serving.getOneMessage(), serving.sendMessage('measure')])
    const { heapUsed, external, rss } = usage as NodeJS.MemoryUsage
    held.push((heapUsed + external) / 1e6)
    resident.push(rss / 1e6)
    console.log(
      `${recorded()} checks, ${alerts} alerts: ${held.at(-1)?.toFixed(2)} MB, ${resident.at(-1)?.toFixed(0)} MB resident`,
    )
  }
  if (alerts < sampleCount) throw new Error(`${sampleCount} restarts have sent only ${alerts} alerts`)

  measureGrowth('resident', resident)
  return { growth: Math.round(measureGrowth('heap and buffers', held)) }
}

const { growth } = await measureInTurn(await buildsToCompare(), 1, measureBuild)
printFigures({ figure: 'whole MB of growth in the second half', ...growth, goal: 0, noise: 1 })
