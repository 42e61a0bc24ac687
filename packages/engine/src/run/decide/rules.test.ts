import { readFileSync } from 'node:fs'
import { type Check, errorRecord, facts } from '@restate-preflight/core'
import { neededFacts } from '@restate-preflight/core/host'
import { type ClusterBuilder, clusterBuilder, seeingDead, testTime } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { applied, makesProgress } from '../../../test/leaders.ts'
import { aged, alive, young } from '../../../test/runs.ts'
import type { Moment } from '../../drive/decide.ts'
import type { ReadRequest } from '../../drive/timeline.ts'
import { everyRunReads } from '../../source.ts'
import { fullRequest } from './requests.ts'
import { firstRule, type RuleName, runRules, type RunStep } from './rules.ts'
import { type RunPlan, type RunSituation, situationAfter } from './situation.ts'

/** A cluster that is read this many seconds after the start. Unless the request differs, the read is complete. */
type Row = readonly [seconds: number, cluster: Pick<ClusterBuilder, 'build'>, request?: Partial<ReadRequest>]

interface Case {
  readonly rule: RuleName
  readonly when: string
  readonly reads: readonly Row[]
  readonly step: RunStep
  /** Default: `alive`. */
  readonly checks?: readonly Check[]
  /** Default: 30 seconds to settle, and the mode `findings`. */
  readonly plan?: Partial<RunPlan>
  readonly now?: Partial<Moment>
}

const healthy = clusterBuilder()
const down = (node: string) => clusterBuilder().down(node)
const justStarted = aged(1)
const recheck = (seconds: number, cluster: ClusterBuilder, afterMs = 2_000): Row => [
  seconds,
  cluster,
  { recheckAfterMs: afterMs },
]
const certain = young('test/certain', 0, 'high', 0)
const slow = young('test/slow', 15_000, 'high', 0)
const minor = young('test/minor', 2_000, 'low', 0)
const overdue = clusterBuilder().change(
  facts.clusterState,
  (view) => ({ ...view, refreshedAgoMs: 2_500 }),
  'N1',
)
const slowly = (cluster: ClusterBuilder) => ({
  build: () => ({ ...cluster.build(), endedAt: new Date(Date.parse(testTime) + 4_000).toISOString() }),
})
const cut = clusterBuilder().change(facts.clusterState, seeingDead(2), 'N1')

/** Rounds of 2 seconds, in each of which N2 is back and N3 is down at the re-check. */
const flapping = (rounds: number): readonly Row[] =>
  Array.from({ length: rounds }, (_, round): readonly Row[] => [
    [round * 2, down('N2')],
    recheck(round * 2 + 2, down('N3')),
  ]).flat()

const started = (generation: number, ageSeconds = 1) =>
  clusterBuilder().change(
    facts.ident,
    (ident) => ({ ...ident, ageSeconds, nodeId: { id: 1, generation } }),
    'N1',
  )
const tooEarly: Check = {
  ...certain,
  id: 'test/too-early',
  run: ({ unknown }) => unknown(errorRecord('RP6009')),
}

const inOutage = clusterBuilder().unanswered('N2', [2])
const withCostly = {
  explaining: [
    {
      check: { ...certain, facts: { large: { ...facts.metrics, id: 'test.large' } } },
      required: false,
      options: {},
    },
  ],
}

const report: RunStep = { kind: 'report' }
const startOver: RunStep = { kind: 'start-over' }
const unknown: RunStep = { kind: 'report-passes-as-unknown' }
const after = (afterMs: number): RunStep => ({ kind: 'recheck', afterMs })
const poll = (awaited: string): RunStep => ({ kind: 'poll', awaited: [awaited] })
const noSettling = { settleMs: 0 }

// prettier-ignore
const cases: readonly Case[] = [
  { rule: 'interrupted', when: 'a finding is pending', reads: [[0, down('N3')]], now: { isAborted: true }, step: report },

  { rule: 'restart-undecided', when: 'a node that had just started is down', reads: [[0, started(7)], [1, down('N1')]], checks: [{ ...alive, settleMs: 0 }], step: { kind: 'poll', awaited: ['n1 (N1) to keep running'], leftMs: 59_000 } },
  { rule: 'restart-undecided', when: 'a young node has started often', reads: [[0, started(5, 20)]], step: { kind: 'poll', awaited: ['n1 (N1) to keep running'], leftMs: 60_000 } },
  { rule: 'pass-stands', when: 'a young node has started four times', reads: [[0, started(4, 20)]], step: report },
  { rule: 'restart-loop', when: 'a re-check shows two more generations', reads: [[0, started(7, 90)], recheck(2, started(9))], checks: [certain], step: startOver },
  { rule: 'not-known-yet', when: 'the time to settle is over', reads: [[0, healthy], [40, healthy]], checks: [tooEarly], step: { kind: 'poll', awaited: ['test/too-early to have a result'], leftMs: 20_000 } },
  { rule: 'pass-stands', when: 'twice the time to settle is over', reads: [[0, healthy], [60, healthy]], checks: [tooEarly], step: report },

  { rule: 'cluster-settling', when: 'a node has just started', reads: [[0, justStarted]], step: poll('the other nodes to notice that n1 (N1) is back') },
  { rule: 'cluster-settling', when: 'a view is overdue', reads: [[0, overdue]], step: poll('n1 (N1) to refresh its view of the nodes') },
  { rule: 'cluster-settling', when: 'the failure is about a node that is under way', reads: [[0, justStarted]], checks: [certain], step: poll('the other nodes to notice that n1 (N1) is back') },
  { rule: 'pass-stands', when: 'the time to settle is over', reads: [[0, justStarted], [30, justStarted]], step: report },
  { rule: 'pass-stands', when: 'a recording shows a node that has just started', reads: [[0, justStarted]], now: { isLive: false }, step: report },
  { rule: 'failure-stands', when: 'a node is down while another one starts', reads: [[0, aged(1).down('N3')]], checks: [{ ...alive, settleMs: 0 }], step: report },

  { rule: 'partial-read', when: 'a poll left out facts', reads: [[0, justStarted], [1, healthy, { needs: new Set() }]], step: { kind: 'read-all', asksSilentNodes: true } },
  { rule: 'partial-read', when: 'a poll left out a node', reads: [[0, justStarted], [1, healthy, { silent: new Set(['N3']) }]], step: { kind: 'read-all', asksSilentNodes: true } },
  { rule: 'failure-stands', when: 'the node that a poll left out fails the gate anyway', reads: [[0, down('N3'), { silent: new Set(['N3']) }]], checks: [{ ...alive, settleMs: 0 }], step: report },

  { rule: 'leader-undecided', when: 'a leader has records to apply', reads: [[0, applied(1)]], checks: [makesProgress, certain], step: after(2_000) },
  { rule: 'leader-undecided', when: 'it has applied none after 2 seconds', reads: [[0, applied(1)], recheck(2, applied(1, 1_500))], checks: [makesProgress], step: after(6_000) },
  { rule: 'failure-stands', when: 'it has applied none after 6 seconds', reads: [[0, applied(1)], recheck(6, applied(1, 1_500), 6_000)], checks: [makesProgress], step: report },
  { rule: 'pass-stands', when: 'it has applied most of them', reads: [[0, applied(1)], recheck(2, applied(900, 1_500))], checks: [makesProgress], step: report },

  { rule: 'finding-too-young', when: 'a finding needs 15 seconds', reads: [[0, healthy]], checks: [slow], step: after(2_000) },
  { rule: 'finding-too-young', when: 'it is still there after 2 seconds', reads: [[0, healthy], recheck(2, healthy)], checks: [slow], step: after(15_000) },
  { rule: 'finding-too-young', when: 'the gate has failed, but all findings are to be confirmed', reads: [[0, healthy], recheck(2, healthy)], checks: [slow, certain], plan: { mode: 'all' }, step: after(15_000) },
  { rule: 'finding-too-young', when: 'the finding that fails the gate may be waived', reads: [[0, healthy], recheck(2, healthy)], checks: [slow, certain], plan: { mayBeExcused: ({ id }) => id === certain.id }, step: after(15_000) },

  { rule: 'quick-recheck', when: 'the gate has failed', reads: [[0, healthy]], checks: [slow, certain], step: after(0) },
  { rule: 'quick-recheck', when: 'leaders may be moving', reads: [[0, healthy]], checks: [{ ...slow, transitional: true }, certain], step: after(2_000) },

  { rule: 'failure-stands', when: 'there was a quick re-check', reads: [[0, healthy], recheck(0, healthy, 0)], checks: [slow, certain], step: report },
  { rule: 'failure-stands', when: 'a hung node would make a quick re-check slow', reads: [[0, clusterBuilder().down('N3', 'RP3001')]], checks: [slow, certain], plan: noSettling, step: report },
  { rule: 'failure-stands', when: 'confirmation is off', reads: [[0, healthy]], checks: [slow], plan: { mode: 'off' }, step: report },
  { rule: 'failure-stands', when: 'something else fails as well', reads: [[0, down('N3')], recheck(2, down('N3').down('N2'))], step: report },

  { rule: 'causes-unread', when: 'the gate fails with an outage', reads: [[0, inOutage]], checks: [certain], plan: withCostly, step: { kind: 'read-causes' } },
  { rule: 'failure-stands', when: 'its causes were asked for', reads: [[0, inOutage], [1, inOutage, { isForCauses: true }]], checks: [certain], plan: withCostly, step: report },
  { rule: 'failure-stands', when: 'there is no outage to explain', reads: [[0, healthy]], checks: [certain], plan: withCostly, step: report },

  { rule: 'new-failure', when: 'another node is down at the re-check', reads: flapping(1), step: startOver },
  { rule: 'new-failure', when: 'a connection breaks', reads: [[0, healthy], recheck(2, cut)], checks: [minor], step: startOver },
  { rule: 'new-failure', when: 'it is the third late round', reads: flapping(4), plan: noSettling, step: startOver },

  { rule: 'keeps-failing', when: 'it is the fourth late round', reads: flapping(5), plan: noSettling, step: unknown },
  { rule: 'keeps-failing', when: 'a recording ends with a new failure', reads: flapping(1), now: { isLive: false }, step: unknown },

  { rule: 'recovered', when: 'a node is back', reads: [[0, down('N3')], recheck(2, healthy)], step: startOver },
  { rule: 'pass-stands', when: 'a node is back in a late round', reads: [...flapping(1), [2, down('N3')], recheck(4, healthy)], plan: noSettling, step: report },

  { rule: 'leader-behind', when: 'the backlog exceeds what was applied', reads: [[0, applied(1)], recheck(2, applied(2))], checks: [minor], step: startOver },
  { rule: 'pass-stands', when: 'a leader is behind for the second time', reads: [[0, applied(1)], recheck(2, applied(2)), [2, applied(2)], recheck(4, applied(3))], checks: [minor], step: report },

  { rule: 'stale-view', when: 'a view is overdue at the re-check', reads: [[0, healthy], recheck(2, overdue)], checks: [minor], step: startOver },
  { rule: 'pass-stands', when: 'there is no time to wait for that view', reads: [[0, healthy], recheck(2, overdue)], checks: [minor], plan: noSettling, step: report },

  { rule: 'slow-read', when: 'the views have aged during the read', reads: [[0, slowly(healthy)]], step: after(0) },
  { rule: 'slow-read', when: 'a brief read saw a node fail, and the time is over', reads: [[0, slowly(healthy)], [31, down('N3'), { recheckAfterMs: 0, isBrief: true }]], step: after(0) },
  { rule: 'pass-stands', when: 'the re-check after a slow read shows no change', reads: [[0, slowly(healthy)], recheck(4, healthy, 0)], step: report },
  { rule: 'new-failure', when: 'a connection broke during a slow read', reads: [[0, slowly(healthy)], recheck(4, cut, 0)], step: startOver },
  { rule: 'stale-view', when: 'a view is still overdue after a slow read', reads: [[0, slowly(healthy)], recheck(4, overdue, 0)], step: startOver },
  { rule: 'pass-stands', when: 'a recording shows a slow read', reads: [[0, slowly(healthy)]], now: { isLive: false }, step: report },

  { rule: 'pass-stands', when: 'the cluster is healthy', reads: [[0, healthy]], step: report },
]

const decided = ({ reads, checks = [alive], plan: changed, now }: Case) => {
  const startedMs = Date.parse(testTime)
  const plan: RunPlan = {
    checks: checks.map((check) => ({ check, required: true, options: {} })),
    needs: [...everyRunReads, ...neededFacts(checks)],
    settleMs: 30_000,
    mode: 'findings',
    failOn: 'high',
    mayBeExcused: () => false,
    ...changed,
  }
  let situation: RunSituation | undefined
  let nowMs = startedMs
  for (const [seconds, cluster, request] of reads) {
    nowMs = startedMs + seconds * 1_000
    const read = {
      request: { ...fullRequest(plan.needs), ...request },
      snapshot: cluster.build(),
      startedMs: nowMs,
      endedMs: nowMs,
      isCutShort: false,
    }
    situation = situationAfter(situation, read, plan)
  }
  if (situation === undefined) throw new Error('the case has no read')
  return firstRule({ situation, plan, startedMs, nowMs, isAborted: false, isLive: true, random: 0, ...now })
}

describe('the rules of a run', () => {
  const names = [...runRules.map(({ name }) => name), 'pass-stands']

  it.each(cases)('$rule if $when', (example) => {
    expect(decided(example)).toEqual({ rule: example.rule, step: example.step })
  })

  it('all have a case', () => {
    expect(new Set(cases.map(({ rule }) => rule))).toEqual(new Set(names))
  })

  it('are documented in their order', () => {
    const page = readFileSync(new URL('./README.md', import.meta.url), 'utf8')
    expect([...page.matchAll(/^\| `([a-z-]+)`/gm)].map(([, name]) => name)).toEqual(names)
  })
})
