import {
  type LocalCluster,
  type LocalClusterOptions,
  type ProvisionOptions,
  startCluster,
} from '@restate-preflight/local-cluster'
import { snapshotSettings, startObjectStore } from '@restate-preflight/local-cluster/harness'
import { expect, onTestFinished } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { preflight, type Report, stepsText } from '../../src/preflight.ts'
import { startWitness } from '../../src/witness.ts'

export interface Answer {
  readonly answer: string
  readonly because: string
  readonly nextSteps: Report['findings'][number]['actions']
}

/** A cluster with a snapshot repository and counters, for the running test. */
export const startWithCounters = async (options: LocalClusterOptions = {}, layout: ProvisionOptions = {}) => {
  const parts = new AsyncDisposableStack()
  onTestFinished(() => parts.disposeAsync())
  const env = { ...snapshotSettings(parts.use(await startObjectStore())), ...options.env }
  const cluster = parts.use(await startCluster({ ...options, driver: 'processes', env }))
  await cluster.provision(layout)
  await cluster.waitUntilServing({ settled: false })
  return { cluster, witness: parts.use(await startWitness(cluster)) }
}

/** Kills nodes, and waits until the others count them as dead. */
export const loseNodes = async (cluster: LocalCluster, ...names: readonly string[]): Promise<void> => {
  for (const name of names) await cluster.node(name).kill()
  await expect
    .poll(() => cluster.sql("select name from nodes where state = 'dead'"), eventually)
    .toHaveLength(names.length)
}

/** Asks through n1. */
export const askToRemove = async (cluster: LocalCluster, ...args: readonly string[]): Promise<Answer> => {
  const { stdout } = await preflight([
    'can-i',
    'remove',
    ...args,
    '-s',
    cluster.node('n1').address,
    '-o',
    'json',
  ])
  return JSON.parse(stdout) as Answer
}

/** Runs the commands in their order, except those that ask again. */
export const followSteps = async ({ nextSteps }: Pick<Answer, 'nextSteps'>): Promise<void> => {
  for (const step of nextSteps) {
    const [program, ...args] = step.command?.split(' ') ?? []
    if (program === 'restatectl') await followAdvice({ actions: [step] })
    if (args[0] !== 'wait') continue
    const { exitCode, stderr } = await preflight(args)
    expect(exitCode, stderr).toBe(0)
  }
}

/** Follows the answers until one is yes, and returns that one. */
export const emptyNodes = async (cluster: LocalCluster, ...nodes: readonly string[]): Promise<Answer> => {
  let last = await askToRemove(cluster, ...nodes)
  // The first attempt to trim a log may not reach the end of its old segment.
  for (let round = 0; round < 12 && last.answer !== 'yes'; round++) {
    await followSteps(last)
    last = await askToRemove(cluster, ...nodes, '--wait', '5s')
  }
  expect(last.because, stepsText(last.nextSteps)).toMatch(/^nothing is left on /)
  expect(last.answer).toBe('yes')
  return last
}

/** The nodes that some steps ask to remove. */
export const listNodesToRemove = (steps: Answer['nextSteps']): readonly string[] =>
  /can-i remove ((?:N\d+ )+)/.exec(stepsText(steps))?.[1]?.trim().split(' ') ?? []

/** Follows the whole removal of nodes. */
export const removeNodes = async (cluster: LocalCluster, ...nodes: readonly string[]): Promise<void> => {
  const ids = [...(await cluster.nodeIds())]
  const names = ids.filter(([name, id]) => nodes.includes(name) || nodes.includes(id)).map(([name]) => name)
  const yes = await emptyNodes(cluster, ...nodes)
  for (const name of names) await cluster.node(name).kill()
  await followSteps(yes)
  await expect.poll(async () => (await cluster.nodeIds()).size, eventually).toBe(ids.length - nodes.length)
}
