import { expect, it } from 'vitest'
import type { Series } from './intervals.ts'
import { mayFailUploads } from './uploads.ts'

/** Each read has counted these successes and failures. */
const seriesWith = (counts: readonly (readonly [number, number])[]) =>
  counts.map(([succeeded, failed]) => ({ uploads: { succeeded, failed } })) as unknown as Series
const times = (count: number, read: readonly [number, number]) => Array.from({ length: count }, () => read)

it.each([
  ['no upload has ever failed', times(2, [4, 0]), false],
  ['Restate has not repeated a failed upload between two reads', times(2, [4, 4]), true],
  ['an upload has succeeded since', [...times(1, [4, 4]), ...times(1, [5, 4])], false],
  ['enough uploads have failed', [...times(1, [4, 4]), ...times(1, [4, 7])], false],
  ['the failures are older than many reads', times(5, [4, 4]), false],
  ['a second upload has just failed after many reads', [...times(5, [4, 1]), ...times(1, [4, 2])], true],
] as const)('decides about a further read if %s', (_, counts, isNeeded) => {
  expect(mayFailUploads(seriesWith(counts))).toBe(isNeeded)
})
