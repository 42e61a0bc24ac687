import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withReplica, withViewAge } from '../../../test/broken-clusters.ts'
import { partitionMakesProgress } from './partition-makes-progress.ts'

const all = ['N1', 'N2', 'N3']
/** The leader of partition 0, as every admin sees it. */
const leaderAt = (lastAppliedLsn: string | null, targetTailLsn: string | null) =>
  withReplica(clusterBuilder(), all, 1, 0, { lastAppliedLsn, targetTailLsn })
const stuckAt = (lastAppliedLsn: string | null, targetTailLsn: string) =>
  leaderAt(lastAppliedLsn, targetTailLsn).set(facts.stuckLeaders, ['N1'], '0')

checkTester(partitionMakesProgress, {
  passes: [
    { name: 'a busy leader', snapshot: leaderAt('2', '1000').set(facts.stuckLeaders, [], '0') },
    { name: 'leaders that have applied all records', snapshot: leaderAt('42', '43') },
    { name: 'a leader that was read later than the end of its log', snapshot: leaderAt('50', '43') },
    { name: 'servers that do not report the end of the log', snapshot: leaderAt('42', null) },
    {
      name: 'a follower that is behind',
      snapshot: withReplica(leaderAt('42', '43'), all, 2, 0, { lastAppliedLsn: '7', targetTailLsn: '43' }),
    },
  ],
  finds: [
    {
      name: 'a stuck leader with records to apply',
      snapshot: stuckAt('2', '1000'),
      findings: [{ message: 'stuck', targets: ['0'], data: { node: 'N1', applied: '2', backlog: '997' } }],
    },
    {
      name: 'a leader that has applied nothing yet',
      snapshot: stuckAt(null, '5'),
      findings: [{ message: 'stuck', targets: ['0'], data: { applied: '0', backlog: '4' } }],
    },
  ],
  unknown: [
    {
      name: 'a leader that may be stuck or busy',
      snapshot: leaderAt('2', '1000').lose(facts.stuckLeaders, '0', 'RP6007'),
      targets: ['0'],
    },
    {
      name: 'a cluster without a fresh view on any admin node',
      snapshot: withViewAge(clusterBuilder({ partitions: 2 }), all, null),
      targets: ['0', '1'],
    },
    {
      name: 'a cluster whose partition table could not be read',
      snapshot: clusterBuilder().lose(facts.partitionTable),
      targets: ['*'],
    },
  ],
})
