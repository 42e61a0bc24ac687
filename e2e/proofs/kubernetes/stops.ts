import type { CounterService } from '@restate-preflight/local-cluster/harness'
import assert from 'node:assert/strict'
import { followAdvice } from './advice.ts'
import { restartByHand } from './by-hand.ts'
import * as chart from './chart.ts'
import { proveLaptop } from './laptop.ts'
import { observe } from './observer.ts'
import { isUnsafe, type Outcome, summaryOf, violationsOf } from './outcome.ts'
import { startRestate, untilSettled } from './restate.ts'
import { announce, guardLog, type Stage } from './stage.ts'
import {
  evictionWhileAnotherHangs,
  rolloutRestart,
  type Step,
  twoEvictions,
  upgrade,
  withGuardKilled,
} from './steps.ts'
import { requireTls } from './tls.ts'

/**
 * Stops pods with the guard, and follows the guides. The same steps also run without the guard. A pod must then stop while `can-i` answers no
 * or not now, or the proof shows nothing.
 */
export const proveStops = async (stage: Stage, service: CounterService, isShort: boolean): Promise<void> => {
  const { run, guarded, unprotected, unguarded } = stepsOn(stage)
  await startRestate(stage, '1.7.12', service)
  await Promise.all([
    run('Check from a laptop', () => proveLaptop(stage.kubernetes)),
    run('Install the chart', chart.installChart),
  ])
  await run('Open the dashboard', chart.openDashboard)
  await guarded('two evictions at the same moment', twoEvictions)
  if (!isShort) {
    await guarded('rollout restart', rolloutRestart)
    await guarded('an eviction while another node hangs', evictionWhileAnotherHangs)
  }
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
}

const stepsOn = (stage: Stage) => {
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
    console.log(await guardLog(stage))
  }
  const unguarded: Outcome[] = []
  const unprotected = async (title: string, step: Step): Promise<void> => {
    unguarded.push(await observed(`Without the guard: ${title}`, step))
  }
  return { run, guarded, unprotected, unguarded }
}
