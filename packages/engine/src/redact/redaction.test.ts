import { defineFact, errorRecord, facts } from '@restate-preflight/core'
import { factOf, lifecycleOf, type Recording } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import { redactRecording } from './redact.ts'
import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, service } from '@restate-preflight/testkit'

const naming = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12)

it('keeps known words in settings, and replaces names and places with tokens', () => {
  const recording = clusterBuilder()
    .change(
      facts.settings,
      (settings) => ({
        ...settings,
        'cluster-name': 'shop',
        'experimental-enable-vqueues': 'true',
        'worker.snapshots.destination': 's3:#0c5f2d',
      }),
      'N1',
    )
    .build()
  const redacted = redactRecording(recording, 'token', naming)
  const settings = factOf(redacted, facts.settings, 'N1')
  expect(settings).toMatchObject({
    status: 'collected',
    value: {
      'default-replication': '1',
      'experimental-enable-vqueues': 'true',
      'gossip-tick-interval': '100ms',
      'networking.http2-keep-alive-interval': '1s',
    },
  })
  expect(JSON.stringify(redacted)).not.toMatch(/shop|0c5f2d/)
  // Equal values get equal tokens, so the checks have the same results.
  const places = ['N2', 'N3'].map((node) => {
    const fact = factOf(redacted, facts.settings, node)
    return fact.status === 'collected' ? fact.value['metadata-client.addresses'] : undefined
  })
  expect(places[0]).toBeDefined()
  expect(places[0]).toBe(places[1])
  expect(factOf(redacted, facts.gossip, 'N1')).toMatchObject({
    value: { nodes: [{ id: 1, state: 'alive' }, { id: 2 }, { id: 3 }] },
  })
})

it('replaces the keys and values in the metadata of services and handlers', () => {
  const metadata = { 'billing-team': 'payments', kind: 'ledger', message: 'refunds' }
  const handlers = [{ name: 'add', kind: 'shared', isPublic: true, metadata }] as const
  const recording = clusterBuilder()
    .set(facts.services, [{ ...service({ metadata }), handlers }])
    .build()
  const text = JSON.stringify(factOf(redactRecording(recording, 'token', naming), facts.services))
  expect(text.match(/"metadata":\{"/g)).toHaveLength(2)
  expect(text).not.toMatch(/billing|payments|ledger|refunds/)
})

it('uses the same tokens for the same names in previous facts', () => {
  const recording = clusterBuilder({ names: ['shop-1', 'shop-2', 'shop-3'] }).build()
  const redacted = redactRecording({ ...recording, previous: recording.facts }, 'token', naming)
  expect(redacted.previous).toEqual(redacted.facts)
  expect(JSON.stringify(redacted)).not.toContain('shop')
})

it.each(['4711', 'N77', '"x" secret'])('removes the node name %s from errors', (name) => {
  const recording = clusterBuilder({ names: ['n1', 'n2', name] }).build()
  const error = errorRecord('RP6005', { target: 'N3', message: `${name} (N3) was skipped` })
  const skipped = {
    status: 'unavailable',
    error,
    askedAt: recording.takenAt,
    gaveUpAt: recording.takenAt,
  } as const
  const redacted = redactRecording(
    { ...recording, facts: { ...recording.facts, [facts.ident.id]: { N3: skipped } } },
    'token',
    naming,
  )
  expect(factOf(redacted, facts.ident, 'N3')).toMatchObject({
    error: { message: `${redacted.nodes[2]?.name} (N3) was skipped` },
  })
})

describe('the redaction of a plugin fact', () => {
  const queue = defineFact('acme.queue', async (): Promise<Json> => null, { plain: ['mode'] })
  const readAt = '2026-11-23T10:00:00.000Z'
  const redacted = (value: Json, fact = queue) => {
    const recording: Recording = clusterBuilder().build()
    const own = { cluster: { status: 'collected', value, node: null, readAt } } as const
    const look = { ...recording, facts: { ...recording.facts, [queue.id]: own } }
    return factOf(redactRecording({ ...look, rereads: [look] }, 'token', naming, [fact]), queue)
  }

  it('keeps what a check can judge: numbers, booleans and the texts of plain fields', () => {
    const value = { mode: 'ready', depth: 3, modes: [{ mode: ['a', 'b'] }], full: false, name: null }
    expect(redacted(value)).toEqual({ status: 'collected', value, node: null, readAt })
  })

  it.each([
    { mode: 'ready', owner: 'alice' },
    { mode: 'ready', url: 'http://10.0.0.7:9080/' },
    { mode: { owner: 'alice' } },
    { mode: 'ready', status: 'alice is on call' },
    { mode: 'ready', message: 'backup of alice failed' },
    ['alice'],
  ])('omits %j completely, because a check would judge tokens', (value) => {
    const fact = redacted(value)
    expect(fact).toMatchObject({ status: 'unavailable', error: { code: 'RP1220', target: 'cluster' } })
    expect(JSON.stringify(fact)).not.toMatch(/alice|10\.0/)
  })

  it('omits every text if no field is declared as plain', () => {
    const { plain: _, ...unsaid } = queue
    expect(redacted({ mode: 'ready' }, unsaid)).toMatchObject({ error: { code: 'RP1220' } })
    expect(redacted({ depth: 3 }, unsaid)).toMatchObject({ status: 'collected', value: { depth: 3 } })
  })
})

it('removes the steps of an error together with its texts', () => {
  const recording = clusterBuilder().lose(facts.settings, 'N1').build()
  const lost = recording.facts[facts.settings.id]?.['N1']
  if (lost?.status !== 'unavailable') throw new Error('the builder has lost it')
  const error = errorRecord('RP2101', { message: 'no word of alice', fix: 'Ask alice.' })
  const own = { [facts.settings.id]: { N1: { ...lost, error } } }
  const redacted = redactRecording({ ...recording, facts: { ...recording.facts, ...own } }, 'drop', naming)
  expect(factOf(redacted, facts.settings, 'N1')).toMatchObject({ error: { code: 'RP2101' } })
  expect(JSON.stringify(redacted)).not.toMatch(/alice/)
})

it('replaces the hosts of ingresses, and keeps the results of probes', () => {
  const address = 'https://calls.shop.example:8443'
  const error = errorRecord('RP2403', { target: address, message: `${address} answers with HTTP 401` })
  const recording = clusterBuilder()
    .unanswered('N2', [2])
    .change(facts.probes, (probes) => ({
      ...probes,
      ingresses: [...probes.ingresses, { node: null, address, answered: [], unanswered: [], error }],
    }))
    .build()
  const redacted = redactRecording(recording, 'token', naming)
  expect(JSON.stringify(redacted)).not.toContain('shop')
  expect(lifecycleOf(redacted).outages).toMatchObject([
    { path: { part: 'link' }, nodes: ['N2', 'N3'], partitions: [2] },
  ])
})
