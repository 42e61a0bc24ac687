import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { preflight } from '../../src/preflight.ts'
import { slowDisk, stallingDisk, untilWritesTake, whyNoSlowDisk as skip } from '../../src/slow-disk.ts'

// Skipped only without strace or root, which the title shows.
describe.skipIf(skip)(`ten questions in a row${skip === undefined ? '' : ` (skipped: ${skip})`}`, () => {
  let running: AsyncDisposableStack
  let cluster: LocalCluster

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

  const callEvery = async (ms: number) => {
    const stopping = new AbortController()
    void running.use(await counterIn(cluster)).callUntil(stopping.signal, undefined, ms)
    running.defer(() => stopping.abort())
  }

  beforeEach(async () => {
    running = new AsyncDisposableStack()
    cluster = running.use(await startCluster({ driver: 'processes', nodes: 3 }))
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
  })
  afterEach(() => running.disposeAsync())

  it('all get a yes with sound disks, and none with a slow disk, at one call every 10 s', async () => {
    await callEvery(10_000)
    expect(new Set(await askTenTimes('sound'))).toEqual(new Set(['yes']))
    running.use(await slowDisk(cluster.node('n3'), 700))
    await untilWritesTake(cluster.node('n3'), 700)
    expect(new Set(await askTenTimes('slow'))).toEqual(new Set(['member-slow']))
  })

  // Restate times a third of its writes. With one call every 10 s, its quantiles can miss several stalls in a row.
  it.for([500, 10_000])('get at most two with a disk that stalls, at one call every %i ms', async (ms) => {
    await callEvery(ms)
    running.use(stallingDisk(cluster.node('n3')))
    await untilWritesTake(cluster.node('n3'), 2_900, 1)
    const answers = await askTenTimes('stalling')
    expect(answers.filter((one) => one === 'member-slow').length).toBeGreaterThanOrEqual(8)
  })
})
