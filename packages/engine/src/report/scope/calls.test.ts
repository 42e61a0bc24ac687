import { errorRecord, facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { examineCalls } from './calls.ts'

const examined = (builder: ClusterBuilder) => {
  const snapshot = builder.build()
  return examineCalls({ snapshot, lifecycle: lifecycleOf(snapshot), checks: [] })
}

const error = errorRecord('RP2401', { message: 'port 8080 is closed to this machine' })

const closed = (...nodes: readonly string[]) =>
  clusterBuilder().change(facts.probes, (probes) => ({
    ...probes,
    ingresses: probes.ingresses.map((ingress) =>
      nodes.includes(ingress.node ?? '') ? { ...ingress, answered: [], error } : ingress,
    ),
  }))

it('does not examine calls if all ports are closed', () => {
  expect(examined(closed('N1', 'N2', 'N3'))).toEqual({
    scope: { status: 'not-examined', reason: error.message },
  })
})

it('names an ingress that was left out', () => {
  expect(examined(closed('N2'))).toEqual({
    scope: { status: 'examined', leftOut: `Calls through n2 (N2) were not tried, because ${error.message}.` },
    summary: 'All 4 partitions answer through 2 ingresses.',
  })
})

it('counts the partitions that the limit left out', () => {
  expect(examined(clusterBuilder({ nodes: 2, partitions: 600 }))).toEqual({
    scope: { status: 'examined', leftOut: 'The limit for probes left out 88 partitions.' },
    summary: '512 of 600 partitions answer through 2 ingresses.',
  })
})
