/**
 * Proves that neither the rollback script nor the printed steps give a call a wrong result. Seeded pairs of versions add, remove, swap and
 * change steps, and the release fails or hangs at any point, also only at times. Each version first runs alone, which gives the two right
 * outcomes of its pair. One release then has all pairs. A trial does this for one kind of endpoint and one way back.
 *
 *   npm run proof -- rollback [--pairs 40 --seed 1 --servers 1.8.1,1.7.12 --sdk 1.17 --trials python/script --verbose]
 *
 * `--pairs` is the number for each trial. Exit code 2 if the result, the effects or the state of a call are those
 * of neither version. Exit code 1 if a call stays paused, is stranded on the old code, or is not reported by the script, if a call that throws
 * before its first step does not heal, or if no call has healed or waits.
 */
import { parseArgs } from 'node:util'
import { markdownTable } from '@restate-preflight/core/host'
import {
  availableVersions,
  developerAt,
  type ServerVersion,
  startCluster,
} from '@restate-preflight/local-cluster'
import { loadSdk } from './replay/sdks.ts'
import { type Ledger, serveBank, serveTypeScript } from './rollback/ledger.ts'
import { pairsOf } from './rollback/pairs.ts'
import { servePython } from './rollback/python.ts'
import { runTrial, type Trial } from './rollback/trial.ts'
import { ways } from './rollback/ways.ts'
import { buildLedger, type Command } from './sdks/toolchains.ts'
import { randomOf } from './truth/random.ts'

const kinds = ['streaming', 'buffered', 'python'] as const
const everyTrial = kinds.flatMap((kind) => ways.map((way) => ({ name: `${kind}/${way}`, kind, way })))

const { values: options } = parseArgs({
  options: {
    pairs: { type: 'string', default: '40' },
    seed: { type: 'string', default: '1' },
    servers: { type: 'string', default: availableVersions().join(',') },
    sdk: { type: 'string', default: '1.17' },
    trials: { type: 'string', default: everyTrial.map(({ name }) => name).join(',') },
    verbose: { type: 'boolean', default: false },
  },
})
const versions = availableVersions().filter((version) => options.servers.split(',').includes(version))
if (versions.length < options.servers.split(',').length)
  throw new Error(`Unknown version in --servers. Use some of: ${availableVersions().join(', ')}.`)
const trials = everyTrial.filter(({ name }) => options.trials.split(',').includes(name))
if (trials.length < options.trials.split(',').length)
  throw new Error(`Unknown name in --trials. Use some of: ${everyTrial.map(({ name }) => name).join(', ')}.`)

const sdk = await loadSdk(options.sdk)
// The installation runs while the cluster starts.
const python = trials.some(({ kind }) => kind === 'python') ? buildLedger() : undefined
const servers: Readonly<Record<(typeof kinds)[number], Trial['serve']>> = {
  streaming: (version) => serveTypeScript(sdk, true, version),
  buffered: (version) => serveTypeScript(sdk, false, version),
  python: async (version) => servePython((await python) as Command, version),
}

const prove = async (version: ServerVersion) => {
  const env = {
    RESTATE_DEFAULT_RETRY_POLICY__MAX_INTERVAL: '5s',
    // Restate's own timeouts also repeat steps.
    RESTATE_WORKER__INVOKER__INACTIVITY_TIMEOUT: '30m',
  }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, version, env })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const developer = developerAt(cluster.node('n1'))
  const ledger: Ledger = new Map()
  await using bank = await serveBank(ledger)
  await developer.register(bank)
  const random = randomOf(Number(options.seed))
  const shared = { developer, ledger, version, adminUrl: cluster.node('n1').adminUrl }
  return await Promise.all(
    trials.map(async ({ name, kind, way }) => {
      const pairs = pairsOf(Number(options.pairs), random)
      const trial = { ...shared, pairs, way, prefix: `${kind}_${way}_`, serve: servers[kind] }
      const { output, wrong, counts } = await runTrial(trial)
      const { healed, waiting, ...faults } = counts
      const isComplete = healed > 0 && waiting > 0 && Object.values(faults).every((count) => count === 0)
      if (options.verbose || !isComplete) console.log(`${name} on ${version}:\n${output}`)
      for (const text of wrong) console.log(`WRONG ${version} ${name} ${text}`)
      return {
        row: { Restate: version, trial: name, pairs: pairs.length, wrong: wrong.length, ...counts },
        exitCode: wrong.length > 0 ? 2 : Number(!isComplete),
      }
    }),
  )
}

// SDKs leave promises rejected when an attempt is aborted.
process.on('unhandledRejection', () => undefined)
const results = []
for (const version of versions) results.push(...(await prove(version)))
console.log(
  markdownTable(
    Object.keys(results[0]?.row ?? {}),
    results.map(({ row }) => Object.values(row).map(String)),
  ),
)
process.exitCode = Math.max(...results.map(({ exitCode }) => exitCode))
