/**
 * Proves the answers of `can-i stop`: asks for every set of nodes, then kills these nodes, calls a service on keys of all partitions and
 * reads the metadata store.
 *
 *   npm run proof:can-i [-- --clusters 3x1,3x2,3x2x1,5x2,5x3,5xzone --partitions 8 --cli PATH]      exit code 1 after an unsafe yes,
 *                                                            or if more than 5% of the answers are a careful no
 *
 * `3x2x1` has 3 nodes, 2 copies of logs and 1 of partitions. A third number is only needed if it differs.
 *
 * Unsafe yes: the tool answers yes, and a partition or the metadata store then does not answer within 40 s. Careful no: the tool answers no,
 * and everything works. If a set of nodes stops the cluster, all larger sets that contain it do, too, so these are only asked for.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { callAll } from './truth-proof/calls.ts'
import { type CounterService, registerService, serveCounter } from './truth-proof/counter-service.ts'

const { values: options } = parseArgs({
  options: {
    clusters: { type: 'string', default: '3x1,3x2,3x2x1,5x2,5x3,5xzone' },
    partitions: { type: 'string', default: '8' },
    /** Tries at most this number of sets for each cluster, evenly distributed. */
    sets: { type: 'string' },
    cli: {
      type: 'string',
      default: new URL('../packages/cli/bin/restate-preflight.js', import.meta.url).pathname,
    },
  },
})
const partitions = Number(options.partitions)
/** A new leader takes 15 s at most, and a new log segment 10 s. */
const patienceMs = 40_000
const maxCareful = 0.05
const zones = ['eu.a', 'eu.a', 'eu.b', 'eu.b', 'eu.c']

const interruption = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interruption.abort(signal))

interface Answer {
  readonly cluster: string
  readonly nodes: readonly string[]
  readonly answer: string
  readonly because: string
  /** What did not answer without the nodes; null if everything did. */
  readonly stopped: string | null
}

const start = async (shape: string): Promise<LocalCluster> => {
  const [count = '3', copies = '2', replicas = copies] = shape.split('x')
  const isZoned = copies === 'zone'
  const cluster = await startCluster({
    driver: 'processes',
    nodes: Array.from({ length: Number(count) }, (_, index) =>
      isZoned ? { env: { RESTATE_LOCATION: zones[index] ?? '' } } : {},
    ),
    signal: interruption.signal,
    startTimeoutMs: 60_000,
  })
  const replication = isZoned ? '{zone: 2}' : Number(copies)
  await cluster.provision({
    partitions,
    logReplication: replication,
    partitionReplication: isZoned ? replication : Number(replicas),
  })
  return cluster
}

const ask = async (
  cluster: LocalCluster,
  nodes: readonly string[],
): Promise<Pick<Answer, 'answer' | 'because'>> => {
  const { stdout, stderr } = await execa(
    process.execPath,
    [
      options.cli,
      'can-i',
      'stop',
      ...nodes,
      '-s',
      cluster.addresses.join(','),
      '--wait',
      '20s',
      '-o',
      'json',
    ],
    { reject: false, timeout: 120_000 },
  )
  if (stdout === '') throw new Error(`can-i gave no answer: ${stderr}`)
  return JSON.parse(stdout) as Answer
}

/** What does not work; null as soon as everything works. */
const tryCluster = async (cluster: LocalCluster): Promise<string | null> => {
  const running = cluster.nodes.filter((node) => node.running)
  if (running.length === 0) return 'all nodes'
  const untilMs = performance.now() + patienceMs
  await using callers = callAll(running, partitions)
  let metadata = false
  for (;;) {
    metadata ||= await cluster.getMetadata('nodes_config').then(
      (value) => value !== undefined,
      () => false,
    )
    const answered = new Set(
      callers.calls.filter(({ answeredMs }) => answeredMs !== null).map(({ partition }) => partition),
    )
    if (metadata && answered.size === partitions) return null
    if (performance.now() > untilMs)
      return [
        ...(metadata ? [] : ['the metadata store']),
        ...(answered.size === partitions
          ? []
          : [`${partitions - answered.size} of ${partitions} partitions`]),
      ].join(' and ')
    await delay(250, undefined, { signal: interruption.signal })
  }
}

const subsetsOf = (names: readonly string[]): readonly (readonly string[])[] =>
  names
    .reduce<readonly (readonly string[])[]>(
      (sets, name) => [...sets, ...sets.map((set) => [...set, name])],
      [[]],
    )
    .filter((set) => set.length > 0)
    .toSorted((a, b) => a.length - b.length)

const prove = async (shape: string, service: CounterService): Promise<readonly Answer[]> => {
  await using cluster = await start(shape)
  await registerService(cluster.nodes[0]?.adminUrl ?? '', service)
  const answers: Answer[] = []
  const every = subsetsOf(cluster.nodes.map(({ name }) => name))
  const step = options.sets === undefined ? 1 : Math.ceil(every.length / Number(options.sets))
  for (const nodes of every.filter((_, index) => index % step === 0)) {
    await cluster.waitUntilServing({ timeoutMs: 120_000, stableForMs: 1_000 })
    const { answer, because } = await ask(cluster, nodes)
    const smaller = answers.find(
      (each) => each.stopped !== null && each.nodes.every((name) => nodes.includes(name)),
    )
    let stopped = smaller?.stopped ?? null
    if (smaller === undefined) {
      await Promise.all(nodes.map((name) => cluster.node(name).kill()))
      stopped = await tryCluster(cluster)
      await Promise.all(nodes.map((name) => cluster.node(name).start()))
    }
    answers.push({ cluster: shape, nodes, answer, because, stopped })
    const truth =
      stopped === null
        ? 'works'
        : `stops ${stopped}${smaller === undefined ? '' : ' (as without fewer nodes)'}`
    console.log(
      `${shape.padEnd(7)} without ${nodes.join(' + ').padEnd(24)} ${answer.padEnd(8)} ${truth}${answer === 'yes' ? '' : ` · ${because}`}`,
    )
  }
  return answers
}

await using service = await serveCounter()
const answers: Answer[] = []
for (const shape of options.clusters.split(',')) answers.push(...(await prove(shape, service)))
const unsafe = answers.filter(({ answer, stopped }) => answer === 'yes' && stopped !== null)
const careful = answers.filter(({ answer, stopped }) => answer !== 'yes' && stopped === null)
console.log(
  `\n${answers.length} sets of nodes · ${unsafe.length} unsafe yes · ${careful.length} careful no (${((100 * careful.length) / answers.length).toFixed(1)}%)`,
)
for (const { cluster, nodes, because } of [...unsafe, ...careful])
  console.log(`  ${cluster} without ${nodes.join(' + ')}: ${because}`)
process.exitCode = unsafe.length === 0 && careful.length <= maxCareful * answers.length ? 0 : 1
