import { counted, factOf, facts, list, nodeNames, valueOf, type Snapshot } from '@restate-preflight/core'
import {
  type BrokenPath,
  brokenPaths,
  brokenPathText,
  hasResults,
  ingressNodes,
  isDown,
  listNodes,
} from '@restate-preflight/core/host'
import type { CallProbes, IngressProbes } from '@restate-preflight/core/model'
import type { JudgedCheck } from '../judged-check.ts'
import { type Examination, type Failure, notExamined, type Observations } from './examination.ts'
import { stalledLogsFailure } from './stalled-logs.ts'

/** What the probes and the log servers show about the path of a call. */
export const examineCalls = (observations: Observations): Examination => {
  const probed = examineProbes(observations)
  const failure = probed.failure ?? stalledLogsFailure(observations.snapshot)
  return failure === undefined ? probed : { scope: probed.scope, failure }
}

const examineProbes = ({ snapshot, checks }: Observations): Examination => {
  const fact = factOf(snapshot, facts.probes)
  const tried = fact.status === 'collected' ? fact.value.ingresses.filter(hasResults) : []
  if (fact.status === 'unavailable' || tried.length === 0) {
    const failure = withoutIngress(snapshot)
    if (failure !== undefined) return { ...notExamined(failure.problem), failure }
    if (fact.status === 'collected')
      return notExamined(reasonsOf(fact.value.ingresses) || 'nothing could be tried')
    return notExamined(fact.error.code === 'RP6003' ? 'no ingress was tried' : fact.error.message)
  }
  const total = valueOf(snapshot, facts.partitionTable)?.partitions.length ?? fact.value.partitions.length
  const leftOut = leftOutOf(fact.value, snapshot)
  const scope = { status: 'examined', ...(leftOut !== '' && { leftOut }) } as const
  const paths = areGone(checks) ? [] : brokenPaths(fact.value)
  const [first] = paths
  return first === undefined
    ? { scope, summary: summaryOf(tried, total) }
    : { scope, failure: failureOf(first, { paths, tried, total, snapshot }) }
}

const withoutIngress = (snapshot: Snapshot): Failure | undefined => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  if (configuration === undefined) return undefined
  const nodes = ingressNodes(configuration)
  if (nodes.length === 0)
    return { problem: 'no node has the http-ingress role', effect: 'All calls over HTTP are refused.' }
  return nodes.every((node) => isDown(factOf(snapshot, facts.ident, node)))
    ? { problem: 'no ingress is running', effect: 'All calls over HTTP fail.', nodes }
    : undefined
}

/** Whether the checks of the probes had findings, and a re-check has found none of them again. */
const areGone = (checks: readonly JudgedCheck[]): boolean => {
  const drafts = checks
    .filter(({ check }) => Object.values(check.facts).some(({ id }) => id === facts.probes.id))
    .flatMap(({ judgements }) => judgements)
    .flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
  return drafts.length > 0 && drafts.every(({ confirmation }) => confirmation === 'transient')
}

const maxListed = 3

const reasonsOf = (ingresses: readonly IngressProbes[]): string => {
  const reasons = [...new Set(ingresses.flatMap(({ error }) => error?.message ?? []))]
  const left = reasons.length - maxListed
  return list([...reasons.slice(0, maxListed), ...(left > 0 ? [`${left} more`] : [])])
}

const leftOutOf = ({ ingresses, leftOut }: CallProbes, snapshot: Snapshot): string => {
  const failed = ingresses.filter(({ error }) => error !== null)
  const beyond = [
    ...(leftOut.partitions > 0 ? [counted(leftOut.partitions, 'partition')] : []),
    ...(leftOut.links > 0 ? [`${counted(leftOut.links, 'link')} from an ingress to a leader`] : []),
  ]
  const which = failed.some(hasResults) ? 'Some calls' : 'Calls'
  return [
    ...(failed.length === 0
      ? []
      : [`${which} through ${namesOf(failed, snapshot)} were not tried, because ${reasonsOf(failed)}.`]),
    ...(beyond.length === 0 ? [] : [`The limit for probes left out ${list(beyond)}.`]),
  ].join(' ')
}

const summaryOf = (tried: readonly IngressProbes[], total: number): string => {
  const count = new Set(tried.flatMap(({ answered, unanswered }) => [...answered, ...unanswered])).size
  const who =
    count < total
      ? `${count} of ${total} partitions`
      : (['The only partition', 'Both partitions'][total - 1] ?? `All ${total} partitions`)
  const through = tried.length === 1 ? '1 ingress' : `${tried.length} ingresses`
  return `${who} ${count === 1 ? 'answers' : 'answer'} through ${through}.`
}

interface Probed {
  readonly paths: readonly BrokenPath[]
  readonly tried: readonly IngressProbes[]
  readonly total: number
  readonly snapshot: Snapshot
}

const failureOf = (path: BrokenPath, probed: Probed): Failure => {
  const { paths, snapshot, total } = probed
  const nameOf = nodeNames(snapshot.nodes)
  const others = paths.slice(1, 2).map((other) => brokenPathText(other, nameOf, total))
  const rest =
    paths.length > 2
      ? [`${counted(paths.length - 2, 'more path')} ${paths.length === 3 ? 'is' : 'are'} broken`]
      : []
  return {
    problem: brokenPathText(path, nameOf, total),
    effect: [
      effectOf(path, probed),
      ...(others.length === 0 ? [] : [`Also, ${list([...others, ...rest])}.`]),
    ].join(' '),
    nodes: [...new Set(paths.flatMap(({ nodes }) => nodes))],
  }
}

const effectOf = (path: BrokenPath, { tried, total, snapshot }: Probed): string => {
  const { length } = path.partitions
  if (path.part === 'partition')
    return length < total ? `Calls to ${length === 1 ? 'its' : 'their'} keys wait.` : 'All calls wait.'
  const own = tried.filter(({ node }) => node === path.ingress)
  const working = tried.filter(({ answered }) => path.partitions.every((id) => answered.includes(id)))
  return [
    `${length} of ${counted(total, 'partition')} ${length === 1 ? 'does' : 'do'} not answer through ${namesOf(own, snapshot)}.`,
    ...(working.length === 0
      ? []
      : [`${length === 1 ? 'It answers' : 'They answer'} through ${namesOf(working, snapshot)}.`]),
  ].join(' ')
}

const namesOf = (ingresses: readonly IngressProbes[], { nodes }: Snapshot): string =>
  ingresses.length > maxListed
    ? `${ingresses.length} ingresses`
    : listNodes(
        ingresses.map(({ node }) => node ?? 'the configured ingress'),
        nodeNames(nodes),
      )
