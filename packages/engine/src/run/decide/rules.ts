import { facts, type Snapshot, valuesOf } from '@restate-preflight/core'
import { isSilent, loopingNodes } from '@restate-preflight/core/helpers'
import { failingIn, recheckRules } from '../confirm/next-recheck.ts'
import type { Moment } from '../../drive/decide.ts'
import { overdueViews } from '../overdue-views.ts'
import { awaitedIn, notKnownYet } from './awaited.ts'
import { awaitedRestarts, showsLoop } from './restarts.ts'
import type { RunPlan, RunSituation } from './situation.ts'
import { unreadForCauses } from './causes.ts'

/** What a run does next. */
export type RunStep =
  | { readonly kind: 'poll'; readonly awaited: readonly string[]; readonly leftMs?: number }
  /** Without `asksSilentNodes`, the nodes that did not answer are not waited for again. */
  | { readonly kind: 'read-all'; readonly asksSilentNodes: boolean }
  | { readonly kind: 'recheck'; readonly afterMs: number }
  | { readonly kind: 'read-causes' }
  | { readonly kind: 'start-over' }
  | { readonly kind: 'report' }
  | { readonly kind: 'report-passes-as-unknown' }

export interface RuleInput extends Moment {
  readonly situation: RunSituation
  readonly plan: RunPlan
  readonly startedMs: number
}

interface RunRule {
  readonly name: string
  /** The next step; null if the rule does not apply. */
  readonly step: (input: RuleInput) => RunStep | null
}

const report: RunStep = { kind: 'report' }
const startOver: RunStep = { kind: 'start-over' }

/** How often a run starts over at most after the time to settle has run out. */
const maxLateRounds = 4

/**
 * A finding counts once it has lasted its time, and a pass stands unless a later read contradicts it. The first rule that applies
 * decides. README.md in this folder explains each of them.
 */
export const runRules = [
  {
    name: 'interrupted',
    step: ({ isAborted }) => (isAborted ? report : null),
  },
  {
    // Also if the gate has failed, because a loop is the cause of most other findings.
    name: 'restart-undecided',
    step: (input) => waitLonger(input, awaitedRestarts(input.situation.glimpses, input.situation.snapshot)),
  },
  {
    // Only a re-check has shown the loop.
    name: 'restart-loop',
    step: (input) => {
      const { glimpses, snapshot, rechecks } = input.situation
      if (!input.isLive || rechecks.length === 0 || lateRounds(input) >= maxLateRounds) return null
      const isKnown = loopingNodes(valuesOf(snapshot, facts.restarts)).length > 0
      return showsLoop(glimpses) && !isKnown ? startOver : null
    },
  },
  {
    name: 'cluster-settling',
    step: (input) => {
      const { situation, isLive } = input
      if (!isLive || situation.rechecks.length > 0 || settleLeftMs(input) <= 0) return null
      const awaited = awaitedIn(situation)
      return awaited.length === 0 || failsHoweverItSettles(input) ? null : { kind: 'poll', awaited }
    },
  },
  {
    name: 'not-known-yet',
    step: (input) =>
      input.situation.rechecks.length > 0 || failsHoweverItSettles(input)
        ? null
        : waitLonger(input, notKnownYet(input.situation)),
  },
  {
    // Polls leave out costly facts and silent nodes. The nodes may have recovered since.
    name: 'partial-read',
    step: (input) => {
      const { needs, silent = new Set() } = input.situation.read.request
      const asksSilentNodes = !failsHoweverItSettles(input)
      const isPartial =
        input.plan.needs.some(({ id }) => !needs.has(id)) || (silent.size > 0 && asksSilentNodes)
      return isPartial ? { kind: 'read-all', asksSilentNodes } : null
    },
  },
  ...recheckRules.map(({ name, afterMs }) => ({
    name,
    step: ({ situation, plan }: RuleInput) => recheck(afterMs(situation, plan)),
  })),
  {
    name: 'causes-unread',
    step: ({ situation, plan, isLive }) =>
      isLive && situation.furtherFacts === undefined && unreadForCauses(situation, plan).length > 0
        ? { kind: 'read-causes' }
        : null,
  },
  {
    name: 'failure-stands',
    step: ({ situation, plan }) => (failingIn(situation, plan).length > 0 ? report : null),
  },
  {
    name: 'new-failure',
    step: (input) =>
      input.situation.changes.hasNewFailure && input.isLive && lateRounds(input) < maxLateRounds
        ? startOver
        : null,
  },
  {
    name: 'keeps-failing',
    step: ({ situation }) => (situation.changes.hasNewFailure ? { kind: 'report-passes-as-unknown' } : null),
  },
  {
    // The report would show a failure that is over.
    name: 'recovered',
    step: (input) => (mayStartOver(input) && input.situation.changes.hasRecovery ? startOver : null),
  },
  {
    // The next round shows whether the leader has stopped. Only once, because in a large cluster, some leader is always behind.
    name: 'leader-behind',
    step: (input) => {
      const { changes, wasBehind } = input.situation
      return mayStartOver(input) && changes.isLeaderBehind && !wasBehind ? startOver : null
    },
  },
  {
    // An overdue view can indicate a broken connection. The next round waits until it is refreshed.
    name: 'stale-view',
    step: (input) => {
      const last = input.situation.rechecks.at(-1)
      if (last === undefined || !mayStartOver(input) || settleLeftMs(input) <= 0) return null
      return hasOverdueView(last.snapshot, input) ? startOver : null
    },
  },
  {
    // The views are read first, and age while the epochs of a large cluster are read. The rules above then judge the re-check.
    name: 'slow-read',
    step: (input) => {
      const { snapshot, rechecks, briefReads } = input.situation
      if (!input.isLive || rechecks.length > 0) return null
      // What a brief read has left open is checked even if the time has run out.
      if (briefReads !== undefined) return recheck(0)
      return settleLeftMs(input) > 0 && hasOverdueView(snapshot, input) ? recheck(0) : null
    },
  },
] as const satisfies readonly RunRule[]

export type RuleName = (typeof runRules)[number]['name'] | 'pass-stands'

/** The first rule that applies, with its step. If none does, the pass stands. */
export const firstRule = (input: RuleInput): { readonly rule: RuleName; readonly step: RunStep } => {
  for (const rule of runRules) {
    const step = rule.step(input)
    if (step !== null) return { rule: rule.name, step }
  }
  return { rule: 'pass-stands', step: report }
}

/** How long the run may still wait for the cluster to settle, in milliseconds. */
export const settleLeftMs = ({ startedMs, plan, nowMs }: RuleInput): number =>
  startedMs + plan.settleMs - nowMs

/** Waits for what can take a minute, which is twice the default time to settle. */
const waitLonger = (input: RuleInput, awaited: readonly string[]): RunStep | null => {
  const leftMs = settleLeftMs(input) + input.plan.settleMs
  return input.isLive && leftMs > 0 && awaited.length > 0 ? { kind: 'poll', awaited, leftMs } : null
}

const recheck = (afterMs: number | null): RunStep | null =>
  afterMs === null ? null : { kind: 'recheck', afterMs }

/** Whether an admin node should have refreshed its view since the round began, but has not. */
const hasOverdueView = (snapshot: Snapshot, { situation, startedMs }: RuleInput): boolean =>
  overdueViews(snapshot, situation.roundsStartedMs.at(-1) ?? startedMs).length > 0

/** The number of times that the run has started over after the time to settle had run out. */
const lateRounds = ({ situation, startedMs, plan }: RuleInput): number =>
  situation.roundsStartedMs.slice(1).filter((ms) => ms >= startedMs + plan.settleMs).length

/** A change that does not contradict the pass is worth at most one late round. */
const mayStartOver = (input: RuleInput): boolean => input.isLive && lateRounds(input) === 0

/** Whether a finding has lasted its time, fails the gate, and is not expected to end when the cluster has settled. */
const failsHoweverItSettles = ({ situation, plan }: RuleInput): boolean => {
  const { nodes, settling } = situation.lifecycle
  const isUnderWay = (node: string): boolean => {
    const state = nodes.get(node)?.state
    return settling && !isSilent(state) && state !== 'orphan'
  }
  return failingIn(situation, plan).some(
    ({ state, planned, target }) =>
      state !== 'pending' &&
      !planned.check.transitional &&
      !(target.kind === 'node' && isUnderWay(target.id)),
  )
}
