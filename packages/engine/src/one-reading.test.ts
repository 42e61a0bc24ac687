import { componentsOf, facts, type Snapshot } from '@restate-preflight/core'
import { logServerReadiness } from '@restate-preflight/core/helpers'
import { closedLogs, factOf, lifecycleOf, partsOf, waitingLeaders } from '@restate-preflight/core/host'
import type { Ident } from '@restate-preflight/core/model'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { applied } from '../test/leaders.ts'

describe('a leader that has 1000 records in its log', () => {
  it.each([
    ['stuck', 400, 400],
    ['unproven', undefined, 400],
    ['behind', 400, 500],
    ['busy', 400, 900],
  ])('is %s if it went from record %s to %s', (progress, before, now) => {
    const earlier = before === undefined ? undefined : applied(before).build()
    const leaders = waitingLeaders(applied(now).build(), earlier)
    expect(new Set(leaders.map((leader) => leader.progress))).toEqual(new Set([progress]))
  })

  it('does not wait once it has applied them all', () => {
    expect(waitingLeaders(applied(1_000).build(), applied(400).build())).toEqual([])
  })
})

describe('the state of the cluster and can-i agree on two of three log servers', () => {
  it.each([
    ['ready', 'ready', {}, false],
    ['in failsafe mode', 'down', { logServerStatus: 'failsafe' }, true],
    ['starting', 'arriving', { logServerStatus: 'starting-up' }, true],
    ['in a status of a later version', 'unknown', { logServerStatus: 'unknown' }, false],
    ['restarted without the role', 'down', { logServerStatus: 'unknown', roles: ['worker'] }, true],
  ] as const)('that are %s', (_, readiness, change, isClosed) => {
    const snapshot = withIdents(change)
    const lifecycle = lifecycleOf(snapshot)
    const parts = partsOf(snapshot, lifecycle)
    const logs = 'unread' in parts ? [] : componentsOf(parts).filter(({ subsystem }) => subsystem === 'logs')
    expect(new Set(logs.map(({ nodes }) => nodes.get(2)))).toEqual(new Set([readiness]))
    expect(closedLogs(snapshot, lifecycle).length > 0).toBe(isClosed)
  })
})

it.each([
  ['ready', 'isolated', 'unknown'],
  ['failsafe', 'isolated', 'down'],
  ['ready', undefined, 'unknown'],
] as const)('takes a log server that is %s in the state %s for %s', (logServerStatus, state, readiness) => {
  const ident = factOf(withIdents({ logServerStatus }), facts.ident, 'N2')
  expect(logServerReadiness(ident, state)).toBe(readiness)
})

const withIdents = (change: Partial<Ident>): Snapshot =>
  ['N2', 'N3']
    .reduce(
      (builder, node) => builder.change(facts.ident, (ident) => ({ ...ident, ...change }), node),
      clusterBuilder(),
    )
    .build()
