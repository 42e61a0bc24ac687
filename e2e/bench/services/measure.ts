import { readFileSync } from 'node:fs'
import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import type { FactDefinition } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import type { LocalNode } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'

/** Prints and returns the median times of `check` with and without services. Runs alternate, because the load of the machine varies. */
export const withAndWithout = async (node: LocalNode, rounds: number): Promise<readonly [number, number]> => {
  const times: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    times[0].push(await timed(() => check(node)))
    times[1].push(await timed(() => check(node, '--skip', 'services')))
  }
  const [all, nodesOnly] = [median(times[0]), median(times[1])]
  console.log(
    `  check: ${all.toFixed(0)} ms, without services ${nodesOnly.toFixed(0)} ms, ratio ${(all / nodesOnly).toFixed(2)}`,
  )
  return [all, nodesOnly]
}

/** Prints and returns the median time of `calls`, divided by that of `check`. */
export const callsAndCheck = async (node: LocalNode, rounds: number): Promise<number> => {
  const times: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    times[0].push(await timed(() => run(node, 'calls')))
    times[1].push(await timed(() => check(node)))
  }
  const [calls, all] = [median(times[0]), median(times[1])]
  console.log(`  calls: ${calls.toFixed(0)} ms, check ${all.toFixed(0)} ms`)
  return calls / all
}

/** Prints what it costs to read a fact. */
export const printRead = async (node: LocalNode, fact: FactDefinition<unknown>): Promise<void> => {
  await using cluster = openCluster({ addresses: parseAddresses([node.address]), rpcTimeoutMs: 60_000 })
  const read = async () => {
    const found = factOf(await cluster.collect({ needs: new Set([fact.id]) }), fact)
    if (found.status === 'unavailable') throw new Error(found.error.message)
  }
  const before = serverCpuMs(node)
  const ms = await timed(read)
  console.log(`  ${fact.id}: ${ms.toFixed(0)} ms, ${serverCpuMs(node) - before} ms of CPU time in the server`)
}

/** Returns the output. Throws unless the check has passed or failed. */
export const check = (node: LocalNode, ...args: readonly string[]): Promise<string> =>
  run(node, 'check', '--settle', '0', ...args)

const run = async ({ address }: LocalNode, ...args: readonly string[]): Promise<string> => {
  const { exitCode = 70, stdout } = await runCli([...args, '-s', address, '--rpc-timeout', '1m'])
  if (exitCode > 1) throw new Error(stdout)
  return stdout
}

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN

const timed = async (work: () => Promise<unknown>): Promise<number> => {
  const started = performance.now()
  await work()
  return performance.now() - started
}

/** Unlike the time of a read, this does not depend on the load of the machine. Linux counts it in steps of 10 ms. */
export const serverCpuMs = ({ pid }: LocalNode): number => {
  const [user, system] =
    readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11, 13) ?? []
  return 10 * (Number(user) + Number(system))
}
