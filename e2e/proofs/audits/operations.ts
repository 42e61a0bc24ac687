import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Report } from '@restate-preflight/engine'
import { failed, type LocalCluster, type ServerVersion, startCluster } from '@restate-preflight/local-cluster'
import {
  counterIn,
  runCli,
  snapshotSettings,
  startObjectStore,
  until,
} from '@restate-preflight/local-cluster/harness'

type Operation = (cluster: LocalCluster) => Promise<unknown>

const serving: Operation = (cluster) =>
  cluster.waitUntilServing({ settled: false, nodes: ['n1', 'n2', 'n3'] })

const ctl = (cluster: LocalCluster, line: string): Promise<void> =>
  until(
    `restatectl ${line} succeeds`,
    async () => !failed(await cluster.restatectl([...line.split(' '), '--yes'])),
    { timeoutMs: 60_000 },
  )

/** The indexes of the segments of each log, in the order of the logs. */
const segmentsOf = async (cluster: LocalCluster): Promise<readonly (readonly number[])[]> => {
  const { stdout } = await cluster.restatectl(['metadata', 'get', '--key', 'bifrost_config'])
  const { logs } = JSON.parse(stdout) as { logs: [number, { chain: [number, { index: number }][] }][] }
  return logs.toSorted(([a], [b]) => a - b).map(([, { chain }]) => chain.map(([, { index }]) => index))
}

/** A segment that follows another one at once is likely to replace it while it is empty. */
const reconfigure: Operation = async (cluster) => {
  for (const line of [
    'seal 0',
    'reconfigure --log-id 1',
    'reconfigure --log-id 1',
    'reconfigure --log-id 1',
    'seal 1',
  ])
    await ctl(cluster, `logs ${line}`)
}

/** Ends when all closed segments have left the chains. */
const trim: Operation = async (cluster) => {
  const before = await segmentsOf(cluster)
  const isTrimmed = async (): Promise<boolean> => {
    await cluster.restatectl(['snapshots', 'create', '--trim-log', '--yes'])
    return (await segmentsOf(cluster)).every(([first = 0], log) => first >= (before[log]?.at(-1) ?? 0))
  }
  await until('the logs are trimmed', isTrimmed, { everyMs: 2_000, timeoutMs: 120_000 })
}

const crash =
  (...names: readonly string[]): Operation =>
  async (cluster) => {
    await Promise.all(names.map((name) => cluster.node(name).kill()))
    await delay(3_000)
    await Promise.all(names.map((name) => cluster.node(name).start()))
  }

const upgrade =
  (version: ServerVersion): Operation =>
  async (cluster) => {
    for (const node of cluster.nodes.filter(({ running }) => running)) {
      await node.stopGracefully()
      await node.start({ version })
      await serving(cluster)
    }
  }

const add =
  (name: string): Operation =>
  async (cluster) => {
    await cluster.node(name).start()
    await until(`${name} is registered`, async () => (await cluster.nodeIds()).has(name), {
      timeoutMs: 60_000,
    })
  }

const replaceNode: Operation = async (cluster) => {
  await ctl(cluster, 'nodes set-worker-state --node 4 --worker-state draining')
  await cluster.node('n4').stopGracefully()
  await ctl(cluster, 'nodes remove --node 4')
  await add('n5')(cluster)
}

const operations: readonly (readonly [name: string, Operation])[] = [
  ['reconfigured logs on 1.6', reconfigure],
  ['trimming on 1.6', trim],
  ['the upgrade to 1.7', upgrade('1.7.12')],
  ['a crash on 1.7', crash('n2')],
  ['the upgrade to 1.8', upgrade('1.8.1')],
  ['an added node', add('n4')],
  ['reconfigured logs', reconfigure],
  ['a crash of one node', crash('n1')],
  ['a crash of all nodes', crash('n1', 'n2', 'n3', 'n4')],
  ['trimming', trim],
  ['a removed node whose ID is used again', replaceNode],
]

const rule = 'consistency/metadata-not-edited'

/**
 * Records audits during and after ordinary operations, under load. One history sees every step, and each other one sees only one step and the
 * end. Returns the number of false alarms about damaged metadata.
 */
export const auditOperations = async (signal: AbortSignal): Promise<number> => {
  const folder = await mkdtemp(join(tmpdir(), 'preflight-operations-'))
  await using store = await startObjectStore()
  const spare = {
    deferred: true,
    version: '1.8.1',
    roles: ['worker'],
    env: { RESTATE_FORCE_NODE_ID: '4' },
  } as const
  await using cluster = await startCluster({
    driver: 'processes',
    version: '1.6.2',
    nodes: [{}, {}, {}, spare, spare],
    env: snapshotSettings(store),
    signal,
  })
  await cluster.provision({ partitions: 2 })
  await serving(cluster)
  await using counter = await counterIn(cluster)
  const counts = { audits: 0, compared: 0, alarms: 0 }
  const audit = async (when: string, history: string): Promise<void> => {
    const file = join(folder, `audit-${++counts.audits}.json`)
    const { stdout } = await runCli([
      ...[
        'check',
        'audit',
        '-s',
        cluster.addresses.slice(0, 3).join(),
        '--select',
        'tag:metadata',
        '--settle',
        '0',
      ],
      ...[
        '--select',
        'consistency/generation-current',
        '--select',
        'consistency/leader-matches-epoch',
        '--skip',
        'health',
      ],
      ...['--record', '--history', join(folder, `${history}.db`), '--save-snapshot', file, '-o', 'json'],
    ])
    const { findings, checks } = JSON.parse(stdout) as Report
    const alarms = [
      ...findings
        .filter(
          (one) => (one.keepNodesRunning === true || one.check === rule) && one.confirmation !== 'transient',
        )
        .map(({ summary, details }) => `${summary}: ${details}`),
      ...checks.filter(({ outcome }) => outcome === 'error').map(({ id }) => `error in ${id}`),
    ]
    for (const alarm of alarms) console.log(`wrong ${when}, saved in ${file}: ${alarm}`)
    counts.alarms += alarms.length
    if (checks.some(({ id, outcome }) => id === rule && outcome === 'pass')) counts.compared++
  }
  const calling = new AbortController()
  const calls = counter.callUntil(calling.signal, undefined, 100)
  try {
    for (const [index, [name, operate]] of operations.entries()) {
      await Promise.all(['all', `from-${index}`].map((history) => audit(`before ${name}`, history)))
      await Promise.all([operate(cluster), audit(`during ${name}`, 'all')])
      await serving(cluster)
      console.log(`after ${name}, the segments are ${JSON.stringify(await segmentsOf(cluster))}`)
    }
    await audit('at the end', 'all')
    for (const [index, [name]] of operations.entries()) await audit(`since before ${name}`, `from-${index}`)
  } finally {
    calling.abort()
  }
  console.log(
    `${counts.audits} recorded audits around ${operations.length} operations and ${await calls} calls, ${counts.compared} compared all keys, ${counts.alarms} false alarms`,
  )
  if (counts.compared + counts.alarms < 2 * operations.length)
    throw new Error('too few audits have compared the metadata')
  return counts.alarms
}
