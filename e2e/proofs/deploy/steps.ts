/**
 * A real service, which clients and another service keep calling, goes
 * through deployments in a seeded order. Each one is asked about and then really done, whatever the answer was. `verify` follows each
 * registration, also the one that restores the usual version. Harm is observed on the server and by the callers, without restate-preflight.
 */
import { createHash } from 'node:crypto'
import { startCluster } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { faulty, mild, type Operation, risky } from './changes.ts'
import { cleanUp, harmOf, refusalOf } from './harm.ts'
import { startLoad } from './load.ts'
import { type Deployed, openStage } from './stage.ts'
import { randomOf } from '../truth/random.ts'

/** Each round has every change once. Risky and mild ones take turns, and each third turn has a faulty one, so that a short run has all kinds. */
const schedule = (steps: number, seed: number) =>
  Array.from({ length: steps }, (_, round) => {
    const rank = (name: string) => createHash('sha256').update(`${seed} ${round} ${name}`).digest('hex')
    return [risky, mild, faulty]
      .flatMap((changes) =>
        Object.entries(changes)
          .sort(([a], [b]) => rank(a).localeCompare(rank(b)))
          .map(([name, prepare], turn) => ({
            name,
            prepare,
            turn: changes === faulty ? 3 * turn : turn,
            hasBug: changes === faulty,
          })),
      )
      .sort((a, b) => a.turn - b.turn)
  })
    .flat()
    .slice(0, steps)

/** Runs the command, and returns its report. */
const preflight = async (adminUrl: string, ...words: readonly string[]) => {
  const args = [...words, '--admin-url', adminUrl, '-o', 'json']
  const { stdout, stderr, durationMs } = await runCli(args)
  if (stdout === '') throw new Error(`${words.join(' ')}: ${stderr}`)
  return {
    ...(JSON.parse(stdout) as { exitCode: number; rule: string; because: string; handlers?: unknown }),
    durationMs,
  }
}

const questionOf = (operation: Operation): readonly string[] =>
  operation.step === 'register'
    ? [
        'can-i',
        'register',
        operation.version.uri,
        ...(operation.force ? ['--force'] : []),
        ...(operation.copy ? ['--replay-on', operation.copy.uri] : []),
      ]
    : ['can-i', 'remove', 'deployment', operation.id, ...(operation.wait ? ['--wait', '1m'] : [])]

const catchLimitMs = 30_000

/** Returns the exit code of the proof. */
export const proveSteps = async (count: number, seed: number): Promise<number> => {
  const env = { RESTATE_INGRESS__KAFKA_CLUSTERS: '[{name="main",brokers=["PLAINTEXT://127.0.0.1:1"]}]' }
  await using cluster = await startCluster({ driver: 'processes', nodes: 1, env })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  await using stage = openStage(node)
  const first = await stage.deploy()
  await using load = await startLoad(stage.developer, randomOf(seed))
  const verify = (uri: string, time = '1m') => preflight(node.adminUrl, 'verify', uri, '--for', time)
  let askMs = (await preflight(node.adminUrl, 'can-i', 'register', first.version.uri)).durationMs

  const tally = {
    refused: 0,
    allowed: 0,
    wrongYes: 0,
    needless: 0,
    bugs: 0,
    passedBugs: 0,
    verified: 0,
    falseAlarms: 0,
  }
  const catchesMs: number[] = []
  const log = (verdict: string, text: string) => console.log(`${verdict.padEnd(12)}${text}`)

  /** Restores the usual version if necessary. `verify` must pass it, while the calls that the last step has broken are still there. */
  const restore = async (): Promise<Deployed> => {
    const deployed = (await stage.deployed()) ?? (await stage.deploy())
    const { exitCode, because, handlers } = await verify(deployed.version.uri)
    tally.verified++
    tally.falseAlarms += Number(exitCode !== 0)
    if (exitCode !== 0) log('FALSE ALARM', `the usual version: ${because}: ${JSON.stringify(handlers)}`)
    await cleanUp(stage)
    return deployed
  }

  const steps = schedule(count, seed)
  for (const { name, prepare, hasBug } of steps) {
    const current = await restore()
    const afterwards = `${Math.ceil((2 * askMs) / 1_000) + 2}s`
    const { operation, settings } = await prepare({ stage, current, afterwards })
    const answer = await preflight(node.adminUrl, ...questionOf(operation))
    const isYes = answer.exitCode === 0
    if (operation.step === 'register') askMs = Math.max(askMs, answer.durationMs)
    const wanted = operation.step === 'register' ? operation.version.label : await stage.serving()
    const refusal = await refusalOf(stage, operation)
    const [harm, verified] = await Promise.all([
      refusal === null ? harmOf(stage, load, wanted, settings) : { toCalls: [], other: [refusal] },
      // A pipeline would have stopped after a no, so without a bug only a false failure is of interest.
      refusal === null && operation.step === 'register'
        ? verify(operation.version.uri, isYes || hasBug ? '1m' : '2s')
        : null,
    ])
    const all = [...harm.toCalls, ...harm.other]
    if (hasBug && harm.toCalls.length === 0) throw new Error(`${name}: no caller has noticed the bug`)

    const isForeseeable = all.length > 0 && !hasBug
    const outcome = isForeseeable ? (isYes ? 'wrongYes' : 'refused') : isYes ? 'allowed' : 'needless'
    const isCaught = hasBug && verified?.exitCode === 1 && verified.durationMs <= catchLimitMs
    const isFalseAlarm =
      verified !== null &&
      harm.toCalls.length === 0 &&
      (isYes ? verified.exitCode !== 0 : verified.exitCode === 1)
    tally[outcome]++
    tally.bugs += Number(hasBug)
    tally.passedBugs += Number(hasBug && verified?.exitCode === 0)
    tally.verified += Number(verified !== null)
    tally.falseAlarms += Number(isFalseAlarm)
    if (isCaught) catchesMs.push(verified.durationMs)
    const mistakes = Object.entries({
      'WRONG YES': outcome === 'wrongYes',
      'NOT CAUGHT': hasBug && !isCaught,
      'NEEDLESS NO': outcome === 'needless',
      'FALSE ALARM': isFalseAlarm,
    })
    const afterRegistration =
      verified === null
        ? ''
        : `; verify: ${verified.rule} after ${(verified.durationMs / 1_000).toFixed(1)} s`
    log(
      mistakes.find(([, isMade]) => isMade)?.[0] ?? 'right',
      `${name}: ${isYes ? 'yes' : 'no'} (${answer.rule}); ${all.join(', ') || 'no harm'}${afterRegistration}`,
    )
    if (isFalseAlarm) log('', `${verified.because}: ${JSON.stringify(verified.handlers)}`)
  }

  const { refused, allowed, wrongYes, needless, bugs, passedBugs, verified, falseAlarms } = tally
  console.log(`
${steps.length} steps with seed ${seed}, under a load of ${load.calls} calls
harm that can be seen before: ${refused} refused, ${wrongYes} allowed
other steps:                  ${allowed} allowed, ${needless} refused
releases with a bug:          ${catchesMs.length} of ${bugs} caught, the slowest in ${(Math.max(0, ...catchesMs) / 1_000).toFixed(1)} s
false alarms:                 ${falseAlarms} in ${verified} runs of verify`)
  const isComplete = refused > 0 && allowed > bugs && bugs > 0
  const isGood = isComplete && catchesMs.length === bugs && needless === 0 && falseAlarms === 0
  return wrongYes + passedBugs > 0 ? 2 : isGood ? 0 : 1
}
