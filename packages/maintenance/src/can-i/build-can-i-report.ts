import { facts, type NodeEntry, valueOf, versionsInUse } from '@restate-preflight/core'
import type { AbortCause } from '@restate-preflight/core/host'
import { reportSchemaVersion, signalExitCode } from '@restate-preflight/engine'
import { exitCodeByAnswer, isForbidden } from '@restate-preflight/engine/parts'
import type { Asked } from './ask.ts'
import type { CanIReport } from '../question/can-i-report.ts'
import { largestWithinReach } from './reach.ts'
import type { NodeSituation } from '../question/situation.ts'
import { isInOutage } from './steadiness.ts'

export interface CanIOptions {
  readonly tool: CanIReport['tool']
  readonly abortedBy: AbortCause | null
}

/** The report with the answer. */
export const buildCanIReport = (asked: Asked, { tool, abortedBy }: CanIOptions): CanIReport => {
  const { snapshot, question, history } = asked.situation
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const versions = configuration === undefined ? [] : versionsInUse(configuration)
  const comparedWith = history?.comparison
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
    ...(comparedWith && { comparedWith }),
    exitCode: signalExitCode(abortedBy) ?? exitCodeByAnswer[asked.answer],
    answer: asked.answer,
    rule: asked.rule,
    because: asked.because,
    blockers: asked.blockers,
    ...(asked.consequences && { consequences: asked.consequences }),
    alreadyBroken: asked.alreadyBroken,
    waitFor: asked.waitFor,
    pause: asked.pause,
    ...(asked.wouldNotStart && { wouldNotStart: true }),
    notes: [...(question.ambiguities ?? []), ...asked.notes],
    nextSteps: asked.nextSteps,
    largest: question.withLargest === true ? largestIn(asked.situation) : null,
  }
}

/** Null if it is not known which nodes can stop. */
const largestIn = (situation: NodeSituation): CanIReport['largest'] => {
  if ('unread' in situation || situation.restarts.answer === 'unknown') return null
  const mustAllRun =
    isForbidden(situation.restarts) ||
    situation.lifecycle.state === 'metadata-unavailable' ||
    isInOutage(situation)
  return mustAllRun ? { sets: [[]], count: 1, exact: true } : largestWithinReach(situation.parts)
}

const nodesOf = (nodes: readonly NodeEntry[]): CanIReport['nodes'] =>
  nodes.map(({ key, name, address }) => ({ id: key, name, address }))
