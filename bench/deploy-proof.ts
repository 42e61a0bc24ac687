/**
 * Proves `can-i register` and `can-i remove deployment`: a real service under load goes through deployments in a seeded order. Each one is
 * asked about and then really done, whatever the answer was. Harm is observed on the server, without restate-preflight.
 *
 *   npm run proof:deploy [-- --steps 44 --seed 1 --cli PATH]
 *
 * Exit code 2 if a yes was followed by harm. Exit code 1 if more than one harmless step got another answer than yes, or if the run had no
 * harmful or no harmless step.
 */
import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { type Developer, startCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { mild, type Operation, risky } from './deploy-proof/changes.ts'
import { cleanUp, harmOf } from './deploy-proof/harm.ts'
import { openStage } from './deploy-proof/stage.ts'

const { values: options } = parseArgs({
  options: {
    steps: { type: 'string', default: '44' },
    seed: { type: 'string', default: '1' },
    cli: {
      type: 'string',
      default: fileURLToPath(new URL('../packages/cli/bin/restate-preflight.js', import.meta.url)),
    },
  },
})

/** Each round has every change once. It starts with risky and mild ones in turn, so that a short run has both. */
const schedule = (steps: number) =>
  Array.from({ length: steps }, (_, round) => {
    const rank = (name: string) =>
      createHash('sha256').update(`${options.seed} ${round} ${name}`).digest('hex')
    return [risky, mild]
      .flatMap((changes) =>
        Object.entries(changes)
          .sort(([a], [b]) => rank(a).localeCompare(rank(b)))
          .map(([name, prepare], turn) => ({ name, prepare, turn })),
      )
      .sort((a, b) => a.turn - b.turn)
  })
    .flat()
    .slice(0, steps)

const ask = async (adminUrl: string, operation: Operation) => {
  const words =
    operation.step === 'register'
      ? ['register', operation.version.uri]
      : ['remove', 'deployment', operation.id, ...(operation.wait ? ['--wait', '1m'] : [])]
  const args = [options.cli, 'can-i', ...words, '--admin-url', adminUrl, '-o', 'json']
  const { stdout, stderr, exitCode, durationMs } = await execa(process.execPath, args, { reject: false })
  if (stdout === '') throw new Error(`can-i ${words.join(' ')}: ${stderr}`)
  return { ...(JSON.parse(stdout) as { answer: string; rule: string }), isYes: exitCode === 0, durationMs }
}

/** Four callers, each with a new key for every call, so that a stuck call blocks no other. */
const startLoad = (developer: Developer) => {
  const ending = new AbortController()
  const load = { calls: 0, failed: 0, [Symbol.dispose]: () => ending.abort() }
  const call = async () => {
    for (; !ending.signal.aborted; await delay(200))
      await developer.call(`Cart/load${++load.calls}/add`).catch(() => load.failed++)
  }
  for (let caller = 0; caller < 4; caller++) void call()
  return load
}

const env = { RESTATE_INGRESS__KAFKA_CLUSTERS: '[{name="main",brokers=["PLAINTEXT://127.0.0.1:1"]}]' }
await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
await cluster.provision({ partitions: 4 })
await cluster.waitUntilServing({ settled: false })
const node = cluster.node('n1')
await using stage = openStage(node)
let current = await stage.deploy()
using load = startLoad(stage.developer)
let askMs = (await ask(node.adminUrl, { step: 'register', version: current.version })).durationMs

const results: { readonly isYes: boolean; readonly isHarmful: boolean }[] = []
for (const { name, prepare } of schedule(Number(options.steps))) {
  const afterwards = `${Math.ceil((2 * askMs) / 1_000) + 2}s`
  const prepared = await prepare({ stage, current, afterwards })
  const { answer, rule, isYes, durationMs } = await ask(node.adminUrl, prepared.operation)
  if (prepared.operation.step === 'register') askMs = Math.max(askMs, durationMs)
  const failedBefore = load.failed
  const harm = [
    ...(await harmOf(stage, prepared)),
    ...(load.failed > failedBefore ? ['calls of the load fail'] : []),
  ]
  const isHarmful = harm.length > 0
  results.push({ isYes, isHarmful })
  const verdict = isYes !== isHarmful ? 'right' : isYes ? 'WRONG YES' : 'NEEDLESS'
  console.log(`${verdict.padEnd(10)}${name}: ${answer} (${rule}); ${harm.join(', ') || 'no harm'}`)
  current = await stage.deploy()
  await cleanUp(stage)
}

const count = (isYes: boolean, isHarmful: boolean) =>
  results.filter((result) => result.isYes === isYes && result.isHarmful === isHarmful).length
const [wrongYes, needless, refused, allowed] = [
  count(true, true),
  count(false, false),
  count(false, true),
  count(true, false),
]
console.log(`
${results.length} steps with seed ${options.seed}, under a load of ${load.calls} calls
harmful:  ${refused} refused, ${wrongYes} allowed
harmless: ${allowed} allowed, ${needless} refused`)
process.exitCode = wrongYes > 0 ? 2 : needless > 1 || refused === 0 || allowed === 0 ? 1 : 0
