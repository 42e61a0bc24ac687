// @module-tag advice
import { rm, writeFile } from 'node:fs/promises'
import { developerAt, findFreePorts, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { counterIn, startReceiver, wrongClock } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { fixture, preflight, type Report } from '../../src/preflight.ts'

const record = async (
  address: string,
  history: string,
  args: readonly string[],
  hoursAhead = 0,
): Promise<Report> => {
  const flags = [
    '-s',
    address,
    '--record',
    '--history',
    fixture(history),
    '--settle',
    '0',
    '--confirm',
    'off',
    '-o',
    'json',
  ]
  const { stdout } = await preflight(['check', ...args, ...flags], {
    env: wrongClock(hoursAhead * 3_600_000),
  })
  return JSON.parse(stdout) as Report
}

it('reports what a restore has lost, whichever runs came in between', async () => {
  await using cluster = await startCluster({ nodes: 3 })
  const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')]
  const nodes = [n1, n2, n3]
  const findRestore = async (history: string, hoursAhead = 0): Promise<string> => {
    const { findings } = await record(n1.address, history, ['audit'], hoursAhead)
    return findings.find(({ message }) => message === 'went-back')?.details ?? 'none'
  }
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing()
  await using _counter = await counterIn(cluster)
  await Promise.all(nodes.map((node) => node.pause()))
  for (const node of nodes) await execa('cp', ['-a', node.dataDir, fixture(`backup-${node.name}`)])
  await Promise.all(nodes.map((node) => node.resume()))
  await cluster.waitUntilServing({ settled: false })
  await using mail = await serveServices(
    [service({ name: 'Mail', handlers: { send: async () => 'sent' } })],
    cluster,
  )
  await developerAt(n1).register(mail)
  for (const history of ['one-by-one.db', 'selection.db']) expect(await findRestore(history)).toBe('none')

  await Promise.all(nodes.map((node) => node.kill()))
  for (const node of nodes) {
    await rm(node.dataDir, { recursive: true })
    await execa('cp', ['-a', fixture(`backup-${node.name}`), node.dataDir])
  }
  await Promise.all([n1.start(), n2.start()])
  await expect.poll(async () => (await fetch(`${n1.adminUrl}/services/Mail`)).status, eventually).toBe(404)
  await record(n1.address, 'one-by-one.db', [])
  await n3.start()
  await cluster.waitUntilServing({ settled: false })
  const lostMail = /Deployments that are gone: \S+ \(Mail\)\./
  expect.soft(await findRestore('one-by-one.db')).toMatch(lostMail)

  await record(n1.address, 'selection.db', ['health'])
  expect.soft(await findRestore('selection.db', 25)).toMatch(lostMail)
  expect(await findRestore('selection.db', 50)).toBe('none')
})

it('alerts about five restarts within an hour, but not about ten in a day', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  const node = cluster.node('n1')
  const selection = ['health/nodes-stay-up']
  await cluster.provision({ partitions: 1 })
  for (let restarts = 0; restarts <= 10; restarts++) {
    if (restarts > 0) await node.kill().then(() => node.start())
    await cluster.waitUntilServing({ settled: false })
    await record(node.address, 'releases.db', selection, 2 * (restarts - 10))
    if (restarts >= 5) await record(node.address, 'crashes.db', selection)
  }
  const collectAlerts = async (history: string): Promise<readonly object[]> => {
    await using receiver = await startReceiver()
    const config = fixture(`${history}.json`)
    await writeFile(config, JSON.stringify({ serve: { alerts: [{ url: receiver.alertsUrl }] } }))
    const ending = new AbortController()
    const [port] = await findFreePorts(1)
    const flags = [
      '--config',
      config,
      '--history',
      fixture(history),
      '--interval',
      '5s',
      '--listen',
      `127.0.0.1:${port}`,
    ]
    const serving = preflight(['serve', '-s', node.address, ...flags], { signal: ending.signal })
    const runs = new Set<string>()
    const countRuns = async (): Promise<number> => {
      const response = await fetch(`http://127.0.0.1:${port}/health/default`)
      const { answer, checkedAt } = (await response.json()) as { answer: string; checkedAt: string }
      if (response.ok && answer.includes('keeps restarting')) runs.add(checkedAt)
      return runs.size
    }
    try {
      await expect.poll(countRuns, eventually).toBeGreaterThan(4)
    } finally {
      ending.abort()
      await serving
    }
    return receiver.alerts
  }
  const [releases, crashes] = await Promise.all([collectAlerts('releases.db'), collectAlerts('crashes.db')])
  expect(releases).toEqual([])
  expect(crashes).toMatchObject([
    { change: 'opened', severity: 'medium', answer: expect.stringContaining('keeps restarting') },
  ])
})

it('has a low finding if the only node keeps becoming unreachable', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  const node = cluster.node('n1')
  const check = (...flags: readonly string[]) =>
    record(node.address, 'frozen.db', [
      'health/nodes-stay-up',
      'health/node-alive',
      '--fail-on',
      'medium',
      ...flags,
    ])
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  for (let outages = 0; outages < 5; outages++) {
    expect((await check()).findings).toEqual([])
    await node.pause()
    await check('--connect-timeout', '1s', '--rpc-timeout', '1s')
    await node.resume()
    await cluster.waitUntilServing({ settled: false })
  }
  expect(await check()).toMatchObject({
    gate: { exitCode: 0 },
    findings: [{ message: 'lost-contact', severity: 'low' }],
  })
})
