// @module-tag advice
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, problems } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const ofLogs = 'consistency/replication-possible logs-lack-nodes'
const ofPartitions = 'consistency/replication-possible partitions-lack-nodes'

describe('three nodes in one region', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  beforeAll(async () => {
    const nodes = ['eu.a', 'eu.b', 'eu.c'].map((location) => ({ env: { RESTATE_LOCATION: location } }))
    cluster = await startCluster({ nodes })
  })
  afterAll(() => cluster.stop())

  /** Waits for a symptom, and expects that all findings are grouped under the cause. */
  const expectOnlyCause = (cause: string, symptom: string): Promise<void> =>
    vi.waitFor(async () => {
      const report = await check(cluster.addresses.join(','), { args: ['--settle', '0', '--confirm', 'off'] })
      expect(problems(report)).toContainEqual(expect.stringContaining(symptom))
      const causes = report.findings.filter(
        ({ causedBy, severity }) => causedBy === null && severity !== 'info',
      )
      expect(causes.map(({ check: id, message }) => `${id} ${message}`)).toEqual([cause])
      expect(report.gate.exitCode).toBe(1)
      expect(JSON.stringify(report.findings)).not.toMatch(/read-write|Data is spread/)
    }, eventually)

  it('never start if partitions need two regions, until the advice is followed', async () => {
    await cluster.provision({ partitions: 2, partitionReplication: '{region: 2}' })
    await expectOnlyCause(ofPartitions, 'consistency/partition-has-epoch epoch-missing')
    await solve(cluster, {
      counters: 'after-repair',
      faults: [{ fault: 'Partitions need two regions, and all nodes are in one', finds: [ofPartitions] }],
    })
    await cluster.waitUntilServing({ settled: false })
  })

  it.each([
    ['{region: 2}', 'Logs need two regions, and all nodes are in one'],
    ['4', 'Logs need four copies, and there are three nodes'],
  ])('stop with the log replication %s, until the advice is followed', async (replication, fault) => {
    const provoke = async () => {
      await operatorOf(() => cluster).ctl('config', 'set', '--log-replication', replication)
      await expectOnlyCause(ofLogs, 'consistency/logs-open cannot-reopen')
    }
    await solve(cluster, { counters: 'before-fault', faults: [{ fault, finds: [ofLogs], provoke }] })
  })
})
