// @module-tag depth
// @module-tag slow
/** Kafka events that Restate reads and drops, next to healthy subscriptions that look alike. The truth is what the handlers receive. */
import { setTimeout as delay } from 'node:timers/promises'
import {
  type Developer,
  developerAt,
  findFreePorts,
  type LocalCluster,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { service, workflow } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { check, fixture, preflight, type Report } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import { type Broker, kcat, startBroker } from './kafka.ts'

const id = 'services/subscriptions-deliver'
const received = { Orders: 0, Brief: 0, Signup: 0 }
const countFor = (name: keyof typeof received) => async (): Promise<void> => void (received[name] += 1)
const services = [
  service({ name: 'Orders', handlers: { run: countFor('Orders') } }),
  service({ name: 'Brief', handlers: { run: countFor('Brief') }, options: { journalRetention: 0 } }),
  workflow({ name: 'Signup', handlers: { run: countFor('Signup') } }),
]
const listKeys = (count: number): readonly string[] => Array.from({ length: count }, (_, key) => `k${key}`)

// Skipped only without kcat, and never with CI=true.
describe.skipIf(kcat.skip)('subscriptions to a Kafka broker', () => {
  stopAfterFailure()
  const running = new AsyncDisposableStack()
  let cluster: LocalCluster
  let developer: Developer
  let broker: Broker
  let port = 0

  const subscribe = (name: string): Promise<unknown> =>
    developer.admin('POST', '/subscriptions', {
      source: `kafka://main/${name}`,
      sink: `service://${name}/run`,
      options: { 'auto.offset.reset': 'earliest' },
    })

  const countRead = async (topic: string): Promise<number> => {
    const metrics = await (await fetch(`${cluster.node('n1').address}/metrics`)).text()
    const counter = new RegExp(
      `^restate_kafka_ingress_requests_total.*topic="${topic}",partition="0"} (\\d+)`,
      'm',
    )
    return Number(counter.exec(metrics)?.[1] ?? 0)
  }

  /** Returns once Restate has read the events. */
  const produce = async (topic: string, count: number): Promise<void> => {
    const before = await countRead(topic)
    await broker.produce(topic, listKeys(count))
    await expect.poll(() => countRead(topic), { ...eventually, interval: 200 }).toBe(before + count)
  }

  const audit = (): Promise<Report> =>
    check(cluster.node('n1').address, { args: ['audit', '--record', '--history', fixture('kafka.db')] })
  const findDropped = ({ findings }: Report): Report['findings'] =>
    findings.filter((one) => one.check === id && one.message === 'events-dropped')
  const describeDropped = (report: Report): readonly string[] =>
    findDropped(report).map(
      (one) => `${one.severity} ${one.confirmation} ${/\w+\/run/.exec(one.summary)?.[0]}`,
    )

  beforeAll(async () => {
    ;[port = 0] = await findFreePorts(1)
    broker = await startBroker(port)
    running.defer(() => broker[Symbol.asyncDispose]())
    const env = { RESTATE_INGRESS__KAFKA_CLUSTERS: `[{name="main",brokers=["127.0.0.1:${port}"]}]` }
    cluster = running.use(await startCluster({ driver: 'processes', nodes: 1, env }))
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: false })
    developer = developerAt(cluster.node('n1'))
    await developer.register(running.use(await serveServices(services)))
    for (const name of Object.keys(received)) {
      await broker.produce(name, listKeys(200))
      await subscribe(name)
    }
    await vi.waitUntil(() => Object.values(received).every((count) => count === 200), eventually)
  })
  afterAll(() => running.disposeAsync())

  it('are not reported while they deliver, and only as low for workflow keys that were used before', async () => {
    // Counting begins with a run that comes at least 10 s after the last call.
    await delay(15_000)
    expect(describeDropped(await audit())).toEqual([])
    for (let run = 0; run < 2; run++) {
      for (const name of Object.keys(received)) await produce(name, 5)
      expect(describeDropped(await audit())).toEqual(['low confirmed Signup/run'])
    }
    expect(received).toEqual({ Orders: 210, Brief: 210, Signup: 200 })
  })

  it('are reported by an audit once the broker was replaced by an empty one', async () => {
    await delay(15_000)
    await audit()
    await cluster.node('n1').kill()
    await broker[Symbol.asyncDispose]()
    broker = await startBroker(port)
    await cluster.node('n1').start()
    await produce('Orders', 20)
    expect(describeDropped(await audit())).toContain('low confirmed Orders/run')
    await produce('Orders', 20)
    const report = await audit()
    expect(describeDropped(report)).toContain('high confirmed Orders/run')
    expect([report.gate.exitCode, received.Orders]).toEqual([1, 210])
  })

  it('are reported by serve with its defaults', async () => {
    const [listen] = await findFreePorts(1)
    const stopping = new AbortController()
    const args = ['-s', cluster.node('n1').address, '--interval', '2s', '--listen', `127.0.0.1:${listen}`]
    const serving = preflight(['serve', ...args, '--history', fixture('kafka-serve.db')], {
      signal: stopping.signal,
    })
    try {
      await vi.waitFor(async () => {
        await produce('Orders', 1)
        const report = (await (
          await fetch(`http://127.0.0.1:${listen}/api/clusters/default`)
        ).json()) as Report
        expect(describeDropped(report)).toEqual(['high confirmed Orders/run'])
      }, eventually)
    } finally {
      stopping.abort()
      await serving
    }
    expect(received.Orders).toBe(210)
  })

  it('process the dropped events after the advice was followed', async () => {
    const dropped = await countRead('Orders')
    await followAdvice(findDropped(await audit()).find(({ severity }) => severity === 'high')!)
    await subscribe('Orders')
    await expect.poll(() => received.Orders, eventually).toBe(210 + dropped)
    expect(describeDropped(await audit())).toEqual(['low confirmed Signup/run'])
  })
})
