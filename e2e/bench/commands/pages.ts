import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { until } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { measureInTurn } from '../goals/compare-builds.ts'
import type { Usage } from '../goals/usage.ts'
import type { Cost, Place } from './cost.ts'

/** The heap that Node.js chooses within the 512 MiB of the chart. */
const heap = ['--max-old-space-size=256', '--max-semi-space-size=16']

const listPaths = (period: string, run: string): Readonly<Record<string, string>> => ({
  overview: '/',
  'cluster, a day': '/clusters/shop?last=24h',
  'cluster, everything': `/clusters/shop?last=${period}`,
  'service, a day': '/clusters/shop/services/Service0?last=24h',
  'service, everything': `/clusters/shop/services/Service0?last=${period}`,
  'metadata store, a day': '/clusters/shop/metadata?last=24h',
  'metadata store, everything': `/clusters/shop/metadata?last=${period}`,
  report: '/clusters/shop/report',
  'past report': `/clusters/shop/runs/${run}`,
  alerts: '/alerts',
  incidents: '/incidents',
  runbook: '/checks/health/node-alive',
  metrics: '/metrics',
})

interface Server {
  readonly pid: number
  readonly url: string
  readonly paths: Readonly<Record<string, string>>
}

/** Starts `serve` in each folder, which has a configuration and a history, and measures each page. */
export const measurePages = async (
  places: readonly Place[],
  period: string,
  rounds: number,
): Promise<ReadonlyMap<string, Cost>> => {
  await using running = new AsyncDisposableStack()
  const servers: Server[] = []
  for (const place of places) servers.push(await startServer(place, period, running))
  const costs = new Map<string, Cost>()
  for (const name of Object.keys(servers[0]?.paths ?? {})) {
    const measure = (server: Server): Promise<Usage> => measureRequest(server, server.paths[name] ?? '')
    costs.set(`page: ${name}`, await measureInTurn(servers, rounds, measure))
  }
  return costs
}

const startServer = async (
  { build, cwd }: Place,
  period: string,
  running: AsyncDisposableStack,
): Promise<Server> => {
  const args = [...heap, build, 'serve', '--listen', '127.0.0.1:0']
  const serving = execa(process.execPath, args, { cwd, reject: false })
  running.defer(async () => {
    serving.kill()
    await serving
  })
  const [line] = (await once(serving.stderr, 'data', { signal: AbortSignal.timeout(60_000) })) as [Buffer]
  const url = /serving (http:\S+)/u.exec(line.toString())?.[1] ?? assert.fail(line.toString())
  await until('serve is ready', async () => (await request(`${url}/readyz`)).ok, { timeoutMs: 120_000 })
  const { run } = (await (await request(`${url}/api/clusters/shop`)).json()) as { run: { id: string } }
  return { pid: serving.pid ?? 0, url, paths: listPaths(period, run.id) }
}

const request = (url: string): Promise<Response> => fetch(url, { signal: AbortSignal.timeout(120_000) })

const measureRequest = async ({ pid, url }: Server, path: string): Promise<Usage> => {
  const read = (file: string): Promise<string> => readFile(`/proc/${pid}/${file}`, 'utf8')
  // Of the main thread, in nanoseconds.
  const readCpuSeconds = async (): Promise<number> => Number.parseInt(await read('schedstat')) / 1e9
  // This resets the peak of the memory.
  await writeFile(`/proc/${pid}/clear_refs`, '5')
  const [cpuBefore, startedMs] = [await readCpuSeconds(), performance.now()]
  const response = await request(`${url}${path}`)
  const text = await response.text()
  const seconds = (performance.now() - startedMs) / 1_000
  assert.equal(response.status, 200, response.url)
  assert.doesNotMatch(text, /history (cannot be read|did not answer)/iu, response.url)
  const megabytes = Number(/VmHWM:\s+(\d+)/u.exec(await read('status'))?.[1]) / 1_000
  return { seconds, cpuSeconds: (await readCpuSeconds()) - cpuBefore, megabytes }
}
