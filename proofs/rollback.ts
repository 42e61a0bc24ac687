/**
 * Proves that the rollback script gives no call a wrong result. Seeded pairs of versions add, remove, swap and change steps, and the release
 * fails at any point. Each version first runs alone, which gives the two right outcomes of its pair. One release then has all pairs.
 *
 *   npm run proof -- rollback [--pairs 200 --seed 1 --servers 1.8.1,1.7.12 --sdk 1.17 --verbose]
 *
 * `--pairs` is the number for each server. Exit code 2 if the result, the effects or the state of a call are those of neither version, after
 * the script or after the fix. Exit code 1 if an open call is not reported or is stranded on the old code, if a call that throws
 * before its first step does not heal, or if no call has healed or waits.
 */
import { mkdtempDisposable, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { markdownTable } from '@restate-preflight/core/host'
import {
  availableVersions,
  developerAt,
  restateBinary,
  type ServerVersion,
  startCluster,
} from '@restate-preflight/local-cluster'
import { cliPath, until } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { loadSdk } from './replay/sdks.ts'
import { handlerOf, type Ledger, serveBank, serveVersion } from './rollback/ledger.ts'
import { allEnd, type Placed, placeOrders, readOutcomes } from './rollback/orders.ts'
import { pairsOf } from './rollback/pairs.ts'
import { randomOf } from './truth/random.ts'

const { values: options } = parseArgs({
  options: {
    pairs: { type: 'string', default: '200' },
    seed: { type: 'string', default: '1' },
    servers: { type: 'string', default: availableVersions().join(',') },
    sdk: { type: 'string', default: '1.17' },
    verbose: { type: 'boolean', default: false },
  },
})
const versions = availableVersions().filter((version) => options.servers.split(',').includes(version))
if (versions.length < options.servers.split(',').length)
  throw new Error(`Unknown version in --servers. Use some of: ${availableVersions().join(', ')}.`)
const sdk = await loadSdk(options.sdk)
const pairs = pairsOf(Number(options.pairs), randomOf(Number(options.seed)))

/** Runs `verify`, and then its script. */
const rollBack = async (adminUrl: string, version: ServerVersion) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-rollback-'))
  await symlink(cliPath, join(folder.path, 'restate-preflight'))
  const PATH = [
    folder.path,
    dirname(process.execPath),
    dirname(restateBinary(version)),
    process.env['PATH'],
  ].join(delimiter)
  const env = { PATH, HOME: folder.path, RESTATE_ADMIN_URL: adminUrl }
  const run = execa({
    cwd: folder.path,
    env,
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
    timeout: 600_000,
  })
  const verify = await run`restate-preflight verify -o pretty -o sh=rollback.sh`
  if (verify.exitCode !== 1) throw new Error(`verify did not fail the release:\n${verify.all}`)
  const script = await run`sh rollback.sh`
  if (options.verbose || script.exitCode !== 1) console.log(`${verify.all}\n${script.all}`)
  return script
}

/** The number of open calls beyond those that the script has counted for their handlers. */
const countUnreported = (open: readonly Placed[], output: string): number =>
  [...Map.groupBy(open, ({ pair }) => `${pair.service}/${handlerOf(pair)}`)].reduce((sum, [target, own]) => {
    const counts = [...output.matchAll(new RegExp(`^${target}: (\\d+) call`, 'gm'))]
    return (
      sum +
      Math.max(
        counts.reduce((left, [, count]) => left - Number(count), own.length),
        0,
      )
    )
  }, 0)

/** `verify` ends at the first broken handler, so the calls that hang must be late by then. */
const lateMs = 15_000

const prove = async (version: ServerVersion) => {
  const env = { RESTATE_DEFAULT_RETRY_POLICY__MAX_INTERVAL: '5s' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, version, env })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const developer = developerAt(cluster.node('n1'))
  await using endpoints = new AsyncDisposableStack()
  const ledger: Ledger = new Map()
  await developer.register(endpoints.use(await serveBank(ledger)))
  const alone: (readonly (string | undefined)[])[] = []
  for (const code of ['release', 'old'] as const) {
    await developer.register(endpoints.use(await serveVersion(sdk, code, ledger)))
    await until('the service answers', () =>
      developer.call('Eager/first/fill').then(
        () => true,
        () => false,
      ),
    )
    const orders = await placeOrders(developer, pairs, code)
    await allEnd(developer)
    alone.push(await readOutcomes(developer, orders, ledger))
  }

  const { promise: end, resolve: endOutage } = Promise.withResolvers<void>()
  const outage = { isOver: false, end }
  const release = await developer.register(endpoints.use(await serveVersion(sdk, 'release', ledger, outage)))
  const orders = await placeOrders(developer, pairs, 'broken')
  await delay(lateMs)
  const script = await rollBack(cluster.node('n1').adminUrl, version)
  const afterScript = await readOutcomes(developer, orders, ledger)
  const open = orders.filter((_, index) => afterScript[index] === undefined)

  const stranded = await developer.sql<{ id: string }>(
    `SELECT id FROM sys_invocation_status WHERE status <> 'completed' AND pinned_deployment_id <> '${release}'`,
  )
  const others = `id NOT IN ('${stranded.map(({ id }) => id).join("', '")}')`
  outage.isOver = true
  endOutage()
  // Before Restate 1.8, the pause of a call that hangs takes effect only now.
  await allEnd(developer, `${others} AND status <> 'paused'`)
  for (const { id } of await developer.sql<{ id: string }>(
    "SELECT id FROM sys_invocation_status WHERE status = 'paused'",
  ))
    await developer.admin('PATCH', `/invocations/${id}/resume`)
  await allEnd(developer, others)
  const afterFix = await readOutcomes(developer, orders, ledger)

  const wrong = pairs.flatMap(({ service, change, fault, at }, index) => {
    const [got, right] = [afterScript[index] ?? afterFix[index], alone.map((outcomes) => outcomes[index])]
    return got === undefined || right.includes(got)
      ? []
      : `WRONG ${version} pair ${index} (${service}, ${change}, ${fault} at ${at})\n  got:     ${got}\n  release: ${right[0]}\n  old:     ${right[1]}`
  })
  for (const text of wrong) console.log(text)
  return {
    Restate: version,
    pairs: pairs.length,
    wrong: wrong.length,
    healed: afterScript.filter((got, index) => alone.some((outcomes) => outcomes[index] === got)).length,
    waiting: open.length,
    stranded: stranded.length,
    unreported: script.exitCode === 1 ? countUnreported(open, script.all) : open.length,
    unhealed: open.filter(({ pair }) => pair.fault === 'throws' && pair.at === 0).length,
  }
}

// SDKs leave promises rejected when an attempt is aborted.
process.on('unhandledRejection', () => undefined)
const rows = []
for (const version of versions) rows.push(await prove(version))
console.log(
  markdownTable(
    Object.keys(rows[0] ?? {}),
    rows.map((row) => Object.values(row).map(String)),
  ),
)
process.exitCode = rows.some(({ wrong }) => wrong > 0)
  ? 2
  : Number(
      rows.some(
        (row) => row.stranded + row.unreported + row.unhealed > 0 || row.healed === 0 || row.waiting === 0,
      ),
    )
