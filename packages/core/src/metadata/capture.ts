/**
 * How a snapshot file was captured: by what, and what was redacted or left out.
 * @packageDocumentation
 */

import { errorRecord } from '../error/index.ts'
import { clusterSubject, type Fact, type FactDefinition } from '../facts/fact.ts'
import { facts } from '../facts/facts.ts'
import { listMetadataKeys } from './places.ts'
import { valueOf, type CaptureNote, type Recording, type Snapshot } from '../snapshot/snapshot.ts'
import { withFacts } from '../snapshot/with-facts.ts'

/**
 * The facts that a capture reads. Earlier snapshots and waivers are not part of the cluster, so they are excluded.
 * Pods are part of every snapshot that is read through Kubernetes, and of no other.
 */
export const capturableFacts: readonly FactDefinition<unknown>[] = Object.values(facts).filter(
  ({ id }) => !id.startsWith('run.') && id !== facts.pods.id,
)

/**
 * Adds the missing facts of a capture as unavailable, with the reason. Otherwise, a check that reads all facts of a kind would miss
 * them. Recordings that are not captures are returned unchanged.
 */
export const completeCapture = (recording: Recording): Recording => {
  const { capture, rereads } = recording
  if (capture === undefined) return recording
  const leftOut = new Set(capture.leftOut)
  return {
    ...filled(recording, capturableFacts, capture),
    ...(rereads === undefined
      ? {}
      : {
          // A re-check only reads the facts that it needs.
          rereads: rereads.map((snapshot) =>
            filled(
              snapshot,
              capturableFacts.filter(({ id }) => leftOut.has(id)),
              capture,
            ),
          ),
        }),
  }
}

const filled = <S extends Snapshot>(
  snapshot: S,
  wanted: readonly FactDefinition<unknown>[],
  capture: CaptureNote,
): S => {
  const missing = wanted.filter(({ id }) => snapshot.facts[id] === undefined)
  const entries = missing.map((fact) => [
    fact.id,
    Object.fromEntries(
      subjectsOf(fact, snapshot).map((subject) => [subject, absentFrom(snapshot, fact, subject, capture)]),
    ),
  ])
  return withFacts(snapshot, Object.fromEntries(entries) as Snapshot['facts'])
}

const subjectsOf = ({ per }: FactDefinition<unknown>, snapshot: Snapshot): readonly string[] => {
  const table = valueOf(snapshot, facts.partitionTable)
  switch (per) {
    case 'cluster':
      return [clusterSubject]
    case 'address':
      return snapshot.addresses
    case 'node':
      return snapshot.nodes.map(({ key }) => key)
    case 'partition':
      return (table?.partitions ?? []).map(({ id }) => String(id))
    case 'metadata-key':
      return listMetadataKeys(table)
  }
}

const absentFrom = (
  { takenAt }: Snapshot,
  { id }: FactDefinition<unknown>,
  subject: string,
  { leftOut, tool }: CaptureNote,
): Fact<never> => ({
  status: 'unavailable',
  error: leftOut.includes(id)
    ? errorRecord('RP1211', {
        target: subject,
        message: `${id} was left out to reduce the size of the capture`,
      })
    : errorRecord('RP1210', {
        target: subject,
        message: `${id} was not captured by ${tool.name} ${tool.version}`,
      }),
  askedAt: takenAt,
  gaveUpAt: takenAt,
})
