import type { Instant } from './index.ts'

/** Converts milliseconds since 1970 to `2026-12-01T18:00:12.000Z`. */
export const instantOf = (ms: number): Instant => new Date(ms).toISOString()

/** `2026-12-01 18:00 UTC`. */
export const formatUtcMinute = (instant: Instant): string => `${instant.slice(0, 16).replace('T', ' ')} UTC`

/** `2026-12-01 18:00:12 UTC`, for times that are compared with logs. */
export const formatUtcSecond = (instant: Instant): string => `${instant.slice(0, 19).replace('T', ' ')} UTC`
