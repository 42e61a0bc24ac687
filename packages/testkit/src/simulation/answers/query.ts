import { queryColumns, type QueryName, type ResponseOf, type rpcs } from '@restate-preflight/wire'
import { tableFromArrays, tableToIPC, utf8 } from '@uwdata/flechette'
import { gossipOf } from '../model/gossip.ts'
import { hear, isAlive, processOf, reaches } from '../model/questions.ts'
import type { ClusterModel, NodeModel, RegisteredNodeBody } from '../model/state.ts'
import { codes, messagesResponse, type NodeResponse, refusal } from './answer.ts'
import { furtherSettings, settingsOf } from './settings.ts'

type Response = Omit<ResponseOf<typeof rpcs.query>, '_unknownFields'>
type Warning = Response['warnings'][number]

/** The result of a predefined query on an admin node, for the nodes that it knows. */
export const queryResponseOf = (
  name: QueryName,
  model: ClusterModel,
  admin: NodeModel,
): NodeResponse<Response> => {
  if (name === 'nodes') {
    return table(
      name,
      // The table does not contain the state `suspect`.
      gossipOf(model, admin).map((seen) => [keyOf(seen), seen.state === 'alive' ? 'alive' : 'dead']),
    )
  }
  if (admin.version === '1.6.2') {
    const missing = name === 'config' || name === 'allConfig' ? 'config' : 'loglet_workers'
    return refusal(codes.internal, `Error during planning: table 'restate.public.${missing}' not found`)
  }
  if (name === 'loglets') {
    // Nothing is ever trimmed.
    const logs = admin.cache.logs?.logs ?? []
    return table(
      name,
      logs.flatMap(({ id, chain }) => chain.map(({ index }) => [`${id}_${index}`, '0'])),
    )
  }
  return name === 'tails' ? tails(model, admin) : settings(name, model, admin)
}

/** The type of `name` makes the compiler ask for the answer to a new query. */
const settings = (
  name: 'config' | 'allConfig',
  model: ClusterModel,
  admin: NodeModel,
): NodeResponse<Response> => {
  const asked = (admin.cache.nodes?.nodes ?? []).map((entry) => ({
    entry,
    answer: scanned(model, admin, entry),
  }))
  return table(
    name,
    asked.flatMap(({ entry, answer }) =>
      typeof answer === 'string'
        ? []
        : [...answer, ...(name === 'allConfig' ? furtherSettings : [])].map(([key, value]) => [
            keyOf(entry),
            key,
            value,
          ]),
    ),
    asked.flatMap(({ entry, answer }) =>
      typeof answer === 'string' ? { nodeId: keyOf(entry), message: answer } : [],
    ),
  )
}

/** No records are appended, so all log servers that the admin node reaches have the same tail. */
const tails = (model: ClusterModel, admin: NodeModel): NodeResponse<Response> => {
  const unreached = (admin.cache.nodes?.nodes ?? []).flatMap((entry) => {
    const answer = scanned(model, admin, entry)
    return typeof answer === 'string' ? { nodeId: keyOf(entry), message: answer } : []
  })
  const rows = (admin.cache.logs?.logs ?? []).flatMap(({ id, chain }) => {
    const last = chain.at(-1)
    if (last === undefined) return []
    return last.nodeset
      .map((node) => keyOf({ id: node }))
      .filter((node) => !unreached.some(({ nodeId }) => nodeId === node))
      .map((node): Row => [`${id}_${last.index}`, node, '2', '2', 'false', '0'])
  })
  return table('tails', rows, unreached)
}

/** All rows are in one message. Another one ends the stream and contains the warnings. */
const table = (
  name: QueryName,
  rows: readonly Row[],
  unreached: readonly Warning[] = [],
): NodeResponse<Response> => {
  const { batch, end } = encodeTextTable(queryColumns[name], rows)
  return messagesResponse([
    { encoded: batch, warnings: [] },
    { encoded: end, warnings: [...unreached] },
  ])
}

const keyOf = ({ id }: { readonly id: number }): string => `N${id}`

/** The settings that a node returns to the admin node, or the error. */
const scanned = (
  model: ClusterModel,
  admin: NodeModel,
  entry: RegisteredNodeBody,
): ReturnType<typeof settingsOf> | string => {
  const node = processOf(model, entry)
  if (node === undefined || !isAlive(node) || !hear(admin, node)) return warnings.throttled
  if (!reaches(admin, node)) return warnings.refused
  return node.version === '1.6.2' ? warnings.withoutTable : settingsOf(model, node)
}

const warnings = {
  /** The node was silent before, because admin nodes contact all nodes continuously. */
  throttled: 'External error: connect throttled; 1.5s left in throttling window',
  /** Each gossip message of a node causes a new connection attempt. */
  refused: 'External error: handshake failed: tcp connect error',
  withoutTable:
    'Internal error: Unable to open a remote scanner.\n' +
    "This issue was likely caused by a bug in DataFusion's code. Please help us to resolve this by filing a bug report in our " +
    'issue tracker: https://github.com/apache/datafusion/issues',
} as const

/** A row of a text table, with a value for each column. */
type Row = readonly string[]

/** Encodes a text table as an Arrow IPC stream: the schema, all rows, and the end marker. */
const encodeTextTable = (
  columns: readonly string[],
  rows: readonly Row[],
): { readonly batch: Uint8Array; readonly end: Uint8Array } => {
  const values = Object.fromEntries(columns.map((name, index) => [name, rows.map((row) => row[index])]))
  const types = Object.fromEntries(columns.map((name) => [name, utf8()]))
  const stream = tableToIPC(tableFromArrays(values, { types }), { format: 'stream' })
  if (stream === null) throw new Error('what is encoded to memory is there')
  return { batch: stream.subarray(0, -endBytes), end: stream.subarray(-endBytes) }
}

/** The end marker, a message without content. */
const endBytes = 8
