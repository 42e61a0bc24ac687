import { defineFact, facts, valueOf } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { clusterBuilder, deployment, failingCalls, handler, service } from '../src/index.ts'

it('gives a rule the services, deployments and errors without their secrets', () => {
  const metadata = { 'secrets-backend': 'vault', apiKey: 'hunter2' }
  const snapshot = clusterBuilder()
    .set(facts.services, [service({ metadata, handlers: [handler({ documentation: 'Use token=hunter2' })] })])
    .set(facts.deployments, [
      deployment({ address: 'http://ann:hunter2@cart/', flags: ['--metadata=pwd=hunter2'] }),
    ])
    .set(facts.failingCalls, [failingCalls({ reason: 'password=hunter2 refused' })])
    .build()
  expect(JSON.stringify(snapshot)).not.toContain('hunter2')
  expect(valueOf(snapshot, facts.services)?.[0]?.metadata).toEqual({
    'secrets-backend': 'vault',
    apiKey: '***',
  })
  expect(valueOf(snapshot, facts.deployments)?.[0]?.address).toBe('http://cart/')
})

it('gives a rule a custom fact as its collector has declared it', () => {
  const value = { secretScanning: 'enabled', secret: 'mounted', token: 'hunter2', account: 'ours' }
  const repository = defineFact('acme.repository', async () => value, {
    plain: ['secret'],
    secrets: ['account'],
  })
  expect(valueOf(clusterBuilder().set(repository, value).build(), repository)).toEqual({
    ...value,
    token: '***',
    account: '***',
  })
})
