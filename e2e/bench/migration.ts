/**
 * Measures how long a partition is unavailable while Restate 1.8 migrates its calls. The goal is the estimate of `plan upgrade`.
 * Before that, it times `can-i upgrade` with and without the scan for delayed sends.
 *
 *   npm run bench -- migration [--calls 100000 --partitions 1]
 *
 * Making the calls takes most of the time. They are completed, like most calls that a cluster stores.
 */
import { readFile } from 'node:fs/promises'
import { loadavg } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { releases } from '@restate-preflight/core/helpers'
import { developerAt, startCluster } from '@restate-preflight/local-cluster'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { printFigures } from './goals/goals.ts'
import { complete, serveLoad } from './outcomes/load.ts'

const { values: options } = parseArgs({
  options: { calls: { type: 'string', default: '100000' }, partitions: { type: 'string', default: '1' } },
})
const partitions = Number(options.partitions)

await using local = await startCluster({
  driver: 'processes',
  nodes: 1,
  version: '1.7.12',
  env: { RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '1GB', RESTATE_LOG_SERVER__ROCKSDB_DISABLE_WAL_FSYNC: 'true' },
})
await local.provision({ partitions })
await local.waitUntilServing({ settled: false })
await using endpoint = await serveLoad()
const node = local.node('n1')
const developer = developerAt(node)
await developer.register(endpoint)
await complete(Number(options.calls), developer, endpoint)

/** Linux counts in hundredths of a second. */
const cpuSeconds = async (): Promise<number> => {
  const fields = (await readFile(`/proc/${node.pid}/stat`, 'utf8')).split(') ')[1]?.split(' ') ?? []
  return (Number(fields[11]) + Number(fields[12])) / 100
}

/** The time from the start of the process until it answers a call and all these migrations have ended. */
const restart = async (version: '1.7.12' | '1.8.1', migrations: number): Promise<number> => {
  await node.stopGracefully()
  const startedMs = performance.now()
  await node.start({ version })
  const ended = async () => (await node.logs()).match(/\[VQueues Migration Completed\].*/g) ?? []
  while ((await ended()).length < migrations) {
    if (performance.now() - startedMs > 600_000) throw new Error('the migration has not ended')
    await delay(100)
  }
  await developer.call('Orders/add')
  const tookMs = performance.now() - startedMs
  const seconds = (tookMs / 1_000).toFixed(1)
  console.log(`${version}: answers after ${seconds} s, with ${await cpuSeconds()} s of CPU time`)
  console.log([...(await ended()), `load: ${loadavg()[0]?.toFixed(1)}`].map((line) => `  ${line}`).join('\n'))
  return tookMs
}

const ask = async (...flags: readonly string[]): Promise<string> => {
  const question = ['can-i', 'upgrade', 'n1', '--to', '1.8.1', '--downtime', '1h', '-s', node.address]
  const { durationMs, exitCode } = await execa(process.execPath, [cliPath, ...question, ...flags], {
    reject: false,
  })
  return `${(durationMs / 1_000).toFixed(1)} s (exit code ${exitCode})`
}

for (let round = 0; round < 3; round++)
  console.log(`can-i upgrade: ${await ask()}, without the scan ${await ask('--accept', 'delayed-sends')}`)

const plainMs = await restart('1.7.12', 0)
const migratingMs = await restart('1.8.1', partitions)
const { migration } = releases.find((release) => release.migration?.feature === 'vqueues') ?? {}
const estimateMs = ((migration?.msPer100000Calls ?? 0) * Number(options.calls)) / 100_000 / partitions
printFigures({
  figure: 'added downtime ÷ its estimate',
  value: (migratingMs - plainMs) / estimateMs,
  goal: 1,
})
