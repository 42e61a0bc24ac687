import { nodeKey, type Severity, type TargetKind } from '@restate-preflight/core'
import type {
  EpochMetadata,
  Logs,
  MetadataServerView,
  NodesConfiguration,
  Segment,
} from '@restate-preflight/core/model'

/** One way in which the cluster uses nodes, for example in the replica sets of partitions. */
interface NodeUse<Message extends string = string> {
  readonly message: Message
  readonly severity: Severity
  /** The kind of the places; null if they are not targets. */
  readonly kind: TargetKind | null
  readonly places: readonly (readonly [place: string, nodes: readonly number[]])[]
}

const use = <const Message extends string>(
  message: Message,
  severity: Severity,
  kind: NodeUse['kind'],
  places: NodeUse['places'],
): NodeUse<Message> => ({ message, severity, kind, places })

/**
 * All uses of nodes. A recorded leader only counts if no other node leads. It is less severe, because another node may take over, and so is a
 * sequencer, because the next write replaces it.
 */
export const usesOfNodes = (
  epochs: ReadonlyMap<string, EpochMetadata | null>,
  { logs }: Logs,
  members: MetadataServerView['configuration'] | undefined,
  /** Partition → plain ID of the node that leads it now. */
  leaders: ReadonlyMap<number, number | null> | null,
) => {
  const placed = [...epochs].flatMap(([id, epoch]) => (epoch === null ? [] : [{ ...epoch, id }]))
  const chains = logs.map(({ id, chain }) => [String(id), chain] as const)
  return [
    use(
      'in-replica-set',
      'critical',
      'partition',
      placed.map(({ id, current, next }) => [id, [...current.replicaSet, ...(next?.replicaSet ?? [])]]),
    ),
    use(
      'in-nodeset',
      'critical',
      'log',
      chains.map(([id, chain]) => [id, chain.flatMap(nodesetOf)]),
    ),
    use(
      'in-metadata-store',
      'high',
      null,
      members == null ? [] : [[`version ${members.version}`, Object.keys(members.members).map(Number)]],
    ),
    use(
      'is-leader',
      'medium',
      'partition',
      placed.map(({ id, leader }) => {
        const recorded = leader?.nodeId.id
        const isReplaced = (leaders?.get(Number(id)) ?? recorded) !== recorded
        return [id, recorded === undefined || isReplaced ? [] : [recorded]]
      }),
    ),
    use(
      'is-sequencer',
      'info',
      'log',
      chains.map(([id, chain]) => [id, chain.slice(-1).flatMap(sequencerOf)]),
    ),
  ]
}

/** The nodes in these places that are not registered, with the places. */
export const strangersIn = (places: NodeUse['places'], { nodes, tombstones }: NodesConfiguration) => {
  const registered = new Set(nodes.map(({ id }) => id))
  const used = new Set(places.flatMap(([, ids]) => ids))
  return [...used.difference(registered)]
    .sort((a, b) => a - b)
    .map((id) => ({
      node: nodeKey(id),
      status: tombstones.includes(id) ? 'no longer registered' : 'not registered',
      places: places.flatMap(([place, ids]) => (ids.includes(id) ? [place] : [])),
    }))
}

const nodesetOf = ({ loglet }: Segment): readonly number[] =>
  loglet.kind === 'replicated' ? loglet.nodeset : []

const sequencerOf = ({ loglet }: Segment): readonly number[] =>
  loglet.kind === 'replicated' ? [loglet.sequencer.id] : []
