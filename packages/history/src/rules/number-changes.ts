import type { Numbers } from '../store/history.ts'

/**
 * The numbers that differ from those of a base; null for one that is gone. A number that the base has is named by its position there,
 * because the names would take most of the space.
 */
export type NumberChanges = Readonly<Record<string, number | null>>

/** What has changed since the base. */
export const changesOf = (base: Numbers, numbers: Numbers): NumberChanges =>
  Object.fromEntries([
    ...Object.entries(base).flatMap(([key, value], position) =>
      numbers[key] === value ? [] : [[String(position), numbers[key] ?? null] as const],
    ),
    ...Object.entries(numbers).filter(([key]) => base[key] === undefined),
  ])

/** The numbers that `changesOf` was given. */
export const withChanges = (base: Numbers, changes: NumberChanges): Numbers => {
  const keys = Object.keys(base)
  const numbers = new Map(Object.entries(base))
  for (const [name, value] of Object.entries(changes)) {
    const key = keys[Number(name)] ?? name
    if (value === null) numbers.delete(key)
    else numbers.set(key, value)
  }
  return Object.fromEntries(numbers)
}

/** Reads a single number in runs with this base, which is much faster than restoring all of them. */
export const readerOf = (base: Numbers, key: string): ((changes: NumberChanges) => number | null) => {
  const name = key in base ? Object.keys(base).indexOf(key) : key
  return (changes) => (changes[name] === undefined ? (base[key] ?? null) : changes[name])
}
