/**
 * The facts of a run, frozen and serializable. Checks evaluate them.
 * @packageDocumentation
 */

import { errorRecord, PreflightError } from '../error/index.ts'
import { clusterSubject, type Fact, type FactDefinition, type FactValue } from '../facts/fact.ts'
import { facts } from '../facts/facts.ts'
import type { Instant, KubernetesPlace } from '../model/index.ts'
import { nodeNames } from './node-names.ts'
import { isRecord } from '../words/unknown-values.ts'
import { recordingDefect } from './snapshot-shape.ts'

/** The format name in a snapshot file. */
export const snapshotFormat = 'restate-preflight/snapshot'
/** The version of new snapshots. Older versions can also be read. */
export const snapshotSchemaVersion = 1

/**
 * `token`: names are replaced by tokens, and equal names get equal tokens. `drop`: names are replaced by numbers, and texts of
 * servers and operators are removed.
 */
export type Redaction = 'token' | 'drop'

/** How a file was captured. */
export interface CaptureNote {
  readonly tool: { readonly name: string; readonly version: string }
  readonly redaction: 'off' | Redaction
  /**
   * Identifies the key of the tokens. Files with the same key have the same tokens. Null if the key was only used for this file, or
   * if there are no tokens.
   */
  readonly keyId: string | null
  /** IDs of the facts that were left out because the file would be too large. */
  readonly leftOut: readonly string[]
}

/**
 * All data of a run, frozen. A check cannot access anything else. It is plain JSON, so a saved snapshot can be checked again at any
 * time, with the same result.
 */
export interface Snapshot {
  readonly format: typeof snapshotFormat
  readonly schemaVersion: typeof snapshotSchemaVersion
  readonly takenAt: Instant
  readonly endedAt: Instant
  /** The given addresses, normalized. */
  readonly addresses: readonly string[]
  /** The given URL of the Admin API. Without `addresses`, nothing else was read. */
  readonly adminUrl?: string | undefined
  /** Set if the nodes were found through Kubernetes. `addresses` are then those of the pods. */
  readonly kubernetes?: KubernetesPlace | undefined
  /** All nodes that are registered or that answered, sorted by ID, then by address. */
  readonly nodes: readonly NodeEntry[]
  /** Fact id → subject → fact. */
  readonly facts: { readonly [factId: string]: { readonly [subject: string]: Fact<unknown> } }
  /** Facts of the earlier snapshot that this one is compared with. A recording has only those that its checks asked for. */
  readonly previous?: Snapshot['facts'] | undefined
  readonly cost: SnapshotCost
}

/** A node of a snapshot. */
export interface NodeEntry {
  /** `N3` for a node with an ID, or else its address. Used for subjects and targets. */
  readonly key: string
  readonly id: number | null
  readonly name: string | null
  /** The address through which the facts of this node were read, or should have been. */
  readonly address: string
  /** Whether the node is in nodes_config. */
  readonly registered: boolean
}

/** The cost of a snapshot for the cluster. */
export interface SnapshotCost {
  readonly rpcs: number
  readonly bytesReceived: number
  readonly durationMs: number
  /** Effect classes of the RPCs, sorted. */
  readonly effects: readonly string[]
}

/** The key of a node with this ID. */
export const nodeKey = (id: number): string => `N${id}`

/** A fact of a snapshot. If it was not requested, it is unavailable, not undefined. */
export const factOf = <Definition extends FactDefinition<unknown>>(
  snapshot: Snapshot,
  definition: Definition,
  subject: string = clusterSubject,
): Fact<FactValue<Definition>> => {
  const fact = snapshot.facts[definition.id]?.[subject] as Fact<FactValue<Definition>> | undefined
  if (fact !== undefined) return fact
  const error = errorRecord('RP6003', {
    target: subject,
    message: `${definition.id} of ${nodeNames(snapshot.nodes)(subject)} was not collected`,
  })
  return { status: 'unavailable', error, askedAt: snapshot.takenAt, gaveUpAt: snapshot.takenAt }
}

/** The value of a fact; undefined if it could not be read. For derived data. Checks use their context. */
export const valueOf = <Definition extends FactDefinition<unknown>>(
  snapshot: Snapshot,
  definition: Definition,
  subject: string = clusterSubject,
): FactValue<Definition> | undefined => {
  const fact = factOf(snapshot, definition, subject)
  return fact.status === 'collected' ? fact.value : undefined
}

/** The collected values of a fact by subject, in the order of the snapshot. */
export const valuesOf = <Definition extends FactDefinition<unknown>>(
  snapshot: Snapshot,
  definition: Definition,
): ReadonlyMap<string, FactValue<Definition>> => {
  const values = new Map<string, FactValue<Definition>>()
  for (const [subject, fact] of Object.entries(snapshot.facts[definition.id] ?? {}))
    if (fact.status === 'collected') values.set(subject, fact.value as FactValue<Definition>)
  return values
}

/** The snapshot of a re-check. */
interface Reread extends Snapshot {
  /** When it was due, in milliseconds after the first snapshot. Often missing in the files of 0.2.0 and earlier. */
  readonly dueAfterMs?: number
}

/** A snapshot with the later snapshots of its re-checks. Checking it again gives the same report. */
export interface Recording extends Snapshot {
  /** In the order in which they were taken; missing if there was no re-check. */
  readonly rereads?: readonly Reread[]
  /** For how many milliseconds the run had already seen all findings of a check, by its ID; missing if it did not wait. */
  readonly findingAgesMs?: Readonly<Record<string, number>>
  /** How it was captured; missing in files of `check --save-snapshot`. */
  readonly capture?: CaptureNote
}

/**
 * Parses a saved recording.
 * @throws PreflightError RP1202 if the text is not JSON, RP1204 if it is not a snapshot, RP1203 if it is from a newer version.
 */
export const parseRecording = (text: string, source: string): Recording => {
  const value = parseJson(text, source)
  if (!isRecord(value) || value['format'] !== snapshotFormat) {
    throw new PreflightError('RP1204', `${source} is not a snapshot of restate-preflight`, { target: source })
  }
  const version = value['schemaVersion']
  if (typeof version === 'number' && version > snapshotSchemaVersion) {
    throw new PreflightError(
      'RP1203',
      `${source} has snapshot schema ${version}, but this version supports only schemas up to ${snapshotSchemaVersion}`,
      { target: source },
    )
  }
  const defect = version === snapshotSchemaVersion ? recordingDefect(value) : 'schemaVersion'
  if (defect !== null) {
    const message = `${source} is an incomplete snapshot: ${defect} is missing or invalid`
    throw new PreflightError('RP1204', message, { target: source })
  }
  const { rereads, ...first } = value
  return (rereads === null ? first : value) as unknown as Recording
}

const parseJson = (text: string, source: string): unknown => {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new PreflightError('RP1202', `${source} is not valid JSON`, { target: source, cause })
  }
}

/** The facts that every snapshot contains, whatever the checks need. */
export const foundationFacts: readonly FactDefinition<unknown>[] = [
  facts.addressContact,
  facts.ident,
  facts.nodesConfiguration,
]
