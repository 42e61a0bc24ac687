import { type Action, type ClusterParts, type Effect, list } from '@restate-preflight/core'
import type { Pause } from './can-i-report.ts'
import { blockerOf } from './loss-text.ts'
import { type Judged, type Question, sameQuestion, silent } from './question.ts'

/** Whether everything continues with all data when the nodes are back. */
const isOnlyPause = (
  { logs }: ClusterParts,
  { answer, blockers }: Pick<Effect, 'answer' | 'blockers'>,
  { step, hasWaited = false }: Question,
): boolean =>
  (answer === 'no' || (answer === 'not-now' && hasWaited)) &&
  (step === 'restart' || step === 'upgrade') &&
  // Such logs are lost when their node stops.
  !logs.logs.some(({ chain }) => chain.some(({ loglet }) => loglet.kind === 'in-memory')) &&
  // A frozen partition gets no leader when its node is back.
  !blockers.some(({ kind }) => kind === 'election-frozen')

/** The answer yes if what would stop until the nodes are back is accepted; else null. */
export const yesWithPause = (parts: ClusterParts, effect: Effect, question: Question): Judged | null => {
  const { nodes, downtimeMs } = question
  if (downtimeMs === undefined || !isOnlyPause(parts, effect, question)) return null
  const pause: Pause = { maxMs: downtimeMs, stops: effect.blockers.map((loss) => blockerOf(loss, 'now')) }
  const because = `everything continues when ${list([...nodes].map(parts.nameOf))} ${nodes.size === 1 ? 'is' : 'are'} back`
  return { ...silent, answer: 'yes', because, pause }
}

/** How to restart nodes that the cluster cannot do without. */
export const acceptPause = (parts: ClusterParts, effect: Effect, question: Question): readonly Action[] =>
  isOnlyPause(parts, effect, question)
    ? [
        {
          text: 'Or restart anyway, if calls can wait until then:',
          command: `${sameQuestion(parts.configuration, { ...question, downtimeMs: 120_000 })}`,
        },
      ]
    : []
