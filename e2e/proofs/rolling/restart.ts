/**
 * Proves that `plan rolling-restart --run` interrupts no caller: a service is called on keys of all partitions while five nodes restart.
 *
 * A call fails if it needs more than one retry, or has no answer after 10 s. The plan runs with nodes that start again at once, and with nodes
 * that stay down for 10 s, as while a package is installed.
 *
 * Afterwards, the slow restarts are made in the reverse order, one second apart, without waiting for each other. Many calls must then fail, and the
 * metadata store must lose its quorum, or the proof shows nothing.
 * Quick restarts cannot show that: on a fast machine, a server is back within about a second, and few calls fail in any order.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { type LocalCluster, serveRestarts, startCluster } from '@restate-preflight/local-cluster'
import {
  callAll,
  type Callers,
  cliPath,
  type Pace,
  registerService,
  serveCounter,
} from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { type Gap, watchMetadata } from './metadata-gaps.ts'

/** Whether no call failed, and the metadata store kept its quorum. */
export const proveRestart = async (): Promise<boolean> => {
  await using service = await serveCounter()
  await using cluster = await startCluster({ driver: 'processes', nodes: 5, startTimeoutMs: 60_000 })
  await cluster.provision({ partitions })
  await registerService(cluster.node('n1'), service)
  await cluster.waitUntilServing()
  await using quickRestarts = await serveRestarts(cluster)
  await using slowRestarts = await serveRestarts(cluster, { downMs: 10_000 })

  const plan = [cliPath, 'plan', 'rolling-restart', '-s', cluster.addresses.join(',')]
  const { stdout } = await execa(process.execPath, [...plan, '-o', 'json'], { timeout: 60_000 })
  const { nodes: order } = JSON.parse(stdout) as { readonly nodes: readonly { readonly name: string }[] }

  const planned: Outcome[] = []
  for (const [kind, { command }] of Object.entries({ quick: quickRestarts, slow: slowRestarts })) {
    const outcome = await observe(cluster, async () => {
      await execa(process.execPath, [...plan, '--run', command], { stdio: 'inherit', timeout: 15 * 60_000 })
    })
    say(`planned, ${kind}`, outcome)
    planned.push(outcome)
    await cluster.waitUntilServing({ timeoutMs: 120_000 })
  }
  const careless = await observe(cluster, async () => {
    const restarting: Promise<unknown>[] = []
    for (const { name } of order.toReversed()) {
      restarting.push(execa('sh', ['-c', slowRestarts.command.replace('{name}', name)], { timeout: 60_000 }))
      await delay(hurryMs)
    }
    await Promise.all(restarting)
  })
  say('without waiting', careless)
  /** Fewer failures could be chance. */
  const leastFailed = 10
  const keptQuorum = ({ metadata }: Outcome): boolean => metadata.ms < 5_000
  const isHarmless = (outcome: Outcome): boolean => outcome.failed.length === 0 && keptQuorum(outcome)
  return planned.every(isHarmless) && careless.failed.length >= leastFailed && !keptQuorum(careless)
}

const partitions = 8

interface Outcome {
  readonly calls: number
  /** Calls that needed more than one retry, or had no answer after `timeoutMs`, with the errors of their attempts. */
  readonly failed: readonly string[]
  /** How many of them had no answer in time. */
  readonly late: number
  readonly longestMs: number
  readonly metadata: Gap
}

/** After the last restart, calls may still wait for a leader. */
const restMs = 15_000
/** New calls do not wait for others, as with many callers. */
const pace: Pace = { everyMs: 200, patienceMs: 200 }
/** Many callers do not wait longer. */
const timeoutMs = 10_000
/** Without waiting, this is the time between two restarts. */
const hurryMs = 1_000

/** Calls the service, and reads the metadata store, while the nodes restart. */
const observe = async (cluster: LocalCluster, restart: () => Promise<void>): Promise<Outcome> => {
  const callers = callAll(cluster.nodes, partitions, pace)
  const ending = new AbortController()
  const reading = watchMetadata(cluster, ending.signal)
  await restart()
  const endedMs = performance.now()
  await delay(restMs)
  ending.abort()
  await callers[Symbol.asyncDispose]()
  const calls = callers.calls.filter(({ beganMs }) => beganMs < endedMs)
  return {
    calls: calls.length,
    failed: calls
      .filter((call) => isLate(call) || refusals(call.attempts) > 1)
      .map(({ attempts, answeredMs }) =>
        attempts
          .map(({ node, broke = answeredMs === null ? 'no answer' : 'answered' }) => `${node}: ${broke}`)
          .join(', '),
      ),
    late: calls.filter(isLate).length,
    longestMs: Math.max(0, ...calls.map(durationOf)),
    metadata: await reading,
  }
}

type Timed = Pick<Callers['calls'][number], 'beganMs' | 'answeredMs'>

const durationOf = ({ beganMs, answeredMs }: Timed): number => (answeredMs ?? Infinity) - beganMs

const isLate = (call: Timed): boolean => durationOf(call) > timeoutMs

/** Nodes that did not answer. A load balancer sends no second attempt to the node that is restarting, so it counts once. */
const refusals = (attempts: readonly { readonly node: string; readonly broke?: string }[]): number =>
  new Set(attempts.flatMap(({ node, broke }) => (broke === undefined ? [] : [node]))).size

const secondsOf = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`

const say = (what: string, { calls, failed, late, longestMs, metadata }: Outcome): void =>
  console.log(
    [
      `${what}: ${calls} calls, ${failed.length} failed (${late} had no answer after ${secondsOf(timeoutMs)}, the others needed more than one retry), the longest took ${secondsOf(longestMs)}`,
      ...failed.slice(0, 10).map((attempts) => `  ${attempts}`),
      `no read of the metadata store for at most ${secondsOf(metadata.ms)}`,
      ...metadata.errors.slice(0, 10).map((error) => `  ${error}`),
    ].join('\n'),
  )
