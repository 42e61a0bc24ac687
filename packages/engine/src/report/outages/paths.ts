import { agree, counted, facts, list, type Outage, type Snapshot, valueOf } from '@restate-preflight/core'
import { type BrokenPath, isWithoutNodes } from '@restate-preflight/core/host'
import { ingressNames } from '../scope/calls.ts'
import type { Wording } from './outage-report.ts'

/** The first path on which probes get no answer, with the ingresses that work, and the other paths. */
export const brokenPathsWording = (
  { problem, path }: { readonly problem: string; readonly path: BrokenPath },
  outages: readonly Outage[],
  snapshot: Snapshot,
): Wording => {
  const left = outages.length - 2
  const others = [
    ...outages.slice(1, 2).map((other) => other.problem),
    ...(left > 0 ? [`${counted(left, 'more path')} ${agree(left, 'is', 'are')} broken`] : []),
  ]
  return {
    problem,
    effect: [effectOf(path, snapshot), ...(others.length === 0 ? [] : [`Also, ${list(others)}.`])].join(' '),
    nodes: [...new Set(outages.flatMap(({ nodes }) => nodes))],
  }
}

/** The ingresses that refuse calls, and those that work. */
export const refusalWording = (
  { problem }: Outage,
  outages: readonly Outage[],
  snapshot: Snapshot,
): Wording => {
  const { ingresses = [] } = valueOf(snapshot, facts.probes) ?? {}
  const answering = ingresses.filter(({ answered }) => answered.length > 0)
  const working = answering.filter(({ refusedWith }) => refusedWith === undefined)
  return {
    problem,
    effect: [
      ...outages.slice(1, 3).map((other) => `Also, ${other.problem}.`),
      working.length === 0
        ? `No ingress that was tried accepts ${answering.length > 0 ? 'all ' : ''}calls.`
        : `Calls through ${ingressNames(working, snapshot)} are accepted.`,
    ].join(' '),
    nodes: outages.flatMap(({ nodes }) => nodes),
  }
}

const effectOf = (path: BrokenPath, snapshot: Snapshot): string => {
  const { length } = path.partitions
  const { ingresses = [], partitions = [] } = valueOf(snapshot, facts.probes) ?? {}
  const total = valueOf(snapshot, facts.partitionTable)?.partitions.length ?? partitions.length
  if (path.part === 'partition')
    return length < total || isWithoutNodes(snapshot)
      ? `Calls to ${agree(length, 'its', 'their')} keys wait.`
      : 'All calls wait.'
  const own = ingresses.filter(({ node }) => node === path.ingress)
  if (length === 0) return `The port of ${ingressNames(own, snapshot)} accepts connections, but stays silent.`
  const working = ingresses.filter(({ answered }) => path.partitions.every((id) => answered.includes(id)))
  return [
    `${length} of ${counted(total, 'partition')} ${agree(length, 'does', 'do')} not answer through ${ingressNames(own, snapshot)}.`,
    ...(working.length === 0
      ? []
      : [`${agree(length, 'It answers', 'They answer')} through ${ingressNames(working, snapshot)}.`]),
  ].join(' ')
}
