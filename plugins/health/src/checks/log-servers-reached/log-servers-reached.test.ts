import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { logServersReached } from './log-servers-reached.ts'

/** N1 is the sequencer of logs 0 and 3. */
const cutOff = (servers: readonly string[], stalledLogs: readonly number[]) =>
  clusterBuilder().set(facts.brokenLogLinks, [{ sequencer: 'N1', servers, logs: [0, 3], stalledLogs }])

const unread = (code: 'RP6007' | 'RP3001' | 'RP6003') =>
  clusterBuilder().lose(facts.brokenLogLinks, 'cluster', code)

checkTester(logServersReached, {
  passes: [{ name: 'a cluster without broken links', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'a broken link that leaves a quorum',
      snapshot: cutOff(['N3'], []),
      findings: [
        {
          message: 'link-broken',
          severity: 'medium',
          targets: ['cluster', 'N1', 'N3'],
          data: { sequencer: 'N1', server: ['N3'], log: ['0', '3'] },
        },
      ],
    },
    {
      name: 'the logs that have lost their quorum, with the servers in the order of their names',
      snapshot: cutOff(['N3', 'N2'], [3]),
      findings: [
        {
          message: 'no-quorum',
          severity: 'critical',
          targets: ['cluster', 'N1', 'N2', 'N3'],
          data: { sequencer: 'N1', server: ['N2', 'N3'], log: ['3'] },
        },
      ],
    },
  ],
  unknown: [
    { name: 'a log server that may be cut off or busy', snapshot: unread('RP6007'), targets: ['cluster'] },
    { name: 'a query without an answer', snapshot: unread('RP3001'), targets: ['cluster'] },
  ],
  skipped: [
    { name: 'a snapshot of an older version', snapshot: unread('RP6003') },
    { name: 'Restate 1.6', snapshot: clusterBuilder({ version: '1.6.2' }) },
  ],
})
