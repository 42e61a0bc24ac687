import { nodeKey } from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import { admitLogServers } from '@restate-preflight/core/host'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'

/** No to a step that includes the start of a node that would exit. */
export const nodeWouldExit = (situation: KnownSituation): RuleAnswer | null => {
  const { step } = situation.question
  return step === 'restart' || step === 'upgrade' ? refuseStart(situation) : null
}

/** The cluster works without such a node, and a refusal to stop it would block drains. So that yes only gets a warning. */
export const withExitWarning = (yes: RuleAnswer, situation: KnownSituation): RuleAnswer => {
  const refusal = situation.question.step === 'stop' ? refuseStart(situation) : null
  if (refusal === null) return yes
  return {
    ...yes,
    because: `${yes.because}, but ${refusal.because}`,
    notes: [...refusal.notes, ...yes.notes],
    wouldNotStart: true,
  }
}

/** A log server refuses to start in these states (`crates/log-server/src/service.rs`). */
const refuseStart = ({ parts, lifecycle, question }: KnownSituation): RuleAnswer | null => {
  const exiting = parts.configuration.nodes.filter(
    ({ id, roles, storageState }) =>
      question.nodes.has(id) &&
      roles.includes('log-server') &&
      (storageState === 'disabled' || storageState === 'data-loss') &&
      !isSilent(lifecycle.nodes.get(nodeKey(id))?.state),
  )
  const [first] = exiting
  if (first === undefined) return null
  const reason = `${parts.nameOf(first.id)} has the storage state ${first.storageState}, and would exit when it starts`
  return {
    ...noDetails,
    answer: 'no',
    because: reason,
    blockers: [{ subsystem: 'logs', reason, count: exiting.length, examples: [] }],
    notes: ['It does start without the role `log-server`.'],
    nextSteps: admitLogServers(exiting, parts.nameOf),
    consequences: ['storage-state'],
  }
}
