/**
 * Proves that the guard of our Helm chart keeps a real Kubernetes from stopping a node that the cluster needs, and follows the how-to guides
 * for Kubernetes. Needs root.
 *
 *   npm run proof:kubernetes [-- --short]      exit code 2 if a pod stopped unsafely with the guard, 1 for any other failure
 *
 * The same steps also run without the guard. A pod must then stop while `can-i` answers no or not now, or the proof shows nothing.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import {
  enterOwnNamespaces,
  restateImage,
  startKubernetes,
  whyNoKubernetes,
} from '@restate-preflight/local-cluster/kubernetes'
import { followAdvice } from './kubernetes-proof/advice.ts'
import { restartByHand } from './kubernetes-proof/by-hand.ts'
import * as chart from './kubernetes-proof/chart.ts'
import { proveLaptop } from './kubernetes-proof/laptop.ts'
import { observe } from './kubernetes-proof/observer.ts'
import { isUnsafe, type Outcome, summaryOf, violationsOf } from './kubernetes-proof/outcome.ts'
import { startRestate, untilSettled } from './kubernetes-proof/restate.ts'
import { type Stage, stageOn } from './kubernetes-proof/stage.ts'
import {
  evictionWhileAnotherHangs,
  rolloutRestart,
  type Step,
  twoEvictions,
  upgrade,
  withGuardKilled,
} from './kubernetes-proof/steps.ts'
import { requireTls } from './kubernetes-proof/tls.ts'
import { serveCounter } from './truth-proof/counter-service.ts'

const isShort = parseArgs({ options: { short: { type: 'boolean', default: false } } }).values.short

const obstacle = whyNoKubernetes()
if (obstacle !== undefined) {
  console.log(`SKIPPED: Kubernetes cannot run here: ${obstacle}`)
  // The short form is part of a pipeline, which also runs in containers without user namespaces.
  process.exit(isShort ? 0 : 1)
}
await enterOwnNamespaces()

const announce = (title: string): void =>
  console.log(`[${process.uptime().toFixed(0).padStart(4)} s] ${title}`)

// Connections to pods that are gone would keep the process alive for another half minute.
using _ending = { [Symbol.dispose]: () => void setTimeout(() => process.exit(), 1_000).unref() }
await using kubernetes = await startKubernetes()
announce(`Kubernetes runs, with its logs in ${kubernetes.folder}`)
const stage = await stageOn(kubernetes)
await using service = await serveCounter()
await kubernetes.expose(Number(new URL(service.uri).port))

const run = async (title: string, part: (stage: Stage) => Promise<void>): Promise<void> => {
  announce(title)
  await part(stage)
}
const observed = async (title: string, step: Step): Promise<Outcome> => {
  announce(title)
  await untilSettled(stage)
  const outcome = await observe(stage, (scene) => step(stage, scene))
  console.log(summaryOf(outcome))
  return outcome
}
const guarded = async (title: string, step: Step): Promise<void> => {
  const outcome = await observed(`With the guard: ${title}`, step)
  const violations = violationsOf(outcome)
  if (violations.length === 0) return
  process.exitCode = 1
  // A later error must not replace this exit code.
  if (outcome.handovers.some(isUnsafe)) process.once('exit', () => (process.exitCode = 2))
  for (const violation of violations) console.log(`  FAILED: ${violation}`)
  console.log(await stage.kubectl('logs', '-l', 'app.kubernetes.io/component=guard', '--prefix', '--tail=10'))
}
const unguarded: Outcome[] = []
const unprotected = async (title: string, step: Step): Promise<void> => {
  unguarded.push(await observed(`Without the guard: ${title}`, step))
}

await Promise.all([
  startRestate(stage, '1.7.12', service),
  kubernetes.addImage(restateImage('1.8.1')).then(() => chart.addImage(stage)),
])
await Promise.all([
  run('Check from a laptop', () => proveLaptop(kubernetes)),
  run('Install the chart', chart.installChart),
])
await run('Open the dashboard', chart.openDashboard)
await guarded('two evictions at the same moment', twoEvictions)
if (!isShort) {
  await guarded('rollout restart', rolloutRestart)
  await guarded('an eviction while another node hangs', evictionWhileAnotherHangs)
}
// With Ignore, Kubernetes would stop pods unchecked until the guard is back.
await run('Set failurePolicy to Fail', chart.failClosed)
await guarded('upgrade from 1.7.12 to 1.8.1, and the guard is killed', withGuardKilled(upgrade))
if (!isShort) {
  await guarded('two evictions, and the guard is killed', withGuardKilled(twoEvictions))
  await run('Add a configuration, and keep the history', chart.configure)
  await run('Gate a deployment', chart.gateDeployment)
  await run('Run two replicas of serve with PostgreSQL', chart.usePostgres)
}
await run('Uninstall the chart', chart.uninstallChart)
if (!isShort) {
  await run('Delete the namespace with the guard in it', chart.deleteNamespaceWithGuard)
  await startRestate(stage, '1.7.12', service)
  await unprotected('rollout restart', rolloutRestart)
  await unprotected('an eviction while another node hangs', evictionWhileAnotherHangs)
  await unprotected('upgrade from 1.7.12 to 1.8.1', upgrade)
}
await unprotected('two evictions at the same moment', twoEvictions)
if (!isShort) {
  await run('Follow the advice for a pod that hangs, and for a lost quorum', followAdvice)
  await run('Restart and change the pods by hand', restartByHand)
  await run('Require TLS, and check from a laptop and with the chart', requireTls)
}

const handovers = unguarded.flatMap((outcome) => outcome.handovers)
announce(
  `Without the guard, ${handovers.filter(isUnsafe).length} of ${handovers.length} pods stopped unsafely.`,
)
if (process.exitCode === undefined) {
  assert.ok(handovers.some(isUnsafe), 'The steps were safe without the guard, so the proof shows nothing.')
  announce('With the guard, none did, the metadata store kept its quorum, and each rollout ended.')
}
