import {
  type ClusterState,
  type FactDefinition,
  facts,
  type Lifecycle,
  nodeKey,
  nodeNames,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import {
  canFollow,
  clusterStateTable,
  errorCodes,
  factOf,
  foundationFacts,
  isWithoutNodes,
  noFabricAddress,
  lifecycleFacts,
  nearestWord,
  neededFacts,
  renderMessage,
  type Stage,
  clusterStates,
} from '@restate-preflight/core/host'
import { findEvidence, noEvidence } from '../report/evidence.ts'
import { firstReasons } from '../report/first-names.ts'
import { severityOf, severityOfMessage } from '../judge/judged-check.ts'
import { withDerivedFacts, derivedFacts } from '../run/confirm/derived-facts.ts'
import { judgeSnapshot } from '../judge/judge.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { whyProbesAreOpen, whyCallsWait, whyIngressIsUnusable } from './not-serving.ts'

/** A condition of `wait`. */
export type Condition =
  | { readonly kind: 'provisioned'; readonly word: 'provisioned' }
  | { readonly kind: 'state'; readonly word: ClusterState }
  | { readonly kind: 'service'; readonly word: string; readonly name: string }
  | { readonly kind: 'check'; readonly word: string; readonly planned: PlannedCheck }

export interface Observation {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  /** The furthest stage that the cluster has reached. */
  readonly reached: Stage
  /** The previous snapshot; undefined for the first. */
  readonly before: Snapshot | undefined
}

export interface ConditionOutcome {
  readonly met: boolean
  /** Why it is met, or what is missing. */
  readonly because: string
  /** Why waiting cannot help until an operator acts; null if the condition can still be met. */
  readonly hopeless: string | null
}

/** Conditions that do not depend on checks. */
export const conditionWords: readonly string[] = ['provisioned', ...clusterStates]

/** The condition for a word; undefined if there is none. */
export const parseCondition = (word: string, checks: readonly PlannedCheck[]): Condition | undefined => {
  if (word === 'provisioned') return { kind: 'provisioned', word }
  const state = clusterStates.find((known) => known === word)
  if (state !== undefined) return { kind: 'state', word: state }
  const name = /^service:([^\s/]+)$/.exec(word)?.[1]
  if (name !== undefined) return { kind: 'service', word, name }
  const planned = checks.find(({ check }) => check.id === word)
  return planned === undefined ? undefined : { kind: 'check', word, planned }
}

/** The IDs of the facts that the conditions need. */
export const needsOf = (conditions: readonly Condition[]): ReadonlySet<string> =>
  new Set([...foundationFacts, ...conditions.flatMap((condition) => factsFor(condition))].map(({ id }) => id))

const serving: Condition = { kind: 'state', word: 'serving' }

const factsFor = (condition: Condition): readonly FactDefinition<unknown>[] => {
  switch (condition.kind) {
    case 'provisioned':
      return cheapFacts
    case 'state':
      return condition.word === 'serving' ? [...lifecycleFacts, ...derivedFacts] : lifecycleFacts
    case 'service':
      return [...factsFor(serving), facts.adminApi, facts.services]
    case 'check':
      return [...cheapFacts, ...neededFacts([condition.planned.check])]
  }
}

/**
 * The facts for the shown state, without the partition epochs, which take a call for each partition (stored metadata includes them).
 * To distinguish a cluster that moves replicas from one that serves, the epochs are required, so they are read only when waiting for
 * a state.
 */
const cheapFacts = lifecycleFacts.filter(({ id }) => id !== facts.epoch.id && id !== facts.stored.id)

/** Whether a condition is met. */
export const judgeCondition = (condition: Condition, observation: Observation): ConditionOutcome => {
  const { lifecycle } = observation
  if (lifecycle.state === 'split' && condition.word !== 'split') {
    return { met: false, because: lifecycle.because, hopeless: `the cluster is split: ${lifecycle.because}` }
  }
  if (condition.kind === 'service') return judgeService(condition.name, observation)
  if (
    isWithoutNodes(observation.snapshot) &&
    condition.kind !== 'check' &&
    condition.word !== lifecycle.state
  )
    return judgeWithoutNodes(condition.word, observation)
  switch (condition.kind) {
    case 'provisioned':
      return judgeProvisioned(observation)
    case 'state':
      return judgeState(condition.word, observation)
    case 'check':
      return judgeCheck(condition.planned, observation)
  }
}

const judgeService = (name: string, observation: Observation): ConditionOutcome => {
  const cluster = judgeCondition(serving, observation)
  if (!cluster.met) return cluster
  const { snapshot } = observation
  const services = factOf(snapshot, facts.services)
  if (services.status === 'unavailable') {
    const { code, message } = services.error
    const because = `the services could not be read: ${message}${snapshot.adminUrl === undefined ? '; pass --admin-url' : ''}`
    return { met: false, because, hopeless: code === errorCodes.adminApiDeniedAccess ? because : null }
  }
  const names = services.value.map((service) => service.name)
  if (!names.includes(name)) {
    const nearest = nearestWord(name, names)
    const because = `${name} is not registered${nearest === null ? '' : `, but ${nearest} is`}`
    return { met: false, because, hopeless: null }
  }
  const obstacle = whyIngressIsUnusable(snapshot)
  const because = `${name} is registered${obstacle === null ? '' : `, but ${obstacle}`}`
  return { met: obstacle === null, because, hopeless: null }
}

/** The Admin API shows no states. A query reads all partitions, so its result shows that the cluster serves. */
const judgeWithoutNodes = (word: string, { snapshot, lifecycle }: Observation): ConditionOutcome => {
  if (word !== 'serving' && word !== 'provisioned')
    return {
      met: false,
      because: noFabricAddress,
      hopeless: `only the nodes show whether the cluster is ${word}; pass --address`,
    }
  const outage = word === 'serving' ? lifecycle.outages.find(({ kind }) => kind !== 'handler') : undefined
  if (outage !== undefined) return { met: false, because: outage.problem, hopeless: null }
  const openProbes = word === 'serving' ? whyProbesAreOpen(snapshot) : null
  if (openProbes !== null) return { met: false, because: openProbes, hopeless: null }
  if (findEvidence(snapshot, lifecycle, []) !== null)
    return { met: true, because: 'all partitions answer a query of the Admin API', hopeless: null }
  const counts = factOf(snapshot, facts.invocations)
  const error = counts.status === 'unavailable' ? counts.error : undefined
  const because = error?.message ?? noEvidence
  return { met: false, because, hopeless: error?.code === errorCodes.adminApiDeniedAccess ? because : null }
}

const judgeProvisioned = ({ snapshot }: Observation): ConditionOutcome => {
  const parts = [facts.nodesConfiguration, facts.logs, facts.partitionTable] as const
  const missing = parts.filter((fact) => valueOf(snapshot, fact) === undefined).map(({ id }) => id)
  return {
    met: missing.length === 0,
    because:
      missing.length === 0 ? 'the nodes, logs and partition table exist' : `missing: ${missing.join(', ')}`,
    hopeless: null,
  }
}

const judgeState = (wanted: ClusterState, observation: Observation): ConditionOutcome => {
  const { snapshot, lifecycle, reached } = observation
  const { state, because } = lifecycle
  if (state === wanted) {
    // The address may belong to a removed node, or to a new one that was too busy to answer. So it is asked twice.
    const silent = snapshot.addresses.find(
      (address) => factOf(snapshot, facts.addressContact, address).status === 'unavailable',
    )
    if (wanted === 'serving' && silent !== undefined && observation.before === undefined)
      return { met: false, because: `${state}, but ${silent} did not answer`, hopeless: null }
    const obstacle = wanted === 'serving' ? whyCallsWait(snapshot, lifecycle, observation.before) : null
    return {
      met: obstacle === null,
      because: obstacle === null ? because : `${state}, but ${obstacle}`,
      hopeless: null,
    }
  }
  const hopeless = canFollow(clusterStateTable, state, wanted, reached)
    ? wanted === 'serving'
      ? whyNotServing(snapshot, lifecycle)
      : null
    : `a provisioned cluster cannot become ${wanted} again`
  return { met: false, because: `${state}: ${because}`, hopeless }
}

/** Why the cluster cannot serve until an operator fixes it. */
const whyNotServing = (snapshot: Snapshot, { nodes }: Lifecycle): string | null => {
  const name = nodeNames(snapshot.nodes)
  const orphan = [...nodes].find(([, { state }]) => state === 'orphan')
  if (orphan !== undefined) return `${name(orphan[0])} is an orphan: ${orphan[1].because}`
  const lost = valueOf(snapshot, facts.nodesConfiguration)?.nodes.find(
    ({ id, storageState }) => storageState === 'data-loss' && nodes.get(nodeKey(id))?.state !== 'serving',
  )
  return lost === undefined ? null : `${name(lost.id)} has lost its log storage and exits after each start`
}

const judgeCheck = (
  planned: PlannedCheck,
  { snapshot, lifecycle, before }: Observation,
): ConditionOutcome => {
  const { check } = planned
  // `wait` is stricter than `check`: a leader must have made progress since the previous snapshot.
  const others = before === undefined ? [] : [{ snapshot: before, isConclusive: true }]
  // The snapshot has the metadata writes already, from a longer time.
  const needs = neededFacts([check]).filter(({ id }) => id !== facts.metadataWrites.id)
  const judged = judgeSnapshot([planned], withDerivedFacts(snapshot, others, needs), lifecycle)
  const nameOf = nodeNames(snapshot.nodes)
  const outcomes = judged.flatMap(({ judgements }) => judgements)
  const reasons = outcomes.flatMap(({ target, outcome }) => {
    switch (outcome.kind) {
      case 'pass':
        return []
      case 'skipped':
        return outcomes.every((each) => each.outcome.kind === 'skipped') ? [`unknown: ${outcome.reason}`] : []
      case 'finding':
        return (
          outcome.drafts
            // A finding of lower severity than usual does not count.
            .filter(
              (draft) =>
                [severityOfMessage(planned, draft) ?? draft.severity, severityOf(planned, draft)].some(
                  (severity) => severity !== 'info',
                ) || check.severity === 'info',
            )
            .map(({ texts, data }) => renderMessage(texts, [data], nameOf).summary)
        )
      case 'unknown':
      case 'error':
        return [`${target.kind} ${nameOf(target.id)}: ${outcome.error.code} ${outcome.error.message}`]
    }
  })
  const met = reasons.length === 0
  return { met, because: met ? 'it passes' : firstReasons(reasons), hopeless: null }
}
