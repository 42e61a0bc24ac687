import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { daysAgo, withOldSegment } from '../../../test/old-segment.ts'
import { archivedRecordsTrimmed } from './archived-records-trimmed.ts'

checkTester(archivedRecordsTrimmed, {
  passes: [
    { name: 'logs with one segment', snapshot: clusterBuilder() },
    { name: 'a segment that no snapshot contains yet', snapshot: withOldSegment(daysAgo, '29') },
    {
      name: 'a segment that was trimmed, but not removed yet',
      snapshot: withOldSegment(daysAgo, '40').set(facts.trimPoint, '30', '1'),
    },
    {
      name: 'a segment that ended today',
      snapshot: withOldSegment('2026-01-01T03:00:00.000Z', '40'),
    },
    {
      name: 'a segment that waits for a long trim delay',
      snapshot: withOldSegment(daysAgo, '40').set(
        facts.settings,
        { 'worker.trim-delay-interval': '30d' },
        'N2',
      ),
    },
    { name: 'a segment of unknown age', snapshot: withOldSegment(null, '40') },
  ],
  finds: [
    {
      name: 'a segment of unknown age that is never trimmed because of the settings',
      snapshot: withOldSegment(null, '40').change(
        facts.settings,
        (settings) => ({ ...settings, 'worker.durability-mode': 'none' }),
        'N2',
      ),
      findings: [{ message: 'untrimmed', targets: ['1'] }],
    },
    {
      name: 'a segment that was archived days ago',
      snapshot: withOldSegment(daysAgo, '40')
        .set(facts.trimPoint, '7', '1')
        .set(facts.settings, { 'worker.trim-delay-interval': '15m' }, 'N2'),
      findings: [
        {
          message: 'untrimmed',
          targets: ['1'],
          data: {
            partition: 1,
            delay: '15m (`worker.trim-delay-interval`)',
            gap: 'Partition 1: a snapshot contains all records up to LSN 30, but only those up to LSN 7 were trimmed',
          },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a trim point that could not be read',
      snapshot: clusterBuilder().lose(facts.trimPoint, '2', 'RP3001'),
      targets: ['2'],
    },
    {
      name: 'old segments without a fresh view of the partitions',
      snapshot: withOldSegment(daysAgo, '40')
        .lose(facts.clusterState, 'N1')
        .lose(facts.clusterState, 'N2')
        .lose(facts.clusterState, 'N3'),
      targets: ['1'],
    },
  ],
})
