import { facts, nodeKey, nodeNames, valueOf } from '@restate-preflight/core'
import { draftOf, toAction } from '@restate-preflight/core/host'
import type { UnfinishedFinding } from '../finish-steps.ts'
import type { Clue, ClueSearch } from './clue.ts'
import { failedDownloads, proxyToServices } from './failing-path.ts'
import { emptiedNodes, leftInOldStore, sharedAddresses, unregisteredChanges } from './registration.ts'
import { weakNodes } from './weak-nodes.ts'

/** Adds what is unusual about the nodes of a finding, or about the path that fails. It never changes whether a finding counts. */
export const withClues = (
  { finding, steps }: UnfinishedFinding,
  seen: Pick<ClueSearch, 'snapshot' | 'reads' | 'lifecycle'>,
): UnfinishedFinding => {
  const { snapshot } = seen
  const searches = searchesByCheck.get(finding.check)
  if (searches === undefined) return { finding, steps }
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const targets = new Set(finding.targets.flatMap(({ kind, id }) => (kind === 'node' ? id : [])))
  const nodes = registered.filter(({ id }) => targets.has(nodeKey(id)))
  const nameOf = nodeNames(snapshot.nodes)
  const clues = searches
    .flatMap((search) => search({ ...seen, finding, registered, nodes, nameOf }))
    .slice(0, maxClues)
  const first = clues
    .flatMap((clue) => clue.steps ?? [])
    .map((step) => ({ action: toAction(step), tasks: draftOf(step).tasks, nodes: undefined }))
  return {
    finding: {
      ...finding,
      details: [finding.details, ...clues.map(({ details }) => details)].join(' ').trim(),
      impact: clues.find(({ impact }) => impact !== undefined)?.impact ?? finding.impact,
    },
    steps: [...first, ...steps],
  }
}

const maxClues = 3

const searchesByCheck = new Map<string, readonly ((search: ClueSearch) => readonly Clue[])[]>([
  ['health/node-alive', [emptiedNodes, leftInOldStore, sharedAddresses, unregisteredChanges]],
  ['health/advertised-address-reachable', [sharedAddresses, unregisteredChanges]],
  ['health/log-storage-intact', [unregisteredChanges]],
  ['health/roles-ready', [unregisteredChanges]],
  ['consistency/generation-current', [unregisteredChanges]],
  ['consistency/replicas-run', [failedDownloads]],
  ['health/partitions-not-blocked', [failedDownloads]],
  ['services/calls-succeed', [weakNodes]],
  ['services/deployments-answer', [proxyToServices]],
])
