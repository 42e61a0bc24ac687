import { defineCheck, facts, type Check, type Snapshot } from '@restate-preflight/core'
import { clusterBuilder, seeingDead, testTime, type ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { runChecks } from '../run.ts'
import { run as runOn } from '../../../test/runs.ts'
import { type CollectRequest, recordedSource } from '../../source.ts'

/** Reports every node that started less than a minute ago, like checks that fail while leaders change. */
const settledNode: Check = defineCheck({
  id: 'test/settled',
  should: 'every node has been up for a minute',
  severity: 'critical',
  per: 'node',
  facts: { ident: facts.ident },
  settleMs: 6_000,
  transitional: true,
  run({ facts, target, report }) {
    if (facts.ident.ageSeconds < 20) report(`${target.id} is young`)
  },
})

const certain: Check = defineCheck({
  id: 'test/certain',
  should: 'the cluster has a name',
  severity: 'high',
  per: 'cluster',
  facts: { configuration: facts.nodesConfiguration },
  settleMs: 0,
  run({ report }) {
    report('wrong')
  },
})

const noDeadNode: Check = defineCheck({
  id: 'test/no-dead-node',
  should: 'no admin node sees a dead node',
  severity: 'high',
  per: 'cluster',
  facts: { views: facts.clusterState },
  settleMs: 0,
  run({ facts, report }) {
    const nodes = [...facts.views.values()].flatMap((view) => view.nodes)
    if (nodes.some(({ state }) => state === 'dead')) report('a node is dead')
  },
})

/** A cluster whose first node started this many seconds before the run. */
const startedAgo =
  (seconds: number) =>
  (elapsedMs: number): ClusterBuilder =>
    clusterBuilder().change(
      facts.ident,
      (ident) => ({ ...ident, ageSeconds: seconds + elapsedMs / 1_000 }),
      'N1',
    )

/** A cluster with a finding of `settledNode` that requires a re-check. */
const withTransientFinding = (): ClusterBuilder =>
  clusterBuilder().change(facts.ident, (ident) => ({ ...ident, ageSeconds: 15 }), 'N2')

const run = async (
  clusterAt: (elapsedMs: number) => ClusterBuilder,
  checks: readonly Check[],
  settleMs = 30_000,
  /** How long the first snapshot takes after its facts were read, because one of them is late. */
  delayMs = 0,
) => {
  let elapsedMs = 0
  const awaited: (readonly string[])[] = []
  const requests: CollectRequest[] = []
  const now = () => Date.parse(testTime) + elapsedMs
  const at = () => new Date(now()).toISOString()
  const { report, recording } = await runChecks({
    source: {
      live: true,
      collect: async (request) => {
        requests.push(request)
        const text = JSON.stringify(clusterAt(elapsedMs).build()).replaceAll(testTime, at())
        if (elapsedMs === 0) elapsedMs += delayMs
        return { ...(JSON.parse(text) as Snapshot), endedAt: at() }
      },
    },
    plan: { planned: checks.map((check) => ({ check, required: true, options: {} })), left: [] },
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'findings',
    settleMs,
    tool: { name: '', version: '', plugins: [] },
    profile: 'default',
    runId: 'r',
    signal: new AbortController().signal,
    clock: {
      random: () => 0,
      now,
      sleep: async (ms) => {
        elapsedMs += ms
      },
    },
    onSettling: (what) => awaited.push(what),
  })
  return { report, recording, awaited, elapsedMs, requests }
}

describe('a cluster that has just changed', () => {
  it('is judged once it has settled', async () => {
    const { report, awaited, elapsedMs } = await run(startedAgo(5), [settledNode])
    expect(elapsedMs).toBe(15_000)
    expect(awaited[0]).toEqual(['the other nodes to notice that n1 (N1) is back', 'test/settled to pass'])
    expect(report).toMatchObject({ verdict: 'ok', gate: { exitCode: 0 }, findings: [] })
  })

  it('is judged at its real severity once the time to settle is over', async () => {
    const { report, elapsedMs } = await run(() => startedAgo(5)(0), [settledNode], 10_000)
    expect(elapsedMs).toBe(10_000)
    expect(report).toMatchObject({
      verdict: 'failing',
      findings: [{ severity: 'critical', confirmation: 'confirmed', note: null }],
    })
  })

  it('saves that a finding has lasted while it waited', async () => {
    const { recording } = await run(() => startedAgo(5)(0), [settledNode], 10_000)
    expect(recording.rereads).toBeUndefined()
    const { report } = await runOn(recordedSource(recording), [settledNode])
    expect(report.findings).toMatchObject([{ confirmation: 'confirmed' }])
  })

  it('is judged at once with a time to settle of 0', async () => {
    const { report, awaited } = await run(() => startedAgo(5)(0), [settledNode], 0)
    expect(awaited).toEqual([])
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ severity: 'critical' }] })
  })

  it('is not waited for if the gate fails in any case', async () => {
    const { report, awaited } = await run(startedAgo(5), [settledNode, certain])
    expect(awaited).toEqual([])
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
  })
})

describe('an admin node whose view is overdue', () => {
  /** The connection between nodes 1 and 2 breaks, and after this time, node 1 gives up on the answer of node 2. */
  const cutUntil =
    (givesUpMs: number) =>
    (elapsedMs: number): ClusterBuilder => {
      const { change } = clusterBuilder()
      return elapsedMs < givesUpMs
        ? change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: 2_000 + elapsedMs }), 'N1')
        : change(facts.clusterState, seeingDead(2), 'N1')
    }

  it('is waited for, because it may notice a broken connection', async () => {
    const { report, awaited } = await run(cutUntil(3_500), [noDeadNode])
    expect(awaited).toHaveLength(4)
    expect(awaited[0]).toEqual(['n1 (N1) to refresh its view of the nodes'])
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
  })

  it('is read again without the epochs if it has only aged during a slow snapshot', async () => {
    const { report, requests } = await run(() => clusterBuilder(), [noDeadNode], 30_000, 4_000)
    expect(report.verdict).toBe('ok')
    expect(requests.map(({ needs }) => needs.has(facts.clusterState.id))).toEqual([true, true])
    expect(requests.map(({ needs }) => needs.has(facts.epoch.id))).toEqual([true, false])
  })

  it('is waited for if it became overdue during a slow snapshot', async () => {
    const refreshed = (elapsedMs: number) =>
      elapsedMs === 0
        ? clusterBuilder().change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: 1_400 }), 'N1')
        : cutUntil(0)(elapsedMs)
    const { report } = await run(refreshed, [noDeadNode], 30_000, 4_000)
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
  })

  it('is waited for if it became overdue during a re-check', async () => {
    const justCut = (elapsedMs: number) =>
      elapsedMs === 0 ? withTransientFinding() : cutUntil(5_000)(elapsedMs)
    const { report } = await run(justCut, [{ ...settledNode, transitional: false }, noDeadNode])
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ check: 'test/no-dead-node' }] })
  })

  it('is waited for only until the next refresh if its heartbeat interval is longer', async () => {
    const every5s = (elapsedMs: number) =>
      clusterBuilder().change(
        facts.clusterState,
        (view) => ({ ...view, refreshedAgoMs: (3_000 + elapsedMs) % 5_000 }),
        'N1',
      )
    const { report, elapsedMs } = await run(every5s, [noDeadNode])
    expect(elapsedMs).toBe(2_000)
    expect(report.verdict).toBe('ok')
  })
})

describe('a cluster that has not changed lately', () => {
  it('is judged at once', async () => {
    const { report, elapsedMs } = await run(startedAgo(1_000), [settledNode])
    expect(elapsedMs).toBe(0)
    expect(report.verdict).toBe('ok')
  })

  it('is judged again if it changes while findings are confirmed', async () => {
    const slow: Check = { ...settledNode, id: 'test/slow', transitional: false }
    const restarted = (elapsedMs: number) =>
      elapsedMs === 0
        ? clusterBuilder()
            .down('N3')
            .change(facts.ident, (ident) => ({ ...ident, ageSeconds: 1 }), 'N2')
        : clusterBuilder()
    const { report } = await run(restarted, [slow])
    expect(report.cluster.nodes.map(({ state }) => state)).toEqual(['serving', 'serving', 'serving'])
    expect(report.verdict).toBe('ok')
  })
})

/** The leaders of all partitions have applied the first record, and the log ends at the second. */
const leadersAt = (lastAppliedLsn: string, targetTailLsn: string): ClusterBuilder =>
  clusterBuilder().change(
    facts.clusterState,
    (view) => ({
      ...view,
      nodes: view.nodes.map((node) =>
        node.state === 'alive'
          ? { ...node, partitions: node.partitions.map((one) => ({ ...one, lastAppliedLsn, targetTailLsn })) }
          : node,
      ),
    }),
    'N1',
  )

describe('a judgement that later snapshots contradict', () => {
  const alive: Check = defineCheck({
    id: 'test/alive',
    should: 'every node answers',
    severity: 'high',
    per: 'node',
    facts: { ident: facts.ident },
    absence: { judged: ['ident'] },
    settleMs: 0,
    run({ look, target, report }) {
      if (look('ident').status === 'unavailable') report(`${target.id} is silent`)
    },
  })

  it('does not pass, even if no time is left to settle', async () => {
    /** A transient finding for N2 is re-checked while N3 goes down. */
    const failing = (elapsedMs: number) =>
      elapsedMs === 0
        ? clusterBuilder().change(facts.ident, (ident) => ({ ...ident, ageSeconds: 1 }), 'N2')
        : clusterBuilder().down('N3')
    const { report } = await run(failing, [settledNode, alive], 0)
    expect(report).toMatchObject({
      verdict: 'failing',
      findings: [{ check: 'test/alive', targets: [{ id: 'N3' }] }],
    })
  })

  it('does not pass if a node goes down in the last round', async () => {
    const answers: Check = defineCheck({
      id: 'test/answers',
      should: 'N3 answers',
      severity: 'high',
      per: 'cluster',
      facts: { ident: facts.ident },
      absence: { judged: ['ident'] },
      settleMs: 0,
      run({ look, report }) {
        if (look('ident', 'N3').status === 'unavailable') report('N3 is silent')
      },
    })
    /** N1 comes back during the first round, which lasts 6 seconds. N3 goes down at the end of the second. */
    const failing = (elapsedMs: number) => {
      const cluster = clusterBuilder().change(facts.ident, (ident) => ({ ...ident, ageSeconds: 1 }), 'N2')
      if (elapsedMs < 6_000) return cluster.down('N1')
      return elapsedMs < 12_000 ? cluster : cluster.down('N3')
    }
    const { report } = await run(failing, [{ ...settledNode, severity: 'medium' }, answers], 0)
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ check: 'test/answers' }, {}] })
  })

  it('does not pass if a node can no longer reach another node', async () => {
    const cut = (elapsedMs: number) =>
      elapsedMs === 0
        ? withTransientFinding()
        : clusterBuilder().change(facts.clusterState, seeingDead(2), 'N1')
    const { report } = await run(cut, [settledNode, noDeadNode], 0)
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ check: 'test/no-dead-node' }] })
  })

  it('does not pass if a leader has stopped applying records', async () => {
    const keepsUp: Check = defineCheck({
      id: 'test/keeps-up',
      should: 'no leader is far behind',
      severity: 'critical',
      per: 'cluster',
      facts: { views: facts.clusterState },
      settleMs: 0,
      run({ facts, report }) {
        const replicas = [...facts.views.values()].flatMap(({ nodes }) =>
          nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : [])),
        )
        if (
          replicas.some(
            ({ targetTailLsn, lastAppliedLsn }) => Number(targetTailLsn) - Number(lastAppliedLsn) > 100,
          )
        )
          report('a partition is behind')
      },
    })
    /** The leaders apply 5 records between the snapshots. */
    const sealed = (elapsedMs: number) =>
      elapsedMs === 0
        ? leadersAt('20', '23').change(facts.ident, (ident) => ({ ...ident, ageSeconds: 1 }), 'N2')
        : leadersAt('25', '1023')
    const { report } = await run(sealed, [settledNode, keepsUp], 0)
    expect(report).toMatchObject({ verdict: 'failing', findings: [{ check: 'test/keeps-up' }] })
  })

  it('does not start again if an admin node notices a node that was already down', async () => {
    const down = (elapsedMs: number) => {
      const cluster = withTransientFinding().down('N3')
      return elapsedMs === 0 ? cluster : cluster.change(facts.clusterState, seeingDead(3), 'N1')
    }
    const { elapsedMs } = await run(down, [{ ...settledNode, severity: 'medium' }], 0)
    expect(elapsedMs).toBe(6_000)
  })

  it('starts again only once because of busy leaders', async () => {
    /** In each snapshot, calls have just been written. */
    const busy = (elapsedMs: number) =>
      leadersAt(`${elapsedMs}`, `${elapsedMs * 3 + 10}`).change(
        facts.ident,
        (ident) => ({ ...ident, ageSeconds: 15 }),
        'N2',
      )
    const { elapsedMs } = await run(
      busy,
      [{ ...settledNode, severity: 'medium', transitional: false }],
      60_000,
    )
    expect(elapsedMs).toBe(12_000)
  })

  it('keeps two findings of one kind about one node apart', async () => {
    /** Reports one finding for each minute that a node has been running. Only their names differ. */
    const named: Check = defineCheck({
      id: 'test/named',
      should: 'nothing is wrong',
      severity: 'high',
      per: 'cluster',
      facts: { ident: facts.ident },
      settleMs: 6_000,
      messages: { wrong: { summary: 'wrong: {name}' } },
      unchanged: ['name'],
      run({ read, report }) {
        const seconds = read('ident', 'N1').ageSeconds
        report('wrong', { name: `passing-${seconds}` })
        if (seconds < 100) report('wrong', { name: 'lasting' })
      },
    })
    const { report } = await run(startedAgo(0), [{ ...settledNode, severity: 'medium' }, named], 8_000)
    expect(
      report.findings
        .filter(({ check }) => check === 'test/named')
        .map(({ summary, confirmation }) => [summary.split('-')[0], confirmation]),
    ).toContainEqual(['wrong: lasting', 'confirmed'])
    expect(
      report.findings
        .filter(({ summary }) => summary.includes('passing'))
        .map(({ confirmation }) => confirmation),
    ).not.toContain('confirmed')
  })
})
