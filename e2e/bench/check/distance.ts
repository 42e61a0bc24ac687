/** `check pre-deploy` as from a CI runner. Only the connections of the measured commands are delayed, and not those between the nodes. */
import { connect, createServer, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { LocalCluster } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { compared } from '../goals/compare-builds.ts'
import type { Figure } from '../goals/goals.ts'
import { type CommandLine, restatectlCommands, restatectlStatus } from '../goals/peer.ts'

const roundTripMs = 100
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 30)
/** The packet filter sends the connections of this group to the relays. The group does not need to exist. */
const gid = 62_100
/** Admin nodes refresh their view at this interval, and the age of the view decides about a second read. */
const refreshMs = 1_500

/** Prints the mean and the 90th percentile, because the median hides the runs that read again. Call `enterOwnNetwork` first. */
export const fromDistance = async (
  cluster: LocalCluster,
  builds: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<readonly Figure[]> => {
  for (const { address, adminUrl, ingressUrl } of ['n1', 'n2', 'n3'].map((name) => cluster.node(name)))
    for (const url of [address, adminUrl, ingressUrl]) await delayPort(Number(new URL(url).port))
  const secondsOf = async (commands: readonly CommandLine[]): Promise<number> => {
    await delay(Math.random() * refreshMs)
    const startedMs = performance.now()
    for (const [file = '', ...args] of commands) await execa(file, args, { gid, env, timeout: 120_000 })
    return (performance.now() - startedMs) / 1_000
  }
  const checks = builds.map((build) => ({
    command: [process.execPath, build, 'check', 'pre-deploy', '-s', cluster.node('n1').address],
    seconds: [] as number[],
  }))
  const status = { command: restatectlStatus(cluster), seconds: [] as number[] }
  const inTurn = [...checks, status]
  // The first runs fill the caches.
  await secondsOf(inTurn.map(({ command }) => command))
  const peer: number[] = []
  for (let round = 0; round < rounds; round++) {
    for (const { command, seconds } of round % 2 === 0 ? inTurn : inTurn.toReversed())
      seconds.push(await secondsOf([command]))
    // restatectl never reads again, so its time hardly varies.
    if (round % 6 === 0) peer.push(await secondsOf(restatectlCommands(cluster)))
  }
  const name = `at ${roundTripMs} ms`
  const means = checks.map(({ seconds }) => meanOf(seconds))
  const [own = NaN, earlier] = means
  console.log(
    `${name}, ${rounds} rounds: restatectl status takes ${meanOf(status.seconds).toFixed(2)} s, and all commands of restatectl ${meanOf(peer).toFixed(2)} s (90th percentile: ${p90Of(peer).toFixed(2)} s).`,
  )
  if (earlier !== undefined) console.log(`  mean of check ÷ earlier package: ${(own / earlier).toFixed(2)}`)
  return [
    { figure: `${name}, mean seconds of check`, ...compared(means) },
    { figure: `${name}, 90th percentile`, ...compared(checks.map(({ seconds }) => p90Of(seconds))) },
    {
      figure: `${name}, check ÷ restatectl alone`,
      ...compared(means.map((mean) => mean / meanOf(peer))),
      goal: 1,
    },
    {
      figure: `${name}, check ÷ restatectl status`,
      ...compared(means.map((mean) => mean / meanOf(status.seconds))),
      goal: 1,
    },
  ]
}

const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, one) => sum + one, 0) / values.length

const p90Of = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.ceil(0.9 * values.length) - 1] ?? NaN

const delayPort = async (port: number): Promise<void> => {
  const relay = createServer({ noDelay: true }, (client) => {
    client.on('error', () => client.destroy())
    // The handshake of TCP takes a round trip.
    setTimeout(() => {
      if (client.destroyed) return
      const target = connect({ port, host: '127.0.0.1', noDelay: true }).on('error', () => target.destroy())
      passLate(client, target)
      passLate(target, client)
    }, roundTripMs)
  })
  const [, relayPort = ''] = (await listen(relay.unref())).split(':')
  await execa`iptables --wait 5 -t nat -A OUTPUT -p tcp --dport ${port} -m owner --gid-owner ${gid} -j REDIRECT --to-ports ${relayPort}`
}

const passLate = (source: Socket, sink: Socket): void => {
  source.on('data', (chunk) => setTimeout(() => sink.write(chunk), roundTripMs / 2))
  source.on('close', () => setTimeout(() => sink.end(), roundTripMs / 2))
}
