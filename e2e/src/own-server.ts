import {
  type Developer,
  type LocalClusterOptions,
  type LocalNode,
  developerAt,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { expect, onTestFinished, vi } from 'vitest'
import { eventually } from './eventually.ts'
import { type Outcome, preflight, type Report } from './preflight.ts'

/** A node that ends with its test, and what the test does with it. */
interface OwnServer {
  readonly running: AsyncDisposableStack
  readonly node: LocalNode
  readonly developer: Developer
  readonly ingressUrl: string
  readonly ask: (...args: readonly string[]) => Promise<Outcome>
  readonly deploy: (...all: Parameters<typeof serveServices>[0]) => Promise<string>
  readonly repeat: (count: number, how: 'call' | 'send', target: string) => Promise<void>
  /** The input of each call is its number. */
  readonly keepCalling: (target: string, everyMs: number) => void
  /** Waits until the server has this many calls that meet the condition. */
  readonly until: (count: number, condition: string) => Promise<void>
  readonly judged: (...args: readonly string[]) => Promise<Report>
}

/** A server of its own, so that a report has only the findings of one test. */
export const startOwnServer = async (
  options: Pick<LocalClusterOptions, 'driver' | 'env' | 'version'> = {},
): Promise<OwnServer> => {
  const running = new AsyncDisposableStack()
  onTestFinished(() => running.disposeAsync())
  const cluster = running.use(await startCluster({ ...options, nodes: 1 }))
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const developer = developerAt(cluster.node('n1'))
  const ask = (...args: readonly string[]) => preflight([...args, '--admin-url', cluster.node('n1').adminUrl])
  return {
    running,
    node: cluster.node('n1'),
    developer,
    ingressUrl: cluster.node('n1').ingressUrl,
    ask,
    deploy: async (...all) => developer.register(running.use(await serveServices(all, cluster))),
    repeat: async (count, how, target) => {
      for (let index = 0; index < count; index++) await developer[how](target)
    },
    keepCalling: (target, everyMs) => {
      let input = 0
      running.adopt(
        setInterval(() => void developer.send(target, { input: input++ }).catch(() => undefined), everyMs),
        clearInterval,
      )
    },
    until: (count, condition) =>
      vi.waitFor(
        async () =>
          expect(
            (await developer.sql(`SELECT id FROM sys_invocation WHERE ${condition}`)).length,
          ).toBeGreaterThanOrEqual(count),
        eventually,
      ),
    judged: async (...args) => JSON.parse((await ask('check', '-o', 'json', ...args)).stdout) as Report,
  }
}
