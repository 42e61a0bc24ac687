/**
 * The structure of a snapshot, for files that may have been edited. The values of facts and unknown fields are not examined.
 * @packageDocumentation
 */

import { isRecord } from '../words/unknown-values.ts'

/** The path to the first part of a value that is invalid, starting at the value; null if there is none. */
type Shape = (value: unknown) => readonly string[] | null

/** The first invalid or missing part of a recording, such as `nodes.0`; null if there is none. */
export const recordingDefect = (value: unknown): string | null => recording(value)?.join('.') ?? null

const satisfying =
  (holds: (value: unknown) => boolean): Shape =>
  (value) =>
    holds(value) ? null : []

const optional =
  (shape: Shape): Shape =>
  (value) =>
    value === undefined ? null : shape(value)

const nullable =
  (shape: Shape): Shape =>
  (value) =>
    value === null ? null : shape(value)

const firstDefect = (
  names: readonly string[],
  defectOf: (name: string) => ReturnType<Shape>,
): ReturnType<Shape> => {
  for (const name of names) {
    const path = defectOf(name)
    if (path !== null) return [name, ...path]
  }
  return null
}

const listOf =
  (entry: Shape): Shape =>
  (value) =>
    Array.isArray(value) ? firstDefect(Object.keys(value), (index) => entry(value[Number(index)])) : []

const tableOf =
  (entry: Shape): Shape =>
  (value) =>
    isRecord(value) ? firstDefect(Object.keys(value), (name) => entry(value[name])) : []

const objectOf =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (value) =>
    isRecord(value) ? firstDefect(Object.keys(fields), (name) => fields[name]?.(value[name]) ?? null) : []

const text = satisfying((value) => typeof value === 'string')
const number = satisfying((value) => typeof value === 'number')
const instant = satisfying((value) => typeof value === 'string' && !Number.isNaN(Date.parse(value)))

const collected = objectOf({ value: satisfying((value) => value !== undefined) })
const unavailable = objectOf({
  status: satisfying((value) => value === 'unavailable'),
  error: objectOf({ code: text, message: text, layers: listOf(text) }),
})
const facts = tableOf(
  tableOf((fact) => (isRecord(fact) && fact['status'] === 'collected' ? collected(fact) : unavailable(fact))),
)

const snapshotFields = {
  takenAt: instant,
  endedAt: instant,
  addresses: listOf(text),
  nodes: listOf(objectOf({ key: text, id: nullable(number), name: nullable(text), address: text })),
  facts,
  previous: optional(facts),
  cost: objectOf({ rpcs: number, bytesReceived: number, durationMs: number, effects: listOf(text) }),
}

const recording = objectOf({
  ...snapshotFields,
  rereads: optional(nullable(listOf(objectOf({ ...snapshotFields, dueAfterMs: optional(number) })))),
  findingAgesMs: optional(tableOf(number)),
  capture: optional(objectOf({ tool: objectOf({ name: text, version: text }), leftOut: listOf(text) })),
})
