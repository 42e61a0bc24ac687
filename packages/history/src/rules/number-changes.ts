import type { Numbers } from '../metrics/metrics.ts'

/**
 * The numbers that differ from those of a base; null for one that is gone. A number that the base has is named by its position there,
 * because the names would take most of the space.
 */
export type NumberChanges = Readonly<Record<string, number | null>>

/** What has changed since the base. */
export const numberChangesOf = (base: Numbers, numbers: Numbers): NumberChanges =>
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

/** Reads the numbers with certain keys in runs with this base, which is much faster than restoring all of them. */
export const numberReaderOf = (
  base: Numbers,
  isWanted: (key: string) => boolean,
): ((changes: NumberChanges) => Numbers) => {
  const known = Object.entries(base).flatMap(([key, value], position) =>
    isWanted(key) ? [{ key, value, position }] : [],
  )
  return (changes) => {
    const numbers: Record<string, number> = {}
    for (const { key, value, position } of known)
      if (changes[position] !== null) numbers[key] = changes[position] ?? value
    for (const [key, value] of Object.entries(changes))
      if (value !== null && isWanted(key)) numbers[key] = value
    return numbers
  }
}
