// @module-tag advice
import {
  developerAt,
  serveEndpoint,
  serveServices,
  lacksServer,
  startCluster,
} from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import * as oldSdk from 'restate-sdk-1-4'
import { expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { check, preflight } from '../../src/preflight.ts'

interface Answer {
  readonly answer: string
  readonly because: string
  readonly notes: readonly string[]
  readonly nextSteps: Parameters<typeof followAdvice>[0]['actions']
}

it(
  'refuses 1.8 until a call with an old protocol has ended, and names the way back',
  { timeout: 480_000 },
  async ({ skip }) => {
    skip(lacksServer('1.6.2'))
    const sleeping = oldSdk.service({
      name: 'Old',
      handlers: { run: (context: oldSdk.Context) => context.sleep(86_400_000) },
    })
    await using cluster = await startCluster({ nodes: 1, version: '1.6.2' })
    await using old = await serveEndpoint(
      oldSdk
        .endpoint()
        .setLogger(() => undefined)
        .bind(sleeping)
        .http2Handler(),
      cluster,
    )
    await using current = await serveServices(
      [service({ name: 'Old', handlers: { run: async () => 'new' } })],
      cluster,
    )
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const node = cluster.node('n1')
    const developer = developerAt(node)
    const restart = async (options: Parameters<typeof node.start>[0]) => {
      await node.stopGracefully()
      await node.start(options)
      await cluster.waitUntilServing({ settled: false })
    }
    // Only a server before 1.5 registers this SDK. So the call is accepted first, and the registry then gets what such a server has stored.
    await developer.register(current)
    const id = await developer.send('Old/run', { delay: '15s' })
    const stored = { supported_protocol_versions: { start: 1, end: 2 }, 'ty/Http/address': `${old.uri}/` }
    const patch = Object.entries(stored).map(([path, value]) => ({
      op: 'replace',
      path: `/deployments_v2/0/${path}`,
      value,
    }))
    await cluster.patchMetadata('schema_registry', JSON.stringify(patch))
    const pinned = 'SELECT id FROM sys_invocation_status WHERE pinned_service_protocol_version <= 3'
    await vi.waitFor(async () => expect(await developer.sql(pinned)).toEqual([{ id }]), eventually)
    await restart({ version: '1.7.12' })
    await developer.register(current)

    const ask = async (...flags: readonly string[]): Promise<Answer> => {
      const question = ['can-i', 'upgrade', 'n1', '--to', '1.8.1', '--downtime', '2m', '-s', node.address]
      return JSON.parse((await preflight([...question, '-o', 'json', ...flags])).stdout) as Answer
    }
    await cluster.waitUntilServing()
    const refusal = await ask()
    expect(refusal).toMatchObject({ answer: 'no', because: expect.stringContaining(id) })
    const planned = await preflight(['plan', 'upgrade', '--to', '1.8.1', '-s', node.address, '-o', 'json'])
    expect(JSON.parse(planned.stdout)).toMatchObject({ exitCode: 5, nextSteps: refusal.nextSteps })
    // Otherwise, Restate's CLI would use its default address.
    const [list = '', cancel] = refusal.nextSteps.map(({ command }) => command)
    expect(cancel).toMatch(`RESTATE_ADMIN_URL=${node.adminUrl} restate `)
    const listed = async (command: string) => (await preflight(command.split(' ').slice(1))).stdout.trim()
    expect(await listed(list)).toBe(id)
    expect(await listed(list.replace('--max-protocol 3', '--max-protocol 1'))).toBe('')
    expect(await followAdvice({ actions: refusal.nextSteps })).toEqual([
      expect.stringContaining(`cancel ${id}`),
    ])
    expect(await developer.call('Old/run')).toBe('new')
    // The old call was a delayed send.
    expect(await ask('--wait', '1m')).toMatchObject({
      answer: 'no',
      because: expect.stringContaining('1 delayed send from clients of the ingress to Old/run'),
    })
    expect(await ask('--wait', '1m', '--accept', 'delayed-sends')).toMatchObject({
      answer: 'yes',
      notes: expect.arrayContaining([expect.stringMatching(/To migrate: \d+ calls?,/)]),
    })

    await restart({ version: '1.8.1' })
    const scheduled = await developer.send('Old/run', { delay: '1d' })
    const { findings } = await check(node.address, { args: ['--select', 'consistency/downgrade-possible'] })
    expect(findings.map(({ summary }) => summary)).toEqual([
      'A downgrade needs Restate 1.7.3 or later, with experimental-enable-vqueues',
    ])
    await restart({ version: '1.7.12', env: { RESTATE_EXPERIMENTAL_ENABLE_VQUEUES: 'true' } })
    expect(await developer.call('Old/run')).toBe('new')
    expect(await developer.sql(`SELECT id FROM sys_invocation_status WHERE status = 'scheduled'`)).toEqual([
      { id: scheduled },
    ])
  },
)
