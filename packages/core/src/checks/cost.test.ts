import { describe, expect, it } from 'vitest'
import { defineCheck } from './check.ts'
import { defineFact } from './collector.ts'
import { checkCostText, costOf, requestsOf, typicalSize } from './cost.ts'
import { facts } from '../facts/facts.ts'
import { foundationFacts } from '../snapshot/snapshot.ts'

const check = (...needs: readonly (keyof typeof facts)[]) =>
  defineCheck({
    id: 'test/check',
    should: 'it is so',
    severity: 'low',
    per: 'cluster',
    facts: Object.fromEntries(needs.map((need) => [need, facts[need]])),
    messages: {},
    settleMs: 0,
    run: () => {},
  })

describe('costOf', () => {
  it('counts per node, per partition and per run', () => {
    expect(costOf([facts.clusterState], { nodes: 5, partitions: 7 }).rpcs).toBe(5)
    expect(costOf([facts.epoch], { nodes: 5, partitions: 7 }).rpcs).toBe(1 + 7)
    expect(costOf([facts.logs], { nodes: 5, partitions: 7 }).rpcs).toBe(1)
  })

  it('leaves out requests that are only sent if metadata changes during the run', () => {
    expect(costOf([facts.storedAfter], typicalSize).rpcs).toBe(0)
    expect(requestsOf(facts.storedAfter).times).toBe('up to 4 per run')
  })

  it('counts the common requirements of several facts once', () => {
    const size = { nodes: 3, partitions: 24 }
    expect(costOf([facts.fingerprint, facts.linearizableRead], size)).toEqual(
      costOf([facts.fingerprint], size),
    )
    expect(costOf([facts.stored, facts.epoch], size)).toEqual(costOf([facts.stored], size))
  })

  it('grows with the cluster, and is zero for what was read earlier', () => {
    const bytes = (nodes: number) => costOf(foundationFacts, { nodes, partitions: 1 }).bytes
    expect(bytes(9)).toBeGreaterThan(bytes(3))
    expect(costOf([facts.earlierSnapshot], typicalSize)).toEqual({ rpcs: 0, bytes: 0 })
  })

  it('is by far the highest for metrics', () => {
    const all = Object.values(facts).filter(
      ({ id }) => id !== facts.metrics.id && id !== facts.memberReads.id,
    )
    expect(costOf([facts.metrics], typicalSize).bytes).toBeGreaterThan(5 * costOf(all, typicalSize).bytes)
  })
})

describe('the cost of a check in words', () => {
  it('is the additional cost compared with any run', () => {
    expect(checkCostText(check('ident', 'nodesConfiguration'))).toBe('no additional RPCs')
    expect(checkCostText(check('metadataServer', 'storedAfter', 'logs'))).toMatch(
      /^RPCs: 1 per node, 1 per run; 4 RPCs and 8\.\d kB with 3 nodes and 24 partitions$/,
    )
    expect(checkCostText(check('metrics'))).toMatch(/^RPCs: 1 per node; 3 RPCs and \d{3} kB with /)
  })

  it.each([
    [{}, /^the requests of the collector acme\.state$/],
    [{ metrics: facts.metrics }, /^the requests of the collector acme\.state, and RPCs: 1 per node; 3 RPCs /],
  ])('includes a collector, and the facts that it needs', (needed, expected) => {
    const state = defineFact('acme.state', ({ http }) => http.sql('SELECT * FROM state'), { facts: needed })
    expect(
      checkCostText(defineCheck({ id: 'acme/small', should: 'it is so', facts: { state }, run: () => {} })),
    ).toMatch(expected)
  })
})
