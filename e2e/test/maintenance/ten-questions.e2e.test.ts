// @module-tag advice
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { type Counter, counterIn } from '@restate-preflight/local-cluster/harness'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { preflight } from '../../src/preflight.ts'
import { slowDisk, stallingDisk, untilWritesTake, whyNoSlowDisk as skip } from '../../src/slow-disk.ts'

// Skipped only without strace or root, which the title shows.
describe.skipIf(skip)(`ten questions in a row${skip === undefined ? '' : ` (skipped: ${skip})`}`, () => {
  let running: AsyncDisposableStack
  let cluster: LocalCluster
  let counter: Counter

  /** The rule of each refusal, or `yes`. */
  const askTenTimes = async (disk: string): Promise<readonly string[]> => {
    const answers = []
    while (answers.length < 10) {
      const { stdout } = await preflight([
        'can-i',
        'stop',
        'n2',
        '-s',
        cluster.addresses.join(),
        '-o',
        'json',
      ])
      const { answer, rule } = JSON.parse(stdout) as { answer: string; rule: string }
      answers.push(answer === 'yes' ? answer : rule)
    }
    console.info(`${disk} disk: ${answers.join(' ')}`)
    return answers
  }

  const callEvery = (ms: number) => {
    const stopping = new AbortController()
    void counter.callUntil(stopping.signal, undefined, ms)
    running.defer(() => stopping.abort())
    return stopping
  }

  beforeEach(async () => {
    running = new AsyncDisposableStack()
    cluster = running.use(await startCluster({ nodes: 3 }))
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
    counter = running.use(await counterIn(cluster))
  })
  afterEach(() => running.disposeAsync())

  it('all get a yes with sound disks, and none with a slow disk, at one call every 10 s', async () => {
    callEvery(10_000)
    expect(new Set(await askTenTimes('sound'))).toEqual(new Set(['yes']))
    running.use(await slowDisk(cluster.node('n3'), 700))
    await untilWritesTake(cluster.node('n3'), 700)
    expect(new Set(await askTenTimes('slow'))).toEqual(new Set(['member-slow']))
  })

  it.for([500, 10_000])('get at most two with a disk that stalls, at one call every %i ms', async (ms) => {
    // With one call every 10 s, the first stall could last for minutes before Restate times a write.
    const busy = callEvery(500)
    running.use(await stallingDisk(cluster.node('n3')))
    busy.abort()
    callEvery(ms)
    const answers = await askTenTimes('stalling')
    expect(answers.filter((one) => one === 'member-slow').length).toBeGreaterThanOrEqual(8)
  })
})
