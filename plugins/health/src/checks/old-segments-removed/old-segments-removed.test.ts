import { facts } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { oldSegmentsRemoved } from './old-segments-removed.ts'

/** Log 1 has this number of segments. */
const withSegments = (count: number): ClusterBuilder =>
  clusterBuilder().change(facts.logs, (logs) => ({
    ...logs,
    logs: logs.logs.map((log) => {
      const [first] = log.chain
      if (log.id !== 1 || first === undefined) return log
      const chain = Array.from({ length: count }, (_, index): Segment => ({
        ...first,
        index,
        baseLsn: String(1 + 10 * index),
      }))
      return { ...log, chain }
    }),
  }))

checkTester(oldSegmentsRemoved, {
  passes: [
    { name: 'a new cluster', snapshot: clusterBuilder() },
    { name: 'a log after many restarts', snapshot: withSegments(100) },
  ],
  finds: [
    {
      name: 'a log that is never trimmed',
      snapshot: withSegments(101),
      findings: [{ message: 'many', targets: ['1'], magnitude: 101, data: { log: '1', count: 101 } }],
    },
    {
      name: 'fewer segments, if the option says so',
      snapshot: withSegments(13),
      options: { maxSegments: 10 },
      findings: [{ message: 'many', targets: ['1'], magnitude: 13 }],
    },
  ],
  unknown: [
    {
      name: 'a log configuration that could not be read',
      snapshot: clusterBuilder().lose(facts.logs),
      targets: ['*'],
    },
  ],
})
