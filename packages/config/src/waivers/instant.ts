import { dayMs } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'

type ReadInstant =
  { readonly ok: true; readonly value: Instant } | { readonly ok: false; readonly reason: string }

const day = /^\d{4}-\d{2}-\d{2}$/
const utc = /^(\d{4}-\d{2}-\d{2})T(\d{2}:\d{2})(:\d{2}(?:\.\d+)?)?Z$/

/**
 * Parses the expiry of a waiver: a time in UTC, or a day, which ends at midnight UTC. A time without a zone would depend on the
 * machine, so it is rejected with the correct format.
 */
export const readInstant = (value: unknown): ReadInstant => {
  if (typeof value !== 'string')
    return { ok: false, reason: `${JSON.stringify(value)} is not a time; ${form}` }
  const startMs = Date.parse(value)
  if (day.test(value) && isRealDay(value, startMs))
    return { ok: true, value: new Date(startMs + dayMs).toISOString() }
  const match = utc.exec(value)
  if (match !== null && isRealDay(match[1] ?? '', startMs))
    return { ok: true, value: new Date(startMs).toISOString() }
  return { ok: false, reason: `"${value}" is not a time in UTC; ${suggestionFor(value) ?? form}` }
}

const form = 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'

const suggestionFor = (value: string): string | null => {
  if (/^\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}(?::\d{2})?$/.test(value))
    return `the time zone is missing: for UTC, use "${value.replace(' ', 'T')}Z"`
  const time = /[+-]\d{2}:?\d{2}$/.test(value) ? Date.parse(value) : Number.NaN
  return Number.isNaN(time) ? null : `use "${new Date(time).toISOString().replace('.000', '')}"`
}

/** JavaScript parses 30 February as 2 March. */
const isRealDay = (text: string, time: number): boolean =>
  !Number.isNaN(time) && new Date(time).toISOString().startsWith(text)
