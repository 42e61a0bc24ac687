/**
 * The rule for advice that can destroy data or prevent a repair.
 * @packageDocumentation
 */

import { rejoiningSeconds } from '../model/state.ts'
import { type ActionDraft, type ActionText, draftOf } from '../steps/action.ts'
import { listRestatectlCalls } from './command-effects.ts'
import { splitPartitions } from '../cluster/split-logs.ts'
import { preflight } from '../steps/command.ts'
import { derived } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import type { Confirmation } from '../checks/finding.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { agree, list } from '../words/words.ts'

/** Why dangerous steps are withheld. */
export interface Caution {
  readonly kind: 'replicas-disagree' | 'logs-split' | 'not-steady' | 'not-confirmed'
  /** A clause, such as `n2 (N2) has just started`. */
  readonly because: string
  /** The step that replaces them. */
  readonly instead: ActionDraft
}

/** The finding that some steps belong to. */
export interface Basis {
  readonly check: string
  readonly confirmation: Confirmation
}

/** Why dangerous steps must not be given; null if they may. Leave out `basis` for steps that follow from one read for certain. */
export const cautionFor = (snapshot: Snapshot, basis?: Basis): Caution | null =>
  findClusterCaution(snapshot) ?? (basis === undefined ? null : unconfirmed(basis))

/** The steps without the dangerous ones. What to do instead takes the place of the first of them. */
export const withoutDanger = (
  steps: readonly ActionText[],
  caution: Caution | null,
): readonly ActionText[] => {
  if (caution === null) return steps
  // A partition snapshot is harmless unless it is taken of the wrong data: replicas start from it, and Restate trims the log after it.
  const isWithheld = (step: ActionText): boolean =>
    draftOf(step).dangerous === true ||
    (caution.kind === 'logs-split' && listRestatectlCalls(step).flat().includes('snapshots'))
  const first = steps.findIndex(isWithheld)
  return steps.flatMap((step, index) => (index === first ? caution.instead : isWithheld(step) ? [] : step))
}

const findClusterCaution = derived(
  (snapshot: Snapshot): Caution | null =>
    logsSplit(snapshot) ?? replicasDisagree(snapshot) ?? notSteady(snapshot),
)

const logsSplit = (snapshot: Snapshot): Caution | null => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const table = valueOf(snapshot, facts.partitionTable)
  const logs = valueOf(snapshot, facts.logs)
  if (configuration === undefined || table === undefined || logs === undefined) return null
  if (splitPartitions({ configuration, table, logs, epochs: valuesOf(snapshot, facts.epoch) }).length === 0)
    return null
  const because = 'the nodes have different data for the same partitions'
  return {
    kind: 'logs-split',
    because,
    instead: {
      text: `Do not take snapshots, trim logs or change metadata yet, because ${because}. Solve that first:`,
      command: preflight('check', 'provisioning/log-provider-replicated'),
    },
  }
}

const replicasDisagree = (snapshot: Snapshot): Caution | null => {
  const isBroken = [...valuesOf(snapshot, facts.clusterState).values()].some(({ nodes }) =>
    nodes.some(
      (node) => node.state === 'alive' && node.partitions.some(({ brokenReason }) => brokenReason !== null),
    ),
  )
  if (!isBroken) return null
  const because = 'a replica has records that its log has lost'
  return {
    kind: 'replicas-disagree',
    because,
    instead: {
      text: `Change nothing for this yet, because ${because}. Solve that first:`,
      command: preflight('check', 'health/replicas-intact'),
    },
  }
}

const notSteady = (snapshot: Snapshot): Caution | null => {
  const young = [...valuesOf(snapshot, facts.ident)]
    .filter(([, { ageSeconds }]) => ageSeconds < rejoiningSeconds)
    .map(([node]) => node)
  const nodes = [...new Set([...young, ...valuesOf(snapshot, facts.restarts).keys()])].map(
    nodeNames(snapshot.nodes),
  )
  if (nodes.length === 0) return null
  const because = `${list(nodes)} ${agree(nodes.length, 'has', 'have')} just started`
  return {
    kind: 'not-steady',
    because,
    instead: {
      text: `Change nothing for this yet, because ${because}. Check again in a minute. If a node keeps restarting, fix that first, or leave it stopped.`,
    },
  }
}

const unconfirmed = ({ check, confirmation }: Basis): Caution | null => {
  if (confirmation === 'confirmed' || confirmation === 'not-needed') return null
  const because = 'the problem is not confirmed'
  return {
    kind: 'not-confirmed',
    because,
    instead: {
      text: `Change nothing for this yet, because ${because}. To confirm it and get the remaining steps:`,
      command: preflight('check', check, '--confirm', 'all'),
    },
  }
}
