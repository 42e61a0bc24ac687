/**
 * Which calls do not get through, according to probes, and which part of their path is broken.
 * @packageDocumentation
 */

import { derived } from '../facts/derived.ts'
import type { CallProbes, IngressProbes, NodesConfiguration } from '../model/index.ts'
import type { BrokenPath, PathWithoutNodes } from '../model/broken-path.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import { agree, counted, type NameOf } from '../words/words.ts'

/** Explains each unanswered probe by one broken part. Partitions come first, then ingresses, then links. */
export const brokenPaths = derived(({ partitions, ingresses }: CallProbes): readonly BrokenPath[] => {
  const leaders = new Map(partitions.map(({ id, node }) => [id, node]))
  const leaderOf = (partition: number) => leaders.get(partition) ?? null
  const tried = ingresses.filter(hasResults)
  const answered = new Set(tried.flatMap((ingress) => ingress.answered))
  const working = new Set([...answered].map(leaderOf))
  const paths = tried.flatMap(({ node: ingress, ...results }) => {
    const reached = new Set(results.answered.map(leaderOf))
    const own = [...Map.groupBy(results.unanswered, leaderOf)].flatMap(
      ([leader, ids]): PathWithoutNodes[] => {
        const isCutOff =
          leader !== null && !reached.has(leader) && (working.has(leader) || tried.length === 1)
        if (isCutOff && ingress !== null && ingress !== leader)
          return [{ part: 'link', ingress, leader, partitions: ids }]
        return ids.map((id) =>
          answered.has(id)
            ? { part: 'ingress', ingress, partitions: [id] }
            : { part: 'partition', leader, partitions: [id] },
        )
      },
    )
    const isUseless = reached.size === 0 && own.filter(({ part }) => part !== 'partition').length > 1
    return isUseless ? [{ part: 'ingress', ingress, partitions: results.unanswered } as const] : own
  })
  const silent = ingresses
    .filter(({ isSilent }) => isSilent)
    .map(({ node }): PathWithoutNodes => ({ part: 'ingress', ingress: node, partitions: [] }))
  return merged([...paths, ...silent])
})

/** `calls through n2 (N2) do not reach n3 (N3)`. `total` is the number of partitions in the cluster, if it is known. */
export const brokenPathText = (path: BrokenPath, nameOf: NameOf, total: number | undefined): string => {
  switch (path.part) {
    case 'link':
      return `calls through ${nameOf(path.ingress)} do not reach ${nameOf(path.leader)}`
    case 'ingress':
      return `calls through ${nameOf(path.ingress ?? 'the configured ingress')} get no answer`
    case 'partition': {
      if (total === undefined) return `partition ${path.partitions.join(', ')} does not answer`
      const { length } = path.partitions
      const led = path.leader === null ? '' : `, led by ${nameOf(path.leader)},`
      return `${length} of ${counted(total, 'partition')}${led} ${agree(length, 'does', 'do')} not answer`
    }
  }
}

/** Whether any probe through this ingress has a result. */
export const hasResults = ({ answered, unanswered }: IngressProbes): boolean =>
  answered.length + unanswered.length > 0

/** Whether the ingress has shown what happens to calls. A refusal or silence shows it too. */
export const wasExamined = (ingress: IngressProbes): boolean =>
  hasResults(ingress) || ingress.refusedWith !== undefined || ingress.isSilent === true

/** The keys of the nodes that accept calls, according to their roles. */
export const ingressNodes = ({ nodes }: NodesConfiguration): readonly string[] =>
  nodes.filter(({ roles }) => roles.includes('http-ingress')).map(({ id }) => nodeKey(id))

const order = { partition: 0, ingress: 1, link: 2 }

const nodesOf = (path: PathWithoutNodes): readonly string[] =>
  ['ingress' in path ? path.ingress : null, 'leader' in path ? path.leader : null].filter(
    (node) => node !== null,
  )

const keyOf = (path: PathWithoutNodes): string => [order[path.part], ...nodesOf(path)].join(' ')

/** One entry for each broken part, in a stable order. */
const merged = (paths: readonly PathWithoutNodes[]): readonly BrokenPath[] =>
  [...Map.groupBy(paths, keyOf)]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, same]) => {
      const partitions = [...new Set(same.flatMap((path) => path.partitions))].toSorted((a, b) => a - b)
      return same.slice(0, 1).map((path) => ({ ...path, partitions, nodes: nodesOf(path) }))
    })
