import { type Check, facts, nodeKey, nodeNames, valueOf } from '@restate-preflight/core'
import { draftOf, toAction } from '@restate-preflight/core/host'
import type { UnfinishedFinding } from '../finish-steps.ts'
import type { Clue, ClueSearch } from './clue.ts'
import { failedDownloads, proxyToServices } from './failing-path.ts'
import { emptiedNodes, leftInOldStore, sharedAddresses, unregisteredChanges } from './registration.ts'
import { weakNodes } from './weak-nodes.ts'

/** Adds what is unusual about the nodes of a finding, or about the path that fails. It never changes whether a finding counts. */
export const withClues = (
  { finding, steps }: UnfinishedFinding,
  kinds: Check['clues'],
  seen: Pick<ClueSearch, 'snapshot' | 'reads' | 'lifecycle'>,
): UnfinishedFinding => {
  const { snapshot } = seen
  if (kinds.length === 0) return { finding, steps }
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const targets = new Set(finding.targets.flatMap(({ kind, id }) => (kind === 'node' ? id : [])))
  const nodes = registered.filter(({ id }) => targets.has(nodeKey(id)))
  const nameOf = nodeNames(snapshot.nodes)
  const clues = kinds
    .flatMap((kind) => searches[kind]({ ...seen, finding, registered, nodes, nameOf }))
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

const searches: Readonly<Record<Check['clues'][number], (search: ClueSearch) => readonly Clue[]>> = {
  'emptied-node': emptiedNodes,
  'left-in-old-store': leftInOldStore,
  'shared-address': sharedAddresses,
  'unregistered-change': unregisteredChanges,
  'failed-downloads': failedDownloads,
  'weak-nodes': weakNodes,
  'proxy-to-services': proxyToServices,
}
