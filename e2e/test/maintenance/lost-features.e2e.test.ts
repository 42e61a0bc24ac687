// @module-tag clusters
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { lacksServer, serveRestarts, startCluster } from '@restate-preflight/local-cluster'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { startWitness } from '../../src/witness.ts'
import { createUser, restoreFeatures, startPayments, unwrap } from './restarts.ts'

it('restarts no node after one has run 1.6.2 by mistake, until that charges no payment twice', async ({
  skip,
}) => {
  skip(lacksServer('1.6.2'))
  const env = { RESTATE_METADATA_UPDATE_INTERVAL: '200ms' }
  await using cluster = await startCluster({ nodes: 3, version: '1.7.12', env })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing({ settled: false })
  await using witness = await startWitness(cluster)
  await using payments = await startPayments(cluster)
  await using restarts = await serveRestarts(cluster)
  const { folder, run, audit, waitForCaches } = await createUser(cluster)
  expect(await payments.payAll()).toBe(8)
  await audit()

  const mistaken = cluster.node('n3')
  await mistaken.stopGracefully()
  await mistaken.start({ version: '1.6.2' })
  const readNodes = async () =>
    (await cluster.restatectl(['metadata', 'get', '--key', 'nodes_config'])).stdout
  await expect.poll(readNodes, eventually).toContain('"1.6.2"')
  await mistaken.kill()
  await mistaken.start({ version: '1.7.12' })
  await cluster.waitUntilServing()
  await waitForCaches('nodes_config')

  const gate = await run('gate maintenance', '--', 'touch', 'restarted')
  expect.soft(unwrap(gate)).toContain('Do not restart any node (consistency/features-kept)')
  expect.soft([gate.exitCode, existsSync(join(folder, 'restarted'))]).toEqual([1, false])
  const report = await audit()
  const refused = await run('plan rolling-restart --wait 20s', '--run', restarts.command)
  expect.soft(unwrap(refused)).toMatch(/has lost the features? .* Compared with the run of /)
  // Shortly after a start, the answer is "not now".
  expect.soft([4, 5]).toContain(refused.exitCode)

  await restoreFeatures(cluster, report)
  await waitForCaches('nodes_config')
  const allowed = await run('can-i restart n3 --wait 2m')
  expect(allowed.exitCode, allowed.stdout).toBe(0)
  await mistaken.stopGracefully()
  await mistaken.start()
  await witness.expectCalls()
  expect(await payments.payAll()).toBe(8)
  await witness.expectCallsAcrossRestart()
  expect(await payments.payAll()).toBe(8)
})
