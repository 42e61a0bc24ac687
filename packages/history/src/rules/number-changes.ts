import type { Numbers } from '../metrics/metrics.ts'
import { parsed } from './pack.ts'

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

/** Reads the numbers with certain keys from the stored changes of a run; null if they are damaged. */
export type NumberReader = (text: string) => Numbers | null

/** A reader for the runs with this base. */
export const numberReaderOf = (
  base: Numbers,
  isWanted: (key: string) => boolean = () => true,
): NumberReader => {
  const known = Object.keys(base)
    .map((key, position) => ({ key, position }))
    .filter(({ key }) => isWanted(key))
  return (text) => {
    const changes = parsed<NumberChanges>(text)
    if (changes === null) return null
    const numbers: Record<string, number> = {}
    for (const { key, position } of known)
      if (changes[position] !== null) numbers[key] = changes[position] ?? base[key] ?? NaN
    // Listing the positions takes five times as long as parsing them, and few runs have a number with a name.
    const entries = /"[a-z]/u.test(text) ? Object.entries(changes) : []
    for (const [key, value] of entries)
      if (value !== null && /^[a-z]/u.test(key) && isWanted(key)) numbers[key] = value
    return numbers
  }
}
