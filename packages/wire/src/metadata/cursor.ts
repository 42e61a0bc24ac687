import { describe, isList, isMap, type FlexMap, type FlexPath, type FlexValue } from './flex-value.ts'

/** Converts a value to the model, or throws `Mismatch`. */
export type Read<T> = (value: FlexValue, cursor: Cursor) => T

export type Shaped<T> =
  | {
      readonly ok: true
      readonly value: T
      /** The first paths in alphabetical order. */
      readonly unknownFields: readonly string[]
      readonly notes: Pick<Cursor, 'knownFields' | 'refusal' | 'order'>
    }
  | { readonly ok: false; readonly path: FlexPath; readonly reason: string }

/** Enough to show that a newer server wrote the value. A malicious value can have millions. */
const maxUnknownFields = 100

/** Converts a decoded tree to a typed value. Unknown fields are accepted and listed. */
export const shape = <T>(value: FlexValue, read: Read<T>): Shaped<T> => {
  const cursor = new Cursor()
  try {
    const typed = read(value, cursor)
    return { ok: true, value: typed, unknownFields: [...cursor.unknownFields].toSorted(), notes: cursor }
  } catch (error) {
    if (!(error instanceof Mismatch)) throw error
    return { ok: false, path: [...cursor.path], reason: error.message }
  }
}

/** The value does not have the expected type. `shape` catches it, so it never leaves this package. */
export class Mismatch extends Error {}

/** The current position. The path is stored as state, because creating it for each value would take most of the time. */
export class Cursor {
  readonly path: (string | number)[] = []
  readonly unknownFields = new Set<string>()
  /** For each map with unknown fields, the known ones. */
  readonly knownFields = new Map<FlexMap, ReadonlySet<string>>()
  /** The first place that Restate would refuse. It is not a `Mismatch`, because a newer server may accept it. */
  refusal: { readonly path: FlexPath; readonly reason: string } | undefined
  /** The keys of the value's `hashMap` in their stored order. */
  order: readonly number[] | undefined

  /** Reads a part of the current value. */
  at<T>(segment: string | number, value: FlexValue, read: Read<T>): T {
    this.path.push(segment)
    const typed = read(value, this)
    this.path.pop()
    return typed
  }

  forgetUnknown(): void {
    this.unknownFields.clear()
    this.knownFields.clear()
  }

  noteRefusal(reason: string): void {
    this.refusal ??= { path: [...this.path], reason }
  }

  noteUnknown(name: string): void {
    if (this.unknownFields.size < maxUnknownFields) {
      this.unknownFields.add(formatFlexPath([...this.path, name], 'every element'))
    }
  }
}

/** `$.nodes[2][1].Node.address`, or for all items `$.nodes[][].Node.address`. */
export const formatFlexPath = (path: FlexPath, indexes: 'exact' | 'every element'): string =>
  path.reduce<string>((text, segment) => {
    if (typeof segment === 'number') return `${text}[${indexes === 'exact' ? segment : ''}]`
    return /^[\w-]{1,64}$/.test(segment)
      ? `${text}.${segment}`
      : `${text}[${JSON.stringify(segment.length > 64 ? `${segment.slice(0, 64)}…` : segment)}]`
  }, '$')

/** The fields of a map. Each one can be read once. */
export class Fields {
  private readonly map: FlexMap
  private readonly cursor: Cursor
  private readonly asked = new Set<string>()

  constructor(map: FlexMap, cursor: Cursor) {
    this.map = map
    this.cursor = cursor
  }

  required<T>(name: string, read: Read<T>): T {
    this.asked.add(name)
    const value = this.map.get(name)
    if (value === undefined) throw new Mismatch(`the field ${name} is missing`)
    return this.cursor.at(name, value, read)
  }

  /** Null if the field is missing or null. Restate uses both with the same meaning. */
  optional<T>(name: string, read: Read<T>): T | null {
    this.asked.add(name)
    const value = this.map.get(name)
    return value === undefined || value === null ? null : this.cursor.at(name, value, read)
  }

  /** A field that Restate requires, and that the model can do without. */
  expected<T>(name: string, read: Read<T>): T | null {
    if (this.map.get(name) == null) this.cursor.noteRefusal(`the field ${name} is missing`)
    return this.optional(name, read)
  }

  /** Marks fields as known that the model does not need. */
  ignore(...names: readonly string[]): void {
    for (const name of names) this.asked.add(name)
  }

  noteUnasked(): void {
    for (const name of this.map.keys()) {
      if (this.asked.has(name)) continue
      this.cursor.noteUnknown(name)
      this.cursor.knownFields.set(this.map, this.asked)
    }
  }
}

/** A map with known fields. */
export const record =
  <T>(read: (fields: Fields, cursor: Cursor) => T): Read<T> =>
  (value, cursor) => {
    const fields = new Fields(map(value), cursor)
    const typed = read(fields, cursor)
    fields.noteUnasked()
    return typed
  }

/** A map whose keys are data. */
export const entries =
  <T>(read: Read<T>): Read<readonly (readonly [string, T])[]> =>
  (value, cursor) =>
    Array.from(map(value), ([key, item]) => [key, cursor.at(key, item, read)] as const)

export const list =
  <T>(read: Read<T>): Read<readonly T[]> =>
  (value, cursor) => {
    if (!isList(value)) throw new Mismatch(`expected a list, found ${describe(value)}`)
    return value.map((item, index) => cursor.at(index, item, read))
  }

/** A list with exactly two items. Restate uses it for a map entry whose key is not a text. */
export const pair =
  <A, B>(first: Read<A>, second: Read<B>): Read<readonly [A, B]> =>
  (value, cursor) => {
    if (!isList(value)) throw new Mismatch(`expected a pair, found ${describe(value)}`)
    const [a, b] = value
    if (value.length !== 2 || a === undefined || b === undefined) {
      throw new Mismatch(`expected a pair, found a list of ${value.length}`)
    }
    return [cursor.at(0, a, first), cursor.at(1, b, second)]
  }

/** A list of pairs that represents a map with numeric keys. Sorted by key, because the stored order is random. */
export const numericMap =
  <T>(key: Read<number>, read: Read<T>): Read<readonly (readonly [number, T])[]> =>
  (value, cursor) =>
    list(pair(key, read))(value, cursor).toSorted(([a], [b]) => a - b)

/** A `numericMap` whose stored order is noted. */
export const hashMap =
  <T>(key: Read<number>, read: Read<T>): Read<readonly (readonly [number, T])[]> =>
  (value, cursor) => {
    const pairs = list(pair(key, read))(value, cursor)
    cursor.order = pairs.map(([id]) => id)
    return pairs.toSorted(([a], [b]) => a - b)
  }

export const text: Read<string> = (value) => {
  if (typeof value !== 'string') throw new Mismatch(`expected text, found ${describe(value)}`)
  return value
}

const map = (value: FlexValue): FlexMap => {
  if (!isMap(value)) throw new Mismatch(`expected a map, found ${describe(value)}`)
  return value
}
