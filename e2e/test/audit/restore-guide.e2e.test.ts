// @module-tag depth
/** Follows "After a restore" in the guide to recovery. With PREFLIGHT_RECORD=1, it saves the screen. */
import { rm } from 'node:fs/promises'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { snapshotSettings, startObjectStore } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { operatorOf } from '../../src/operator.ts'
import { fixture } from '../../src/preflight.ts'
import { openGuide } from './reader.ts'

const serve = (name: string) => serveServices([service({ name, handlers: { run: async () => 1 } })])

/** A command of a report, which can continue on further lines. */
const printed = (start: string, screen: string): string =>
  new RegExp(String.raw`${start}(?:.*\\\n)*.*`).exec(screen)?.[0] ?? expect.unreachable(screen)

it('an audit shows what a restore has lost, and passes after the steps of the guide', async () => {
  const nodes = ['1', '2', '3'].map((id) => ({ env: { RESTATE_FORCE_NODE_ID: id } }))
  await using store = await startObjectStore()
  const env = { ...snapshotSettings(store), RESTATE_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL: '1h' }
  await using cluster = await startCluster({ driver: 'processes', nodes, env, clusterName: 'shop' })
  await using cart = await serve('Cart')
  await using payments = await serve('Payments')
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  const { ctl, restart } = operatorOf(() => cluster)
  const reader = await openGuide('recover', cluster)
  const audit = 'restate-preflight check audit --record'
  const succeeds = async (script: string) => {
    const { exitCode, stdout } = await reader.run(script)
    expect(exitCode, stdout).toBe(0)
    return stdout
  }
  const whileStopped = async (copy: (volume: string, backup: string) => Promise<unknown>) => {
    await Promise.all(cluster.nodes.map((node) => node.kill()))
    for (const { name, dataDir } of cluster.nodes) await copy(dataDir, fixture(`guide-backup-of-${name}`))
    await Promise.all(cluster.nodes.map((node) => node.start()))
    await cluster.waitUntilServing()
  }
  await reader.copy('restate-preflight.config.yaml', 'audit-a-cluster')
  await developer.register(cart)
  await whileStopped((volume, backup) => execa('cp', ['-a', volume, backup]))
  await developer.register(payments)
  for (let call = 0; call < 100; call++) await developer.call('Payments/run')
  await ctl('snapshots', 'create')
  await succeeds(audit)
  await whileStopped(async (volume, backup) => {
    await rm(volume, { recursive: true })
    await execa('cp', ['-a', backup, volume])
  })
  await developer.call('Cart/run')

  const screen = await reader.see('audit-restored')
  expect(screen).toMatch(/Payments[^]*exit 1/)
  expect(screen).not.toMatch(/metadata (?:patch|put)|Do not restart/)
  expect((await reader.run(`${audit} --history drill.db`)).stdout).toContain('Nothing was compared')
  await developer.register(payments)

  await succeeds((await reader.block('placement freeze')).replace('0-23', '0-3'))
  for (const { name } of cluster.nodes) {
    await succeeds((await reader.block('can-i restart')).replace('n1', name))
    await restart(name, { env: { RESTATE_WORKER__SNAPSHOTS__DESTINATION: 's3://snapshots/restored' } })
  }
  const snapshots = await succeeds(await reader.block('snapshots create'))
  expect(snapshots.match(/Snapshot created/g), snapshots).toHaveLength(4)
  const frozen = await succeeds(await reader.block('nothing-frozen'))
  await succeeds(printed('restatectl partitions placement unfreeze', frozen))

  await succeeds(printed('restate-preflight waiver add', screen))
  expect(await succeeds(audit)).not.toMatch(/frozen|ahead of the log/)
  await developer.call('Payments/run')
})
