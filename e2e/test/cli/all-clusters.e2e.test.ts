import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster } from '@restate-preflight/local-cluster'
import { expect, inject, it } from 'vitest'
import { preflight, type Report } from '../../src/preflight.ts'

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
