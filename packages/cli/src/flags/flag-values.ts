import { type Listen, parseDuration, parseListen, parsePeriod } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { parseByteSize } from '@restate-preflight/core/helpers'

/**
 * Parses a size: `500000`, `500kB`, `4MB` or `16MiB`; undefined if there is none.
 * @throws PreflightError RP1007
 */
export const parseBytes = (flag: string, text: string | undefined): number | undefined => {
  if (text === undefined) return undefined
  const bytes = parseByteSize(/^\d+$/.test(text) ? Number(text) : text)
  if (bytes !== null) return bytes
  throw new PreflightError(
    'RP1007',
    `Invalid size for --${flag}: "${text}". Use a value such as 500kB or 16MiB.`,
    {
      target: flag,
    },
  )
}

/**
 * Parses a duration such as `5m`, in milliseconds. Undefined if the flag is not set.
 * @throws PreflightError RP1007
 */
export const durationOf = (flag: string, text: string | undefined, example: string): number | undefined => {
  if (text === undefined) return undefined
  const ms = parseDuration(text)
  if (ms !== null) return ms
  const advice = parsePeriod(text) === null ? `Use a value such as ${example}.` : 'The limit is 14d.'
  throw new PreflightError('RP1007', `Invalid duration for --${flag}: "${text}". ${advice}`)
}

/**
 * Parses a whole number above 0. Undefined if the flag is not set.
 * @throws PreflightError RP1007
 */
export const countInFlag = (flag: string, text: string | undefined): number | undefined => {
  if (text === undefined) return undefined
  if (/^0*[1-9]\d{0,8}$/.test(text.trim())) return Number(text)
  throw new PreflightError(
    'RP1007',
    `Invalid number for --${flag}: "${text}". Use a whole number from 1 to 999999999.`,
  )
}

/**
 * Parses an address to listen on.
 * @throws PreflightError RP1007
 */
export const listenOf = (flag: string, text: string): Listen => {
  const listen = parseListen(text)
  if (listen !== null) return listen
  throw new PreflightError(
    'RP1007',
    `Invalid address for --${flag}: "${text}". Use a value such as 0.0.0.0:9443.`,
  )
}

/** The names in a flag that can be repeated, or list them with commas. */
export const splitNames = (values: readonly string[] = []): readonly string[] =>
  values.flatMap((value) => value.match(/[^\s,]+/g) ?? [])
