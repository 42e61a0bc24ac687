import { facts } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { sealMarker, segment, withChain, withRecords } from '../../../test/chains.ts'
import { registered } from '../../../test/compared.ts'
import { chainCoversRecords } from './chain-covers-records.ts'

/** All replicas have applied the log up to this LSN. */
const applied = (lsn: number, builder: ClusterBuilder): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (changed, admin) =>
      changed.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'alive'
              ? {
                  ...node,
                  partitions: node.partitions.map((one) => ({ ...one, lastAppliedLsn: String(lsn) })),
                }
              : node,
          ),
        }),
        admin,
      ),
    builder,
  )

const open = () => withChain(5, segment(0, 1))
const endingAt = (lsn: number) => applied(lsn - 1, withChain(5, segment(0, 1), segment(1, lsn)))
const targets = ['0', 'bifrost_config']

checkTester(chainCoversRecords, {
  passes: [
    { name: 'a healthy cluster', snapshot: clusterBuilder() },
    { name: 'a segment that ends right after its records', snapshot: withRecords(endingAt(11), {}) },
    {
      name: 'records after the end that were never committed',
      snapshot: withRecords(endingAt(11), { tail: 14 }),
    },
    {
      name: 'a sealed loglet whose tail was repaired later',
      snapshot: withRecords(endingAt(9), { isSealed: true }),
    },
    { name: 'a replica that was read after the tails', snapshot: applied(20, withRecords(endingAt(11), {})) },
    { name: 'a trimmed segment', snapshot: withRecords(withChain(5, segment(1, 11)), { isSealed: true }) },
    {
      name: 'a trimmed segment whose seal one log server has missed',
      snapshot: withRecords(withChain(5, segment(1, 11)), {}, [3]),
    },
    {
      name: 'an empty segment that Restate has replaced',
      snapshot: withRecords(withChain(5, segment(1, 1)), { tail: 1, globalTail: 1 }),
    },
    {
      name: 'a log that is trimmed up to its seal marker',
      snapshot: withRecords(applied(10, withChain(5, sealMarker(0, 11))), {}),
    },
    {
      name: 'a new segment without records',
      snapshot: withRecords(open(), { segment: 1, tail: 1, globalTail: 1 }),
    },
  ],
  finds: [
    {
      name: 'records in a segment after the last one',
      snapshot: withRecords(open(), { segment: 2 }),
      findings: [{ message: 'segment-missing', targets, data: { segment: 2, last: 0 } }],
    },
    {
      name: 'records in an open segment that a later one has replaced',
      snapshot: withRecords(withChain(5, segment(1, 1)), {}),
      findings: [{ message: 'segment-missing', targets, data: { segment: 0, last: 1 } }],
    },
    {
      name: 'a forced seal that drops one record',
      snapshot: withRecords(applied(10, withChain(5, segment(0, 1), sealMarker(0, 10))), {}, []),
      findings: [{ message: 'records-cut-off', targets, data: { end: '10', applied: '10' } }],
    },
    {
      name: 'a forced seal after which the log was continued',
      snapshot: applied(10, withRecords(endingAt(5), { isSealed: true })),
      findings: [{ message: 'records-cut-off', targets, data: { segment: 0, end: '5' } }],
    },
  ],
  skipped: [
    { name: 'Restate 1.6', snapshot: registered(open(), {}, { 1: '1.6.2' }) },
    { name: 'a deleted bifrost_config', snapshot: open().set(facts.stored, null, 'bifrost_config') },
  ],
  unknown: [
    {
      name: 'segments from a cache, which may be old',
      snapshot: withRecords(open(), { segment: 2 }).lose(facts.stored, 'bifrost_config', 'RP4011'),
      targets: ['cluster'],
    },
  ],
})
