import { readFileSync } from 'node:fs'
import { openCluster, parseAddresses } from '@restate-preflight/cluster'
import type { FactDefinition } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import type { LocalNode } from '@restate-preflight/local-cluster'
import { runCli } from '@restate-preflight/local-cluster/harness'
import { measureInTurn } from '../goals/compare-builds.ts'
import type { Figure } from '../goals/goals.ts'

/** Compares `check` with one without services, and with `calls`. The runs alternate, because the load of the machine varies. */
export const compareCommands = async (
  node: LocalNode,
  builds: readonly string[],
  rounds: number,
  goalOfServices?: number,
): Promise<readonly Figure[]> => {
  const { all, nodesOnly, calls } = await measureInTurn(builds, rounds, async (build) => ({
    all: await timed(() => check(node, build)),
    nodesOnly: await timed(() => check(node, build, '--skip', 'services')),
    calls: await timed(() => run(node, build, 'calls')),
  }))
  return [
    { figure: 'ms of check', ...all },
    { figure: 'ms of check without services', ...nodesOnly },
    { figure: 'ms of calls', ...calls },
    { figure: 'check with ÷ without services', value: all.value / nodesOnly.value, goal: goalOfServices },
    { figure: 'calls ÷ check', value: calls.value / all.value, goal: 1 },
  ]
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
export const check = (node: LocalNode, build: string, ...args: readonly string[]): Promise<string> =>
  run(node, build, 'check', '--settle', '0', ...args)

const run = async ({ address }: LocalNode, build: string, ...args: readonly string[]): Promise<string> => {
  const { exitCode = 70, stdout } = await runCli([...args, '-s', address, '--rpc-timeout', '1m'], { build })
  if (exitCode > 1) throw new Error(stdout)
  return stdout
}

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
