/**
 * Definitions of facts, and the results of reading them.
 * @packageDocumentation
 */

import type { ErrorRecord } from '../model/error-record.ts'
import type { Instant, Json } from '../model/index.ts'

/** The kind of subject that a fact describes. */
export type SubjectKind = 'cluster' | 'address' | 'node' | 'partition' | 'metadata-key'

/** The subject of facts about the cluster as a whole. */
export const clusterSubject = 'cluster'

/** The definition of a fact. Checks declare the facts that they use. */
export interface FactDefinition<T, Per extends SubjectKind = SubjectKind> {
  readonly id: string
  readonly per: Per
  readonly summary: string
  /** Set if the fact is read from the Admin API. A check that uses it is skipped if services are not examined. */
  readonly scope?: 'services'
  /** Whether the fact is large or expensive for the cluster. It is then only read if requested explicitly. */
  readonly costly?: true
  /**
   * For facts of plugins: names of fields, at any depth, whose text contains no names, for example a state. A redacted capture keeps these
   * fields. A value with other text is left out (RP1220), because redacted text cannot be checked.
   */
  readonly plain?: readonly string[]
  /** Returns the part of a value to show as evidence. By default, the whole value is shown. */
  brief?(value: T): Json
}

/** The type of the values of a fact. */
export type FactValue<Definition> = Definition extends FactDefinition<infer T> ? T : never

/** A fact that was read, or the reason why it could not be read. */
export type Fact<T> = CollectedFact<T> | UnavailableFact

/** A fact that was read, with the time and the node that answered. */
export interface CollectedFact<T> {
  readonly status: 'collected'
  readonly value: T
  /** Key of the node that answered; null if the fact combines several answers. */
  readonly node: string | null
  readonly readAt: Instant
}

/** A fact that could not be read, with the reason. It counts neither as a good nor as a bad value. */
export interface UnavailableFact {
  readonly status: 'unavailable'
  readonly error: ErrorRecord
  /** Time of the request. With `gaveUpAt`, it shows how long there was no answer. */
  readonly askedAt: Instant
  readonly gaveUpAt: Instant
}

/**
 * Declares a fact without a way to read it: those of Restate nodes, which `cluster` reads. Plugins use `defineFact`. The result of `brief`
 * should not exceed a few hundred characters.
 */
export const declareFact = <T, Per extends SubjectKind = SubjectKind>(
  definition: FactDefinition<T, Per>,
): FactDefinition<T, Per> => Object.freeze(definition)
