import type { Instant } from './index.ts'

/** Converts milliseconds since 1970 to `2026-12-01T18:00:12.000Z`. */
export const instantOf = (ms: number): Instant => new Date(ms).toISOString()

/** `2026-12-01`. */
export const formatDate = (instant: Instant): string => instant.slice(0, 'YYYY-MM-DD'.length)

/** The time of day, as long as the pattern: `18:00`, `18:00:12` or `18:00:12.000`. */
export const formatTime = (instant: Instant, pattern: 'hh:mm' | 'hh:mm:ss' | 'hh:mm:ss.sss'): string =>
  instant.slice('YYYY-MM-DDT'.length).slice(0, pattern.length)

/** `2026-12-01T18:00:12`, without a time zone. */
export const truncateToSecond = (instant: Instant): string => instant.slice(0, 'YYYY-MM-DDThh:mm:ss'.length)

/** `2026-12-01 18:00 UTC`. */
export const formatUtcMinute = (instant: Instant): string =>
  `${instant.slice(0, 'YYYY-MM-DDThh:mm'.length).replace('T', ' ')} UTC`

/** `2026-12-01 18:00:12 UTC`, for times that are compared with logs. */
export const formatUtcSecond = (instant: Instant): string =>
  `${truncateToSecond(instant).replace('T', ' ')} UTC`

/** Undefined for an empty list. Instants have one format, so their order as text is their order in time. */
export const findEarliest = (instants: readonly Instant[]): Instant | undefined => instants.toSorted().at(0)

/** Undefined for an empty list. */
export const findLatest = (instants: readonly Instant[]): Instant | undefined => instants.toSorted().at(-1)
