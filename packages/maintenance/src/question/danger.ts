import { type Lifecycle, preflight, type Snapshot } from '@restate-preflight/core'
import { actionsFor, cautionFor, toAction } from '@restate-preflight/core/host'
import type { BanHistory } from '@restate-preflight/engine'
import {
  acceptsNoHistory,
  isForbidden,
  judgeRestarts,
  nameBanToAccept,
  type RestartAnswer,
  type RestartBan,
  type RestartEvidence,
  type RestartGap,
} from '@restate-preflight/engine/parts'
import { type RuleAnswer, noDetails, type Question } from './question.ts'

/** A snapshot with the state of the cluster, and what the checks that can forbid stopping any node have found. */
export interface ClusterReading {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  readonly evidence: RestartEvidence
  readonly history?: BanHistory | undefined
}

/** The answer about restarts for a question. Only `--accept` and `requireHistory` weaken it. */
export const answerRestarts = (
  { evidence, history }: ClusterReading,
  { accepted }: Pick<Question, 'accepted'>,
): RestartAnswer => judgeRestarts(evidence, { accept: accepted, requireHistory: history?.requireHistory })

interface Answered extends ClusterReading {
  readonly restarts: RestartAnswer
}

/** The answer to every question while nodes that stop may not start again, or lose data that only they have; otherwise null. */
export const refuseUnderBan = ({ restarts, snapshot }: Answered): RuleAnswer | null =>
  isForbidden(restarts) ? describeBan(restarts.ban, snapshot) : null

/** The answer instead of yes while a ban may have been missed; otherwise null. */
export const refuseIfUnknown = ({ restarts }: Answered): RuleAnswer | null =>
  restarts.answer === 'unknown' ? describeGap(restarts.gaps[0]) : null

/** The same for a node that is down. */
export const refuseUnknownStart = ({ restarts }: Answered): RuleAnswer | null =>
  restarts.isStartUnknown ? describeGap(findHistoryGap(restarts)) : null

/** A note for each refusal that `--accept` has overridden. */
export const noteAcceptedRestarts = (answered: Answered): readonly string[] => {
  const { restarts, snapshot } = answered
  const unaccepted = answerRestarts(answered, {})
  const overridden = [
    isForbidden(unaccepted) && !isForbidden(restarts) ? describeBan(unaccepted.ban, snapshot) : null,
    restarts.isStartUnknown ? null : describeGap(findHistoryGap(unaccepted)),
  ]
  return overridden.flatMap((refusal) => (refusal === null ? [] : `Accepted: ${refusal.because}.`))
}

const findHistoryGap = ({ gaps }: RestartAnswer): RestartGap | undefined =>
  gaps.find(({ cause }) => cause === 'history')

const describeBan = (ban: RestartBan, snapshot: Snapshot): RuleAnswer => {
  const { summary, actions, targets } = ban.finding
  const consequences = ban.checks.map(nameBanToAccept)
  const caution = cautionFor(snapshot, ban.finding)
  if (caution !== null)
    return {
      ...noDetails,
      answer: 'not-now',
      because: `${caution.because}, and this finding may forbid every stop: ${summary}`,
      nextSteps: [toAction(caution.instead)],
      consequences,
    }
  return {
    ...noDetails,
    answer: 'no',
    because: `a node that stops now may not start again, or may lose state: ${summary}`,
    blockers: [{ subsystem: 'metadata', reason: summary, count: targets.length, examples: [] }],
    nextSteps: actions,
    consequences,
  }
}

const describeGap = (gap: RestartGap | undefined): RuleAnswer | null => {
  if (gap === undefined) return null
  if (gap.cause === 'history')
    return {
      ...noDetails,
      answer: 'unknown',
      because: 'nothing was compared with the history, which can show damage that forbids restarts',
      nextSteps: actionsFor(gap.error),
      consequences: [acceptsNoHistory],
    }
  const reason = gap.cause === 'no-result' && gap.error ? `: ${gap.error.message}` : ''
  return {
    ...noDetails,
    answer: 'unknown',
    because: `${gap.check} has no result, and could forbid this${reason}`,
    nextSteps: [toAction({ text: 'Find out why:', command: preflight('check', gap.check) })],
  }
}
