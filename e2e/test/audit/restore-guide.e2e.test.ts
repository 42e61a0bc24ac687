/** Follows "After a restore" in the guide to audits. With PREFLIGHT_RECORD=1, it saves the screen. */
import { rm } from 'node:fs/promises'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { expect, it } from 'vitest'
import { fixture } from '../../src/preflight.ts'
import { openGuide } from './reader.ts'

const serve = (name: string) => serveServices([service({ name, handlers: { run: async () => 1 } })])

it('an audit shows what a restore has lost, and passes after the steps of the guide', async () => {
  const nodes = ['1', '2', '3'].map((id) => ({ env: { RESTATE_FORCE_NODE_ID: id } }))
  await using cluster = await startCluster({ driver: 'processes', nodes, clusterName: 'shop' })
  await using cart = await serve('Cart')
  await using payments = await serve('Payments')
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  const reader = await openGuide('audit-a-cluster', cluster)
  const audit = 'restate-preflight check audit --record'
  const succeeds = async (script: string) => {
    const { exitCode, stdout } = await reader.run(script)
    expect(exitCode, stdout).toBe(0)
  }
  const whileStopped = async (copy: (volume: string, backup: string) => Promise<unknown>) => {
    await Promise.all(cluster.nodes.map((node) => node.kill()))
    for (const { name, dataDir } of cluster.nodes)
      await copy(dataDir ?? expect.unreachable(), fixture(`backup-of-${name}`))
    await Promise.all(cluster.nodes.map((node) => node.start()))
    await cluster.waitUntilServing()
  }
  await reader.copy('restate-preflight.config.yaml')
  await developer.register(cart)
  await whileStopped((volume, backup) => execa('cp', ['-a', volume, backup]))
  await developer.register(payments)
  await succeeds(audit)
  await whileStopped(async (volume, backup) => {
    await rm(volume, { recursive: true })
    await execa('cp', ['-a', backup, volume])
  })
  await developer.call('Cart/run')

  const screen = await reader.see('audit-restored')
  expect(screen).toMatch(/Payments[^]*exit 1/)
  expect(screen).not.toMatch(/metadata (?:patch|put)|Do not restart/)
  await succeeds(`${audit} --history drill.db`)
  await developer.register(payments)
  await succeeds(/restate-preflight waiver add(?:.*\\\n)*.*/.exec(screen)?.[0] ?? 'false')
  await succeeds(audit)
})
