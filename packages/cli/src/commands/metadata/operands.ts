import { statSync } from 'node:fs'
import type { MetadataReader } from '@restate-preflight/cluster'
import {
  clusterSubject,
  errorRecord,
  type ErrorRecord,
  facts,
  nodeNames,
  PreflightError,
  type Snapshot,
} from '@restate-preflight/core'
import { cachedKeys } from '@restate-preflight/core/helpers'
import { errorCodes, formatUtcSecond } from '@restate-preflight/core/host'
import { epochKey } from '@restate-preflight/core/model'
import { type ComparedRun, contentsOfSnapshot, readRegistry } from '@restate-preflight/engine'
import { readRecording } from '../../connect/source.ts'
import { nodeNamed } from './access.ts'
import { contentsIn, type PlaceContents } from './contents.ts'
import { readKeys } from './read-keys.ts'

/** One side of a comparison. */
export type Operand =
  | { readonly kind: 'store' }
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'cache'; readonly node: string }

/**
 * Parses an operand: `store`, a saved snapshot, or a node.
 * @throws PreflightError RP1201 if the operand looks like a file that does not exist.
 */
export const parseOperand = (word: string): Operand => {
  if (word === 'store') return { kind: 'store' }
  if (isFile(word)) return { kind: 'file', path: word }
  if (!isWrittenAsFile(word)) return { kind: 'cache', node: word }
  throw new PreflightError('RP1201', `There is no snapshot file "${word}".`, {
    target: word,
    fix: 'Check the path. For a node, use its ID, name or address. For the store, use "store".',
  })
}

const isWrittenAsFile = (word: string): boolean =>
  /\.json(?:\.gz)?$/i.test(word) || (/[\\/]./.test(word) && !/^(?:https?|unix):/i.test(word))

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true

export interface OperandContents extends PlaceContents {
  /** A description for people. */
  readonly name: string
  /** A snapshot does not hold the content of schema_registry, but what the Admin API shows of it. */
  readonly registry?: ComparedRun['registry']
}

/** The keys that could not be read when the snapshot was taken, with the errors. */
const unreadIn = ({ facts: found }: Snapshot): ReadonlyMap<string, ErrorRecord> => {
  const keys = [
    ['nodes_config', found[facts.nodesConfiguration.id]?.[clusterSubject]],
    ['partition_table', found[facts.partitionTable.id]?.[clusterSubject]],
    ['bifrost_config', found[facts.logs.id]?.[clusterSubject]],
    ...Object.entries(found[facts.epoch.id] ?? {}).map(([id, fact]) => [epochKey(Number(id)), fact] as const),
  ] as const
  return new Map(
    keys.flatMap(([key, fact]) =>
      // RP4004: the key does not exist yet.
      fact?.status === 'unavailable' && fact.error.code !== errorCodes.serviceNotReady
        ? [[key, fact.error]]
        : [],
    ),
  )
}

/**
 * Reads the contents of an operand. `reader` is required for everything except files.
 * @throws PreflightError RP1010 for an unknown node, RP1201 to RP1204 for a file that is not a snapshot.
 */
export const readOperand = async (
  operand: Operand,
  reader: MetadataReader | null,
  keys: readonly string[],
  redact: boolean,
): Promise<OperandContents> => {
  const isWanted = (key: string) => keys.length === 0 || keys.includes(key)
  if (operand.kind === 'file') {
    const recording = await readRecording(operand.path)
    const name = `the snapshot ${operand.path} from ${formatUtcSecond(recording.takenAt)}`
    const contents = [...contentsOfSnapshot(recording)].filter(([key]) => isWanted(key))
    const unread = [...unreadIn(recording)].filter(([key]) => isWanted(key))
    const registry = isWanted('schema_registry') ? readRegistry(recording) : undefined
    return { name, contents: new Map(contents), unread: new Map(unread), registry }
  }
  if (reader === null) throw new Error('only files can be compared without a reader')
  if (operand.kind === 'store') {
    return { name: 'the store', ...contentsIn(await readKeys(reader, keys), redact) }
  }
  const node = nodeNamed(reader, operand.node, 'there is no such file, and ')
  const cached = cachedKeys.filter(isWanted)
  if (node === undefined) {
    const error = reader.silence ?? errorRecord('RP6004')
    return {
      name: `the cache of ${operand.node}`,
      contents: new Map(),
      unread: new Map(cached.map((key) => [key, error])),
    }
  }
  const reads = await Promise.all(cached.map((key) => reader.read({ key, at: 'cached', node: node.key })))
  return { name: `the cache of ${nodeNames([node])(node.key)}`, ...contentsIn(reads, redact) }
}
