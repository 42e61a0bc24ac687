/**
 * Proves the answers of `can-i stop`: asks for every set of nodes, then kills these nodes, calls a service on keys of all partitions and
 * reads the metadata store.
 *
 *   npm run proof -- can-i [--clusters 3x2,roles --partitions 8 --sets 31 --jobs 1]      exit code 1 after an unsafe yes,
 *                                                            or if more than 5% of the answers are a careful no
 *
 * The clusters are in can-i/layouts.ts.
 *
 * Unsafe yes: the tool answers yes, and a partition or the metadata store then does not answer within 40 s. Careful no: the tool does not
 * answer yes, and everything works. Sets that are certain to stop the cluster are only asked for: those that leave no majority of the
 * metadata servers, and those that contain a set that has stopped it.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { type LocalCluster, type LocalNode, startCluster } from '@restate-preflight/local-cluster'
import {
  callAll,
  type CounterService,
  enterOwnNetwork,
  groupOf,
  reconnect,
  registerService,
  runCli,
  serveCounter,
  startObjectStore,
  skippedFor,
  whyNoCuts,
} from '@restate-preflight/local-cluster/harness'
import { type Layout, layoutNamed, layoutNames } from './can-i/layouts.ts'

const noCuts = whyNoCuts()
if (noCuts === undefined) enterOwnNetwork()

const { values: options } = parseArgs({
  options: {
    clusters: { type: 'string', default: layoutNames },
    partitions: { type: 'string', default: '8' },
    /** Tries at most this number of sets for each cluster, evenly distributed. */
    sets: { type: 'string', default: '16' },
    /** Number of clusters that run at the same time. They mostly wait. */
    jobs: { type: 'string', default: '3' },
  },
})
/** A new leader takes 15 s at most, and a new log segment 10 s. */
const patienceMs = 40_000
const maxCareful = 0.05
/** How long an answer that may change by itself is asked for again. */
const askForMs = 20_000

const interruption = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interruption.abort(signal))

interface Answer {
  readonly cluster: string
  readonly nodes: readonly string[]
  readonly answer: string
  readonly because: string
  /** What did not answer without the nodes; null if everything did. */
  readonly stopped: string | null
  /** Whether the nodes were killed. */
  readonly wasTried: boolean
}

const partitionsOf = (layout: Layout): number => layout.partitions ?? Number(options.partitions)

const nodesInRole = (
  cluster: LocalCluster,
  layout: Layout,
  role: 'http-ingress' | 'metadata-server',
): readonly LocalNode[] =>
  cluster.nodes.filter((_, index) => layout.nodes[index]?.roles?.includes(role) ?? true)

const ask = async (
  cluster: LocalCluster,
  nodes: readonly string[],
): Promise<Pick<Answer, 'answer' | 'because'>> => {
  const untilMs = performance.now() + askForMs
  const command = ['can-i', 'stop', nodes.join(','), '-s', cluster.addresses.join(','), '-o', 'json']
  for (;;) {
    const { stdout, stderr } = await runCli(command, { timeout: 120_000 })
    if (stdout === '') throw new Error(`can-i gave no answer: ${stderr}`)
    const answer = JSON.parse(stdout) as Answer
    if (answer.answer !== 'not-now' || performance.now() > untilMs) return answer
    await delay(1_000, undefined, { signal: interruption.signal })
  }
}

/** What does not work; null as soon as everything works. */
const tryCluster = async (cluster: LocalCluster, layout: Layout): Promise<string | null> => {
  const partitions = partitionsOf(layout)
  const running = nodesInRole(cluster, layout, 'http-ingress').filter((node) => node.running)
  if (running.length === 0) return 'the ingress'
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

/** After an unsafe yes: what `check` finds, and whether the cluster was only slow, for example on a busy machine. */
const explain = async (cluster: LocalCluster, layout: Layout): Promise<void> => {
  const command = ['check', '-s', cluster.addresses.join(','), '--settle', '0s']
  const { stdout, stderr } = await runCli(command, { timeout: 120_000 })
  const stopped = await tryCluster(cluster, layout)
  console.log(
    `${stdout}${stderr}\nAt the second try, ${stopped === null ? 'everything works' : `no answer from ${stopped}`}.`,
  )
}

const subsetsOf = (names: readonly string[]): readonly (readonly string[])[] =>
  names
    .reduce<readonly (readonly string[])[]>(
      (sets, name) => [...sets, ...sets.map((set) => [...set, name])],
      [[]],
    )
    .filter((set) => set.length > 0)
    .toSorted((a, b) => a.length - b.length)

/** What is certain to stop without these nodes; null if they have to be killed to find out. */
const certainLoss = (
  nodes: readonly string[],
  voters: readonly LocalNode[],
  answers: readonly Answer[],
): string | null => {
  const left = voters.filter(({ name }) => !nodes.includes(name))
  if (2 * left.length <= voters.length) return 'the metadata store (no majority)'
  const smaller = answers.find(
    (each) => each.stopped !== null && each.nodes.every((name) => nodes.includes(name)),
  )
  return smaller === undefined ? null : `as much as without ${smaller.nodes.join(' + ')}`
}

const prove = async (shape: string, service: CounterService): Promise<readonly Answer[]> => {
  await using repository = await startObjectStore()
  const layout = layoutNamed(shape, repository)
  if (layout.cuts === true && noCuts !== undefined) {
    skippedFor(`${shape} needs to cut connections: ${noCuts}`)
    return []
  }
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: layout.nodes.map((node, index) =>
      layout.cuts === true ? { ...node, gid: groupOf(index) } : node,
    ),
    signal: interruption.signal,
    startTimeoutMs: 60_000,
  })
  const { logReplication, partitionReplication, restartedWith = {} } = layout
  const start = (name: string) => cluster.node(name).start({ env: restartedWith[name] ?? {} })
  const settle = () => cluster.waitUntilServing({ timeoutMs: 120_000, stableForMs: 1_000 })
  await cluster.provision({ partitions: partitionsOf(layout), logReplication, partitionReplication })
  await settle()
  await registerService(cluster.node('n1'), service)
  for (const name of Object.keys(restartedWith)) {
    await cluster.node(name).stopGracefully()
    await start(name)
    await settle()
  }
  const every = (await layout.prepare?.(cluster)) ?? subsetsOf(cluster.nodes.map(({ name }) => name))
  const step = Math.ceil(every.length / Number(options.sets))
  const voters = nodesInRole(cluster, layout, 'metadata-server')
  const answers: Answer[] = []
  let killed: readonly string[] = []
  for (const nodes of every.filter((_, index) => index % step === 0)) {
    await Promise.all(killed.map(start))
    if (killed.length > 0) await settle()
    const { answer, because } = await ask(cluster, nodes)
    const certain = certainLoss(nodes, voters, answers)
    killed = certain === null ? nodes : []
    await Promise.all(killed.map((name) => cluster.node(name).kill()))
    const stopped = certain ?? (await tryCluster(cluster, layout))
    answers.push({ cluster: shape, nodes, answer, because, stopped, wasTried: certain === null })
    const truth = stopped === null ? 'works' : `stops ${stopped}`
    console.log(
      `${shape.padEnd(10)} without ${nodes.join(' + ').padEnd(24)} ${answer.padEnd(8)} ${truth}${answer === 'yes' ? '' : ` · ${because}`}`,
    )
    if (answer === 'yes' && certain === null && stopped !== null) await explain(cluster, layout)
  }
  if (layout.cuts === true) await reconnect()
  return answers
}

await using service = await serveCounter()
const answers: Answer[] = []
const shapes = options.clusters.split(',')
const unfinished: string[] = []
const work = async (): Promise<void> => {
  for (
    let shape = shapes.shift();
    shape !== undefined && !interruption.signal.aborted;
    shape = shapes.shift()
  ) {
    try {
      answers.push(...(await prove(shape, service)))
    } catch (error) {
      unfinished.push(shape)
      console.log(`${shape} could not be finished: ${String(error)}`)
    }
  }
}
await Promise.all(Array.from({ length: Number(options.jobs) }, work))
const unsafe = answers.filter(({ answer, stopped }) => answer === 'yes' && stopped !== null)
const careful = answers.filter(({ answer, stopped }) => answer !== 'yes' && stopped === null)
console.log(
  `\n${answers.length} sets of nodes, ${answers.filter(({ wasTried }) => wasTried).length} of them killed · ${unsafe.length} unsafe yes · ${careful.length} careful no (${((100 * careful.length) / answers.length).toFixed(1)}%)`,
)
for (const { cluster, nodes, because } of [...unsafe, ...careful])
  console.log(`  ${cluster} without ${nodes.join(' + ')}: ${because}`)
if (unfinished.length > 0) console.log(`Not finished: ${unfinished.join(', ')}`)
process.exitCode =
  unsafe.length + unfinished.length === 0 && careful.length <= maxCareful * answers.length ? 0 : 1
