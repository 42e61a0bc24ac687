import { developerAt, type LocalCluster } from '@restate-preflight/local-cluster'
import { findKeyIn, serveCounter, Tally } from '@restate-preflight/local-cluster/harness'
import { expect } from 'vitest'

/** A counter in each partition, which shows whether a change has stopped calls or lost state. */
export interface Witness extends AsyncDisposable {
  readonly tally: Tally
  /** Expects that each counter answers with its next value. */
  expectCalls(): Promise<void>
  /** Also expects that after all running nodes were killed and started again, because they can hide damage in their memory. */
  expectCallsAcrossRestart(): Promise<void>
}

/** Each of up to 24 partitions covers one of these ranges of keys. */
const ranges = 48

/** Registers the service `Counter` unless the test has, and makes the first calls. */
export const startWitness = async (cluster: LocalCluster): Promise<Witness> => {
  const listRunning = () => cluster.nodes.filter(({ running }) => running)
  const findEntry = () => listRunning()[0] ?? cluster.node('n1')
  await using cleanUp = new AsyncDisposableStack()
  const known = await developerAt(findEntry()).admin('GET', '/services')
  if (!JSON.stringify(known).includes('"Counter"')) {
    const id = await developerAt(findEntry()).register(cleanUp.use(await serveCounter(cluster)))
    // After a failed test, this error would hide the cause.
    cleanUp.defer(() =>
      developerAt(findEntry())
        .remove(id)
        .catch(() => undefined),
    )
  }
  const tally = new Tally(Array.from({ length: ranges }, (_, range) => findKeyIn(range, ranges, 'witness')))
  const expectCalls = async (): Promise<void> => expect(await tally.call([findEntry()], 120_000)).toBeNull()
  await expectCalls()
  const owned = cleanUp.move()
  return {
    tally,
    expectCalls,
    expectCallsAcrossRestart: async () => {
      await expectCalls()
      const nodes = listRunning()
      await Promise.all(nodes.map((node) => node.kill()))
      await Promise.all(nodes.map((node) => node.start({ keepsEnv: true })))
      await expectCalls()
      await cluster.waitUntilServing({ settled: false })
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}
