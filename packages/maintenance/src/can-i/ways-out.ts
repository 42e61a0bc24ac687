import {
  type Action,
  agree,
  type ClusterParts,
  compareText,
  list,
  type Loss,
  nodeKey,
  preflight,
} from '@restate-preflight/core'
import { isSilent, remediesFor } from '@restate-preflight/core/helpers'
import { toAction } from '@restate-preflight/core/host'
import { isMetadataMember } from '@restate-preflight/core/model'
import { acceptPause } from './pause.ts'
import { sameQuestion } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'

/** What to do if something would stop: repair another node, stop fewer nodes, or add what the cluster lacks. */
export const waysOut = (situation: KnownSituation): readonly Action[] => {
  const { effect, question } = situation
  const down = otherNodesDown(situation)
  if (down.length > 0) return [askAgain(situation, `Bring ${list(down)} back, then ask again:`)]
  const repair = repairOfRunningNode(situation)
  if (repair !== null) return [repair, askAgain(situation, 'Then ask again:')]
  if (question.nodes.size > 1)
    return [
      toAction({
        text: 'Stop fewer nodes at a time. To see which nodes can stop together:',
        command: preflight('can-i', question.step, '--max'),
      }),
    ]
  return [...listDistinctRemedies(situation, effect.blockers), ...acceptPause(situation)]
}

/** The remedies for these losses. Several losses can have the same one. */
export const listDistinctRemedies = (
  { parts }: KnownSituation,
  losses: readonly Loss[],
): readonly Action[] => {
  const byText = new Map(losses.flatMap((loss) => remediesFor(parts, loss)).map((step) => [step.text, step]))
  return [...byText.values()]
}

export const askAgain = (
  { parts, question }: KnownSituation,
  text = 'Ask again in a moment, or wait until the answer is yes:',
): Action => toAction({ text, command: sameQuestion(parts.configuration, question, '--wait', '5m') })

export const findOutWhy = (text: string): Action => toAction({ text, command: preflight('status') })

/** The other nodes that are down or count as down, formatted as `n1 (N2)`. */
export const otherNodesDown = ({ parts, lifecycle, question }: KnownSituation): readonly string[] =>
  parts.configuration.nodes
    .map(({ id }) => id)
    .filter((id) => !question.nodes.has(id))
    .filter((id) => isSilent(lifecycle.nodes.get(nodeKey(id))?.state) || question.alreadyDown?.has(id))
    .map(parts.nameOf)
    .sort(compareText)

/** Null unless another node runs, but does not do its part. */
const repairOfRunningNode = ({ parts, lifecycle, question }: KnownSituation): Action | null => {
  const { configuration, nameOf } = parts
  const isOther = (id: number) => !question.nodes.has(id)
  const cutOff = configuration.nodes
    .filter(({ id }) => isOther(id) && lifecycle.nodes.get(nodeKey(id))?.state === 'zombie')
    .map(({ id }) => nameOf(id))
  if (cutOff.length > 0)
    return findOutWhy(
      `${list(cutOff)} ${agree(cutOff.length, 'runs, but is', 'run, but are')} cut off from the other nodes. Find out why:`,
    )
  const failed = failedNodes(parts).filter(isOther).map(nameOf)
  if (failed.length > 0)
    return toAction({
      text: `A role of ${list(failed)} does not work. Find out which one:`,
      command: preflight('check', 'health/roles-ready'),
    })
  const lost = lostMembers(parts).map(nameOf)
  if (lost.length === 0) return null
  return toAction({
    text: `${list(lost)} cannot vote in the metadata store. For the steps, see:`,
    command: preflight('explain', 'consistency/raft-members-keep-up'),
  })
}

/** Nodes that run without one of their roles, for example because their disk was full. */
const failedNodes = ({ configuration, identOf }: ClusterParts): readonly number[] =>
  configuration.nodes.flatMap(({ id }) => {
    const ident = identOf(nodeKey(id))
    if (ident.status === 'unavailable') return []
    const { workerStatus, logServerStatus, adminStatus } = ident.value
    return [workerStatus, logServerStatus, adminStatus].includes('failsafe') ? [id] : []
  })

/** Members of the metadata store that run without their original data. */
const lostMembers = ({ configuration, identOf }: ClusterParts): readonly string[] =>
  configuration.nodes
    .filter(isMetadataMember)
    .map(({ id }) => nodeKey(id))
    .filter((node) => {
      const ident = identOf(node)
      return ident.status === 'collected' && ident.value.metadataServerStatus === 'standby'
    })
