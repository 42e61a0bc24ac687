// @module-tag one-node
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import { expect, inject, it, onTestFinished } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, fixture, preflight, type Report } from '../../src/preflight.ts'

interface AllClusters {
  readonly exitCode: number
  readonly reports: readonly (Report & { readonly run: { readonly cluster: string } })[]
}

it('all configured clusters are reported, worst first, even if one is stopped', async () => {
  await using shop = await startCluster({ nodes: 1 })
  await using staging = await startCluster({ nodes: 1 })
  await Promise.all([shop, staging].map((cluster) => cluster.provision({ partitions: 1 })))
  await shop.waitUntilServing({ settled: false })
  await staging.node('n1').kill()
  const config = join(inject('installation'), 'all-clusters.yaml')
  const clusters = { shop: { addresses: shop.addresses }, staging: { addresses: staging.addresses } }
  // YAML includes JSON.
  await writeFile(config, JSON.stringify({ clusters }))

  const check = await preflight(['check', '--all', '--config', config, '-o', 'json'])
  const { exitCode, reports } = JSON.parse(check.stdout) as AllClusters
  expect(reports.map(({ run, gate }) => [run.cluster, gate.exitCode])).toEqual([
    ['staging', 3],
    ['shop', 0],
  ])
  expect([exitCode, check.exitCode]).toEqual([3, 3])

  const status = await preflight(['status', '--all', '--config', config])
  expect(status.exitCode).toBe(3)
  expect(status.stdout.split('\n').slice(0, 4)).toEqual([
    '2 clusters, 1 needs attention',
    '',
    '✗ staging  no-contact · no node answers',
    expect.stringMatching(/^✓ shop {5}serving {2,}1 node · Restate /),
  ])
})

it('serve keeps watching a cluster that has a nightly audit, and logs both schedules', async () => {
  await using shop = await startCluster({ nodes: 1 })
  await using receiver = await startReceiver()
  await shop.provision({ partitions: 1 })
  await shop.waitUntilServing({ settled: false })
  const config = fixture('nightly-audit.json')
  const serve = { schedules: { audit: '0 3 * * *' }, alerts: [{ url: receiver.alertsUrl }] }
  const history = { file: fixture('nightly-audit.db') }
  await writeFile(
    config,
    JSON.stringify({ clusters: { shop: { addresses: shop.addresses } }, serve, history }),
  )
  expect((await preflight(['config', 'print', '--config', config])).stdout).toMatch(
    /^clusters\.shop\.schedules +\{"default":"1m","audit":"0 3 \* \* \*"\}/m,
  )

  let log = ''
  const ending = new AbortController()
  const serving = preflight(
    ['serve', '--config', config, '--interval', '2s', '--listen', '127.0.0.1:0', ...apartFromPace],
    {
      signal: ending.signal,
      onStderr: (piece) => (log += piece),
    },
  )
  onTestFinished(async () => {
    ending.abort()
    await serving
  })
  await expect
    .poll(() => log, eventually)
    .toContain('schedules of shop: default every 2s, audit at "0 3 * * * UTC"')
  const readHealth = async () => (await fetch(`${/serving (\S+)/.exec(log)?.[1]}/health/shop`)).status
  await expect.poll(readHealth, eventually).toBe(200)
  await shop.node('n1').kill()
  await expect.poll(readHealth, eventually).toBe(503)
  await expect.poll(() => receiver.changesOf('shop'), eventually).toContain('opened')
})
