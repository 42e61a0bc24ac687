import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import {
  type ObjectStore,
  snapshotSettings,
  startObjectStore,
} from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { check, preflight, problems, type Report } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

interface Answer {
  readonly answer: string
  readonly because: string
  readonly nextSteps: Report['findings'][number]['actions']
}

/** The steps build on each other. */
describe('removing a node with the commands of can-i remove', () => {
  stopAfterFailure()
  let store: ObjectStore
  let cluster: LocalCluster
  let last: Answer

  beforeAll(async () => {
    store = await startObjectStore()
    cluster = await startCluster({ driver: 'processes', nodes: 4, env: snapshotSettings(store) })
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(async () => {
    await cluster.stop()
    await store[Symbol.asyncDispose]()
  })

  /** Other nodes than the one that leaves. */
  const address = () => cluster.addresses.slice(0, 3).join(',')

  const ask = async (...args: readonly string[]): Promise<Answer> => {
    const { stdout } = await preflight(['can-i', 'remove', 'n4', '-s', address(), '-o', 'json', ...args])
    return JSON.parse(stdout) as Answer
  }

  /** Runs the commands in their order, except the one that asks again. */
  const follow = async ({ nextSteps }: Answer): Promise<void> => {
    for (const step of nextSteps) {
      // While a node has just started, the advice is to ask again later instead of trimming logs.
      if (step.command === undefined) continue
      const [program, subcommand = '', ...args] = step.command.split(' ')
      if (program === 'restatectl') await followAdvice({ actions: [step] })
      else if (subcommand !== 'can-i') {
        const { exitCode, stderr } = await preflight([subcommand, ...args])
        expect(exitCode, stderr).toBe(0)
      }
    }
  }

  it('says yes after they have run in their order', async () => {
    last = await ask()
    expect(last.answer).toBe('no')
    // The first attempt to trim a log may not reach the end of its old segment.
    for (let round = 0; round < 12 && last.answer !== 'yes'; round++) {
      await follow(last)
      last = await ask('--wait', '5s')
    }
    expect(last).toMatchObject({ answer: 'yes', because: expect.stringMatching(/^nothing is left on n4/) })
  })

  it('does not advise adding the node again', async () => {
    expect(problems(await check(address()))).toEqual([])
    await cluster.node('n4').stopGracefully()
    const { findings } = await check(address())
    const commands = findings.flatMap(({ actions }) => actions.flatMap(({ command }) => command ?? []))
    expect(commands).toContainEqual(expect.stringMatching(/^restate-preflight can-i remove N\d -s http:\S+$/))
    expect(commands.join('\n')).not.toMatch(/ add-node | active\b| read-write\b/)
  })

  it('leaves a cluster without findings', async () => {
    await follow(last)
    expect((await cluster.nodeIds()).has('n4')).toBe(false)
    expect(problems(await check(address()))).toEqual([])
  })
})
