import { defineCheck, facts, type Check } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'

/** A check whose author forgot that facts can be missing: it looks at the values it gets, and passes. */
const careless = (name: 'idents' | 'epochs' | 'views', read: 'facts' | 'available'): Check =>
  defineCheck({
    id: 'test/careless',
    should: 'nothing is wrong with any value',
    facts: { idents: facts.ident, epochs: facts.epoch, views: facts.clusterState },
    run({ facts, available, report }) {
      const values: ReadonlyMap<string, unknown> = read === 'facts' ? facts[name] : available(name)
      if ([...values.values()].includes(undefined)) report('A value is missing')
    },
  })

const outcomeOf = (check: Check, cluster: ClusterBuilder) => {
  const snapshot = cluster.build()
  return evaluateCheck(check, { snapshot, lifecycle: lifecycleOf(snapshot), options: {} })[0]?.outcome
}

describe('a fact that has a value for each node or partition', () => {
  it('returns every value if all could be read', () => {
    expect(outcomeOf(careless('idents', 'facts'), clusterBuilder())).toEqual({ kind: 'pass' })
  })

  it.each([
    ['a node does not answer', 'idents', clusterBuilder().down('N3'), 'RP2101'],
    [
      'one read failed and another node was left out',
      'idents',
      clusterBuilder().down('N1', 'RP6005').down('N3'),
      'RP2101',
    ],
    ['one partition was not read', 'epochs', clusterBuilder().forget(facts.epoch, '2'), 'RP6003'],
    ['the partitions are not known', 'epochs', clusterBuilder().lose(facts.partitionTable), 'RP6003'],
    [
      'nothing was collected',
      'views',
      ['N1', 'N2', 'N3'].reduce((all, node) => all.forget(facts.clusterState, node), clusterBuilder()),
      'RP6003',
    ],
  ] as const)('makes a careless check unknown if %s', (_, name, cluster, code) => {
    expect(outcomeOf(careless(name, 'facts'), cluster)).toMatchObject({ kind: 'unknown', error: { code } })
    expect(outcomeOf(careless(name, 'available'), cluster)).toMatchObject({
      kind: 'unknown',
      error: { code },
    })
  })

  it('skips a check if nodes were deliberately left out', () => {
    expect(outcomeOf(careless('idents', 'facts'), clusterBuilder().down('N3', 'RP6005'))).toMatchObject({
      kind: 'skipped',
    })
  })
})
