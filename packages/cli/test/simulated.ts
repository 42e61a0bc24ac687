import { openCluster, parseAddresses, parseAddressMap } from '@restate-preflight/cluster'
import { facts, type Snapshot } from '@restate-preflight/core'
import { capturableFacts, type Recording } from '@restate-preflight/core/host'
import {
  comparedWith,
  planChecks,
  type Report,
  runChecks,
  type SnapshotSource,
  systemClock,
} from '@restate-preflight/engine'
import type { SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { withoutFacts } from '../src/commands/capture/bound.ts'
import { builtinPlugins } from '../src/plugins/builtin-plugins.ts'
import { checksAfter } from './judge.ts'

export interface SimulatedCheckOptions {
  /** Names of the nodes whose addresses the user gives. Default: the first. */
  readonly through?: readonly string[]
  /** Compare with it, as `--since` does. */
  readonly since?: Snapshot
  readonly confirm?: 'off' | 'findings'
  /** Ask no other node, as `--single-address` does. */
  readonly alone?: boolean
  /** Whether checks that read costly facts run, as in the profile `audit`. */
  readonly costly?: boolean
  /** Leave out the facts that this older recording lacks, and the checks that it cannot be judged by. */
  readonly as?: Snapshot
  /** How long a cluster that has just changed may take to settle, in milliseconds of the model. Default 0: it is judged as it is. */
  readonly settleMs?: number
  /** Names of the nodes to whose addresses this machine has a way. Default: all. */
  readonly reaching?: readonly string[]
  /** How long to wait for a silent node, in milliseconds of real time. Default: enough for a busy machine. */
  readonly patienceMs?: number
  /** How the collector waits before it turns to other sources. Default: the time passes in the model, so at once. */
  readonly sleep?: (ms: number) => Promise<void>
}

/**
 * What `check` makes of a simulated cluster: the collector reads it over the network, all checks judge. The time that they
 * wait passes in the model.
 */
export const checkSimulated = async (
  cluster: SimulatedCluster,
  {
    through,
    since,
    confirm = 'findings',
    alone = false,
    costly = false,
    as,
    reaching = cluster.nodes.map(({ name }) => name),
    patienceMs = 10_000,
    settleMs = 0,
    sleep = (ms) => cluster.advance(ms),
  }: SimulatedCheckOptions = {},
): Promise<{ readonly report: Report; readonly recording: Recording }> => {
  const given = through?.map((name) => cluster.node(name).address) ?? cluster.addresses.slice(0, 1)
  const plugins = await Promise.all(Object.values(builtinPlugins).map((load) => load()))
  await using live = openCluster({
    addresses: parseAddresses(given.join(',')),
    addressMap: parseAddressMap(
      Object.fromEntries(
        cluster.nodes.flatMap(({ name, address }) =>
          reaching.includes(name) ? [] : [[address, 'http://127.0.0.1:9']],
        ),
      ),
    ),
    ingress: { probes: as === undefined || facts.probes.id in as.facts, timeoutMs: patienceMs },
    singleAddress: alone,
    connectTimeoutMs: patienceMs,
    rpcTimeoutMs: patienceMs,
    now: () => cluster.now(),
    sleep,
  })
  const unrecorded = new Set(
    capturableFacts.map(({ id }) => id).filter((id) => as !== undefined && !(id in as.facts)),
  )
  const source: SnapshotSource = {
    live: true,
    collect: async ({ needs, silent, signal }) =>
      withoutFacts(inModelTime(await live.collect({ needs, skip: silent, signal })), unrecorded),
  }
  return await runChecks({
    source: since === undefined ? source : comparedWith(source, since),
    plan: planChecks(plugins, {
      select: [],
      skip: as === undefined ? [] : checksAfter(as, plugins),
      settings: {},
      costly,
    }),
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm,
    settleMs,
    tool: { name: 'restate-preflight', version: '0.0.0', plugins: [] },
    profile: 'default',
    runId: 'simulated',
    signal: new AbortController().signal,
    clock: { ...systemClock, now: () => cluster.now().getTime(), sleep: (ms) => cluster.advance(ms) },
  })
}

/** No time passes in the model during a read. The measured time only shows how busy this machine is. */
const inModelTime = (snapshot: Snapshot): Snapshot => {
  const { id } = facts.linearizableRead
  const reads = Object.entries(snapshot.facts[id] ?? {}).map(
    ([node, fact]) =>
      [
        node,
        fact.status === 'collected' ? { ...fact, value: { ...(fact.value as object), tookMs: 0 } } : fact,
      ] as const,
  )
  return { ...snapshot, facts: { ...snapshot.facts, [id]: Object.fromEntries(reads) } }
}
