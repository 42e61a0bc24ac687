import type { ReaderNode, MetadataReader } from '@restate-preflight/cluster'
import { nodeKey, type ErrorRecord } from '@restate-preflight/core'
import { isCachedKey } from '@restate-preflight/core/helpers'
import { errorCodes, type VersionCell } from '@restate-preflight/core/host'
import {
  cachedVersionOf,
  compareVersions,
  type MetadataVersionsReport,
  type RaftMemberRow,
  reportSchemaVersion,
  type VersionRow,
} from '@restate-preflight/engine'
import { advised, describeNode } from './access.ts'

/** Asks each node what it has cached, and then the store for the version of each key through each node. */
export const versionsReport = async (
  reader: MetadataReader,
  keys: readonly string[],
  takenAt: string,
): Promise<MetadataVersionsReport> => {
  const nodes = await reader.nodesNow()
  const rows = await Promise.all(
    keys.map(async (key) =>
      compareVersions({
        key,
        cached: Object.fromEntries(nodes.map((node) => [node.key, cachedCell(key, node)])),
        through: Object.fromEntries(
          await Promise.all(
            reader.nodes.map(async (node) => [node.key, await reader.version(key, node.key)] as const),
          ),
        ),
      }),
    ),
  )
  const error = reader.silence ?? storeError(rows, reader)
  return {
    schemaVersion: reportSchemaVersion,
    takenAt,
    nodes: reader.nodes.map(describeNode),
    keys: rows,
    members: reader.nodes.flatMap(memberRow),
    error: error === null ? null : advised(error, reader),
    rpcs: reader.rpcs(),
  }
}

/** Why the store cannot be read through any node. An answer is more informative than a timeout. */
const storeError = (rows: readonly VersionRow[], { nodes }: MetadataReader): ErrorRecord | null => {
  if (rows.some(({ storeRead }) => storeRead)) return null
  const answering = nodes.filter(({ error }) => error === null)
  const errors = [...answering, ...nodes].flatMap(({ key }) =>
    rows.flatMap(({ through }) => through[key]?.error ?? []),
  )
  return errors[0] ?? null
}

const cachedCell = (key: string, { ident, error }: ReaderNode): VersionCell => {
  if (ident !== null) return cachedVersionOf(key, ident)
  return error === null || !isCachedKey(key) ? { status: 'none' } : { status: 'unread', error }
}

const memberRow = ({ key, metadataServer }: ReaderNode): readonly RaftMemberRow[] => {
  if (metadataServer === undefined) return []
  const unknown = {
    node: key,
    status: null,
    leader: null,
    term: null,
    applied: null,
    committed: null,
    snapshotIndex: null,
  }
  if ('code' in metadataServer) {
    // Nodes without the role do not have this service.
    return metadataServer.code === errorCodes.notImplemented ? [] : [{ ...unknown, error: metadataServer }]
  }
  const { status, leader, raft, snapshot } = metadataServer
  return [
    {
      node: key,
      status,
      leader: leader === null ? null : nodeKey(leader),
      term: raft?.term ?? null,
      applied: raft?.applied ?? null,
      committed: raft?.committed ?? null,
      snapshotIndex: snapshot?.index ?? null,
      error: null,
    },
  ]
}
