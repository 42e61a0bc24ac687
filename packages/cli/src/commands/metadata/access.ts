import type { MetadataReader, ReaderNode } from '@restate-preflight/cluster'
import { derived, nodeNames, PreflightError, type ErrorRecord, type Snapshot } from '@restate-preflight/core'
import { actionsFor, lifecycleOf, type MetadataNode } from '@restate-preflight/core/host'

/**
 * Finds a node by ID, name or address. Undefined if no node answers, so that the nodes of the cluster are unknown. `because` is put before the
 * error message.
 * @throws PreflightError RP1010 if there is no such node.
 */
export const nodeNamed = (reader: MetadataReader, word: string, because = ''): ReaderNode | undefined => {
  const node = reader.find(word)
  if (node !== undefined || reader.silence !== null) return node
  const known = reader.nodes.map((node) => nodeNames([node])(node.key)).join(', ')
  throw new PreflightError(
    'RP1010',
    `${because}"${word}" is not a node of the cluster; its nodes are ${known}`,
    {
      target: word,
    },
  )
}

/** The error with the advice for the current state of the cluster. */
export const advised = (error: ErrorRecord, { snapshot }: Pick<MetadataReader, 'snapshot'>): ErrorRecord => ({
  ...error,
  actions: actionsFor(error, { cluster: stateOf(snapshot) }),
})

/** Computed once, because each of 65,535 epoch keys can have an error. */
const stateOf = derived((snapshot: Snapshot) => lifecycleOf(snapshot).state)

/** A node as reports show it. */
export const describeNode = ({ key, name, address }: MetadataNode): MetadataNode => ({ key, name, address })
