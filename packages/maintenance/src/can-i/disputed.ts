import { type NameOf, preflight } from '@restate-preflight/core'
import { offsetText } from '@restate-preflight/core/helpers'
import { type Dispute, listNodes, toAction } from '@restate-preflight/core/host'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { viewPauseMs } from './steadiness.ts'
import { askAgain } from './ways-out.ts'

/** A needed node answers, but its peers do not count it as alive, so Restate would not move anything to it. */
export const nodeDisputed = (situation: KnownSituation): RuleAnswer | null => {
  const { effect, parts, earlier } = situation
  const needed = [...(parts.disputes ?? [])].filter(([key]) =>
    effect.dependsOn.some(({ node }) => node === key),
  )
  const first = needed.find(([, { clock }]) => clock !== null) ?? needed[0]
  if (effect.answer !== 'not-now' || first === undefined) return null
  const [node, dispute] = first
  const nodes = listNodes(
    needed.map(([key]) => key),
    parts.nameOf,
  )
  const isClock = dispute.clock !== null
  return {
    ...noDetails,
    answer: 'not-now',
    because: `the cluster would need ${parts.nameOf(node)}, but ${reasonIn(dispute, parts.nameOf)}`,
    waitFor: [isClock ? 'the clocks of the nodes to agree' : `all nodes to count ${nodes} as alive`],
    nextSteps: [
      isClock
        ? toAction({
            text: 'Correct the clock. For the steps, run:',
            command: preflight('check', 'health/clocks-agree'),
          })
        : toAction({
            text: 'This is normal for a few seconds after a start. If it lasts, find out why:',
            command: preflight('check', 'consistency/gossip-matches-polling'),
          }),
      askAgain(situation, 'Then ask again:'),
    ],
    // Gossip recovers by itself after a start, but a clock does not.
    recheckMs: isClock && earlier?.length !== 0 ? undefined : viewPauseMs,
  }
}

const reasonIn = ({ deniedBy, clock }: Dispute, nameOf: NameOf): string =>
  clock === null
    ? `gossip on ${listNodes(deniedBy, nameOf)} does not count it as alive`
    : `its clock is ${offsetText(clock)} the other nodes, so they do not count it as alive`
