import {
  assuming,
  brokenConnections,
  type ClusterParts,
  componentsOf,
  facts,
  type NodeEntry,
  valueOf,
  versionsInUse,
} from '@restate-preflight/core'
import { type AbortCause, largestSets, partsOf, beforeStep } from '@restate-preflight/core/host'
import { reportSchemaVersion } from '../report/report.ts'
import { exitCodes, signalExitCode } from '../report/verdict.ts'
import type { Asked } from './ask.ts'
import type { CanIReport } from './can-i-report.ts'
import { stopUnseen, unseenNodes } from './stopping.ts'

export interface CanIOptions {
  readonly tool: CanIReport['tool']
  /** Whether to search for the largest sets of nodes that can stop together. */
  readonly withLargest: boolean
  readonly abortedBy: AbortCause | null
}

/** The report with the answer. */
export const buildCanIReport = (
  { snapshot, lifecycle, danger, doubt, question, ...asked }: Asked,
  { tool, withLargest, abortedBy }: CanIOptions,
): CanIReport => {
  const parts = partsOf(snapshot, lifecycle)
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const versions = configuration === undefined ? [] : versionsInUse(configuration)
  const largest =
    !withLargest || doubt !== null || 'unread' in parts
      ? null
      : danger !== null || lifecycle.state === 'metadata-unavailable'
        ? { sets: [[]], count: 1, exact: true }
        : largestOf({ ...parts, alreadyDown: question.alreadyDown })
  // Without nodes, the largest sets are the answer.
  const isUnanswered = withLargest && largest === null && question.nodes.size === 0 && asked.answer === 'yes'
  const judged = isUnanswered && !('unread' in parts) ? stopUnseen(parts, [...unseenNodes(parts)]) : asked
  return {
    schemaVersion: reportSchemaVersion,
    tool,
    step: question.step,
    nodes: nodesOf(snapshot.nodes.filter(({ id }) => id !== null && question.nodes.has(id))),
    cluster: {
      name: configuration?.clusterName ?? null,
      versions: versions.map(({ version }) => version).toReversed(),
      nodes: nodesOf(snapshot.nodes),
    },
    takenAt: snapshot.endedAt,
    exitCode: signalExitCode(abortedBy) ?? exitCodeOf[judged.answer],
    ...judged,
    notes: [...(question.ambiguities ?? []), ...judged.notes],
    largest,
  }
}

/** Null if it depends on nodes that this machine cannot reach. */
const largestOf = (parts: ClusterParts): CanIReport['largest'] => {
  const unseen = unseenNodes(parts)
  const largest = largestSets(
    assuming(componentsOf(beforeStep(parts)), unseen, 'unknown'),
    brokenConnections(parts),
  )
  return unseen.size > 0 && largest.sets[0]?.length === 0 ? null : largest
}

const nodesOf = (nodes: readonly NodeEntry[]): CanIReport['nodes'] =>
  nodes.map(({ key, name, address }) => ({ id: key, name, address }))

const exitCodeOf = {
  yes: exitCodes.passed,
  unknown: exitCodes.inconclusive,
  'not-now': exitCodes.waitDeadline,
  no: exitCodes.unsafe,
} as const
