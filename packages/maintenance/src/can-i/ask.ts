import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { type LargeValues, lifecycleOf, neededFacts } from '@restate-preflight/core/host'
import type { PlannedCheck } from '@restate-preflight/engine'
import {
  checksOfStep,
  type Decide,
  derivedFacts,
  done,
  drive,
  type DriveInput,
  everyRunReads,
  fullRequest,
  keepBanChecks,
  type KnownMember,
  type Moment,
  type Next,
  type ReadRequest,
  type RecheckProgress,
  repeatUntil,
  searchBans,
  silentNodes,
  type TimedRead,
  withMemberReads,
} from '@restate-preflight/engine/parts'
import { judgeNodeStep } from './custom-checks.ts'
import type { ClusterReading } from '../question/danger.ts'
import type { RuleAnswer, Question } from '../question/question.ts'
import { applyRules, type AnswerWithRule } from './rules.ts'
import { type NodeSituation, situationOf } from '../question/situation.ts'
import { withStoredCalls } from '../upgrade/with-stored-calls.ts'

export interface AskInput
  extends
    Pick<DriveInput, 'source' | 'history' | 'signal' | 'clock'>,
    Pick<Question, 'to' | 'turnsOn' | 'accepted'> {
  /** The step that is asked about, if it is known before the first read. Default: an upgrade if `to` is set. */
  readonly step?: Question['step']
  /** Only checks with `facts.step` or a `keepNodesRunning` message run. */
  readonly checks: readonly PlannedCheck[]
  /** Finds the nodes in the first snapshot with a nodes configuration. */
  readonly questionFor: (snapshot: Snapshot) => Question
  /** How long to wait until the answer is yes, in milliseconds. */
  readonly waitMs: number
  /** Members that were weak at an earlier question. They stay weak until they are measured as quick. */
  readonly weakMembers?: readonly KnownMember[] | undefined
  /** Whether the first read gives the answer, so that the disks need not be measured. */
  readonly isDecided?: (snapshot: Snapshot) => boolean
  /** Called before findings that forbid stopping any node are checked again. */
  readonly onWait?: ((pending: number, ms: number) => void) | undefined
  /** Called after each answer that is not yes, with the milliseconds that are left to wait. */
  readonly onAnswer?: ((judged: RuleAnswer, leftMs: number) => void) | undefined
}

/** An answer, and what it rests on. */
export interface Asked extends AnswerWithRule {
  readonly situation: NodeSituation
}

/** Reads the cluster until the rules have an answer that needs no further read. Waits for a yes if asked to. */
export const askCluster = (input: AskInput): Promise<Asked> => {
  const startedMs = input.clock.now()
  const untilMs = startedMs + input.waitMs
  const untilYes = repeatUntil<Asked, AskProgress>({
    attempt: (previous) =>
      asking(input, {
        untilMs,
        last: previous?.result,
        question: previous && resolvedQuestion(previous.result.situation),
        startedMs: previous?.pausedUntilMs ?? startedMs,
        earlier: [],
        largeValues: new Map(),
      }),
    isDone: ({ answer, isFinal }, { isLive }) => answer === 'yes' || isFinal === true || !isLive,
    untilMs,
    progressOf: (judged, { leftMs }) => ({ judged, leftMs }),
  })
  const source = withMemberReads(input.source, input.clock, input)
  const { step = 'upgrade', to, turnsOn = [], accepted } = input
  return drive(untilYes, {
    ...input,
    source:
      to === undefined && turnsOn.length === 0
        ? source
        : withStoredCalls(source, { step, to, turnsOn, accepted }),
    onProgress: (progress) =>
      'judged' in progress
        ? input.onAnswer?.(progress.judged, progress.leftMs)
        : input.onWait?.(progress.pending, progress.ms),
  })
}

type AskProgress = RecheckProgress | { readonly judged: RuleAnswer; readonly leftMs: number }

/** What is kept from one read to the next. An attempt is the reads that lead to one answer, and a wait has many attempts. */
interface Kept {
  readonly untilMs: number
  /** The answer of the previous attempt. */
  readonly last: Asked | undefined
  /** Known as soon as a read has the nodes configuration. */
  readonly question?: Question | undefined
  /** When this attempt began, and its reads so far. */
  readonly startedMs: number
  readonly earlier: readonly (ClusterReading & Pick<TimedRead, 'endedMs'>)[]
  /** Its reads share a large registry. The next attempt downloads it again, in case it was replaced under the same version. */
  readonly largeValues: LargeValues
}

/** The reads of one attempt. After that, an answer counts even if its rule asks for another read. */
const maxReads = 6

/** The last attempt of a wait may take this long. Otherwise, the answer of the one before it counts. */
const lastAttemptMs = 10_000

/** Decides on one read and the re-checks of its findings, and hands over to itself for the next read. */
const asking =
  (input: AskInput, kept: Kept): Decide<Asked, AskProgress> =>
  (timeline, now) => {
    const [read] = timeline.reads
    if (read === undefined)
      return {
        kind: 'read',
        request: { ...requestFor(input.checks), largeValues: kept.largeValues },
        deadlineMs: deadlineOf(kept),
      }
    if (kept.last !== undefined && (now.isAborted || timeline.reads.some(({ isCutShort }) => isCutShort)))
      return done(kept.last)
    const searched = searchBans(input.checks, 'findings')(timeline, now)
    if (searched.kind === 'read') return { ...searched, deadlineMs: deadlineOf(kept), handOver: undefined }
    const { snapshot, history } = read
    const reading = { snapshot, history, lifecycle: lifecycleOf(snapshot), evidence: searched.result }
    const question = kept.question ?? input.questionFor(snapshot)
    const situation = situationOf({
      ...reading,
      question,
      custom: judgeNodeStep(input.checks, snapshot, question),
      earlier: now.isLive ? kept.earlier.map((own) => ({ ...own, agoMs: read.endedMs - own.endedMs })) : null,
      startedMs: kept.startedMs,
      hasWaited: input.waitMs > 0 && (!now.isLive || now.nowMs >= kept.untilMs),
    })
    return after({ ...applyRules(situation), situation }, input, now, {
      ...kept,
      question: resolvedQuestion(situation),
      earlier: [...kept.earlier, { ...reading, endedMs: read.endedMs }],
    })
  }

const resolvedQuestion = ({ snapshot, question }: NodeSituation): Question | undefined =>
  valueOf(snapshot, facts.nodesConfiguration) === undefined ? undefined : question

/** Ends the attempt with this answer, or reads again because its rule asks for it. */
const after = (asked: Asked, input: AskInput, now: Moment, kept: Kept): Next<Asked, AskProgress> => {
  const { recheckMs, situation } = asked
  if (now.isAborted || !now.isLive || recheckMs === undefined || kept.earlier.length >= maxReads)
    return done(asked)
  const leftMs = kept.untilMs - now.nowMs
  return {
    kind: 'read',
    request: { ...requestFor(input.checks, silentNodes(situation.snapshot)), largeValues: kept.largeValues },
    atMs: recheckMs === 0 ? undefined : now.nowMs + Math.min(recheckMs, leftMs > 0 ? leftMs : Infinity),
    deadlineMs: deadlineOf(kept),
    handOver: asking(input, kept),
  }
}

const deadlineOf = ({ last, untilMs }: Kept): number | undefined => last && untilMs + lastAttemptMs

/** The facts that the rules depend on. `silent` are nodes that did not answer just now, and are not asked again. */
const requestFor = (checks: readonly PlannedCheck[], silent?: ReadonlySet<string>): ReadRequest => {
  const ofBanChecks = neededFacts(
    [...keepBanChecks(checks), ...checksOfStep(checks)].map(({ check }) => check),
  )
  return fullRequest(
    [
      ...everyRunReads,
      facts.trimPoint,
      facts.metrics,
      facts.memberReads,
      facts.crashingReplicas,
      facts.settings,
      facts.gossip,
      facts.clock,
      facts.probes,
      ...derivedFacts,
      facts.deployments,
      facts.services,
      ...ofBanChecks,
    ],
    silent,
  )
}
