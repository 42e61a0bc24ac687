import { type Action, agree, canStoreLogs, preflight } from '@restate-preflight/core'
import { listNodes, toAction } from '@restate-preflight/core/host'
import { blockerOf } from './loss-text.ts'
import { type RuleAnswer, noDetails, sameQuestion } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'

export const isPauseAccepted = (situation: KnownSituation): boolean =>
  situation.isOnlyPause && situation.question.downtimeMs !== undefined

/** Yes, with what stops until the nodes are back. */
export const pauseAccepted = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, withoutRepository, question } = situation
  const { nodes, downtimeMs } = question
  if (downtimeMs === undefined || !situation.isOnlyPause) return null
  const back = `${listNodes(nodes, parts.nameOf)} ${agree(nodes.size, 'is', 'are')} back`
  const broken = alreadyBroken(situation)
  return {
    ...noDetails,
    answer: 'yes',
    because:
      broken === undefined
        ? `everything continues when ${back}`
        : `calls may not work when ${back}, because ${broken}`,
    nextSteps:
      broken === undefined ? [] : [toAction({ text: 'To find the cause:', command: preflight('check') })],
    pause: {
      maxMs: downtimeMs,
      stops: withoutRepository.effect.blockers.map((loss) => blockerOf(loss, 'now')),
    },
  }
}

/** What a restart is not known to repair. A silent leader is left out, because another replica or its own start replaces it. */
export const alreadyBroken = ({
  lifecycle,
  parts: { logs, configuration },
}: KnownSituation): string | undefined =>
  // Open segments keep working, but each log needs a new one after a restart.
  logs.defaultProvider.kind === 'replicated' && !canStoreLogs(configuration, logs.defaultProvider.replication)
    ? 'there are too few log servers for the log replication'
    : lifecycle.outages.find(({ kind, because }) => kind !== 'handler' && because !== 'leader-silent')
        ?.problem

/** How to restart nodes that the cluster cannot do without. */
export const acceptPause = (situation: KnownSituation): readonly Action[] => {
  const { parts, question } = situation
  if (!situation.isOnlyPause) return []
  if (question.isForPlan === true) {
    const plan = question.step === 'restart' ? 'rolling-restart' : 'upgrade'
    return [
      { text: `If calls can wait until the node is back, run \`plan ${plan}\` with \`--downtime 2m\`.` },
    ]
  }
  return [
    toAction({
      text: 'If calls can wait until the node is back, accept the pause:',
      command: sameQuestion(parts.configuration, { ...question, downtimeMs: 120_000 }),
    }),
  ]
}
