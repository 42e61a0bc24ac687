import { dayMs, instantOf } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import { shown } from '../mistake.ts'

type ReadInstant =
  { readonly ok: true; readonly value: Instant } | { readonly ok: false; readonly reason: string }

const day = /^\d{4}-\d{2}-\d{2}$/
const time =
  /^(\d{4}-\d{2}-\d{2})[T ](\d{2}:\d{2}(?::\d{2}(?:\.\d+)?)?) ?(?:(Z|UTC|GMT)|([+-]\d{2}):?(\d{2})?(?: [A-Z]{3,5})?)?$/i

/**
 * Parses a time with its zone, such as `2026-12-24T18:00:00Z` or `2026-12-24 19:00 +01:00`, or a day, which ends at midnight UTC. A
 * time without a zone would depend on the machine, so it is rejected with the correct format.
 */
export const readInstant = (value: unknown): ReadInstant => {
  if (typeof value !== 'string') return { ok: false, reason: `${shown(value)} is not a time; ${form}` }
  const text = value.trim()
  if (day.test(text) && isRealDay(text)) return { ok: true, value: instantOf(Date.parse(text) + dayMs) }
  const [, date = '', clock, utc, hours, minutes = '00'] = time.exec(text) ?? []
  const ms = Date.parse(`${date}T${clock}${hours === undefined ? 'Z' : `${hours}:${minutes}`}`)
  if (!isRealDay(date) || Number.isNaN(ms))
    return { ok: false, reason: `${shown(value)} is not a time; ${form}` }
  if (utc === undefined && hours === undefined)
    return {
      ok: false,
      reason: `${shown(value)} is not a time in UTC; the time zone is missing: for UTC, use "${date}T${clock}Z"`,
    }
  return { ok: true, value: instantOf(ms) }
}

const form = 'use a value such as 2026-12-24 or 2026-12-24T18:00:00Z'

/** JavaScript parses 30 February as 2 March. */
const isRealDay = (date: string): boolean => new Date(date).toJSON()?.startsWith(date) === true
