import { facts, nodeKey, nodeName, type Snapshot, valueOf } from '@restate-preflight/core'
import { unknownNodeText } from '@restate-preflight/engine'
import { choicesText } from '@restate-preflight/engine/parts'

/** Nodes as users name them. */
export interface NodeWords {
  /** Names, IDs or addresses. A word can contain several, separated by commas. */
  readonly names: readonly string[]
  /** A region, or a region and a zone. */
  readonly zone?: string | undefined
  /** A Kubernetes node, which stands for the nodes whose pods run on it. There may be none. */
  readonly kubeNode?: string | undefined
}

/** The nodes that words stand for. */
export interface NamedNodes {
  /** Plain node IDs. */
  readonly nodes: ReadonlySet<number>
  /** A sentence for each word that could also mean another node. */
  readonly ambiguities: readonly string[]
}

/**
 * The plain IDs of these nodes, or an error message if a word matches no node. Without the nodes configuration, such words are left out: it
 * is unknown which nodes exist.
 */
export const nodesNamed = (
  snapshot: Snapshot,
  { names, zone, kubeNode }: NodeWords,
): NamedNodes | { readonly problem: string; readonly unknownNode?: string } => {
  const configured = valueOf(snapshot, facts.nodesConfiguration)?.nodes
  const known = knownNodes(snapshot)
  const words = [...new Set(names.flatMap((word) => singleWords(word, known)))]
  const pods = valueOf(snapshot, facts.pods)?.pods
  const hosted = (pods ?? []).flatMap((pod) => (pod.kubeNode === kubeNode ? (pod.node ?? []) : []))
  const hostedIds = known.flatMap(({ id, plainId }) => (hosted.includes(id) ? plainId : []))
  const nodes = nodesMatching(snapshot, words).union(new Set(hostedIds))
  const ambiguities = words.flatMap((word) => ambiguityOf(word, known) ?? [])
  if (configured === undefined) return { nodes, ambiguities }
  const unknown = words.find((word) => nodeNamed(word, known) === undefined)
  if (unknown !== undefined) {
    const all = known.map(({ id, name }) => name ?? id)
    return { problem: unknownNodeText(unknown, all), unknownNode: unknown }
  }
  if (kubeNode !== undefined && pods === undefined)
    return { problem: `The nodes on ${kubeNode} are unknown, because the pods could not be read.` }
  if (zone === undefined) return { nodes, ambiguities }
  const inZone = configured.filter(({ location }) => location === zone || location.startsWith(`${zone}.`))
  if (inZone.length === 0)
    return {
      problem: `Unknown location "${zone}". ${choicesText('locations', configured.map(({ location }) => location).filter(Boolean))}`,
    }
  return { nodes: nodes.union(new Set(inZone.map(({ id }) => id))), ambiguities }
}

/** The plain IDs of the nodes with these names, IDs or addresses. Other words are ignored. */
export const nodesMatching = (snapshot: Snapshot, words: readonly string[]): ReadonlySet<number> => {
  const known = knownNodes(snapshot)
  return new Set(words.flatMap((word) => nodeNamed(word, known)?.plainId ?? []))
}

interface KnownNode {
  readonly id: string
  readonly plainId: number
  readonly name: string | null
  readonly address: string
}

const knownNodes = ({ nodes }: Snapshot): readonly KnownNode[] =>
  nodes.flatMap(({ id, name, address }) =>
    id === null ? [] : [{ id: nodeKey(id), plainId: id, name, address }],
  )

/** A name can contain a comma. A word without any name stays, so that it is reported and does not ask about no node at all. */
const singleWords = (word: string, known: readonly KnownNode[]): readonly string[] => {
  const parts = word.split(',').flatMap((part) => part.trim() || [])
  return parts.length === 0 || nodeNamed(word, known) !== undefined ? [word] : parts
}

/** Names come first, and IDs need their capital N: the node named n2 need not be N2. */
const nodeNamed = (word: string, known: readonly KnownNode[]): KnownNode | undefined =>
  known.find(({ name }) => name === word) ??
  known.find(({ id, address }) => id === word || hostOf(address) === hostOf(word))

/** A name such as n2 is not taken for a misspelled ID, because half of all questions would then get a warning. */
const ambiguityOf = (word: string, known: readonly KnownNode[]): string | null => {
  const node = nodeNamed(word, known)
  const other = known.find(
    (each) => each !== node && (each.id === word || each.name?.toLowerCase() === word.toLowerCase()),
  )
  if (node === undefined || other === undefined) return null
  const kind = node.name === word ? 'name' : 'ID'
  return `"${word}" is the ${kind} of ${nodeName(node)}. If you mean ${nodeName(other)}, write ${other.name ?? other.address}.`
}

/** `10.0.0.1:5122` of `http://10.0.0.1:5122/`. */
const hostOf = (address: string): string => address.replace(/^[a-z]+:\/\//u, '').replace(/\/$/u, '')
