import { durationWords, parseDuration, parseWait, waitWords } from './duration.ts'
import type { Parse } from './layers.ts'
import { notOneOf, shown } from './mistake.ts'

export const failOnWords = ['low', 'medium', 'high', 'critical', 'never'] as const
export const failOnUnknownWords = ['required', 'any', 'never'] as const
export const maxConcurrency = 1_000

/** Any text. */
export const asText: Parse<string> = (text) =>
  text.trim() === '' ? { ok: false, reason: 'the value is empty' } : { ok: true, value: text }

/** `a, b` as a list. Commas in braces belong to a glob. */
export const asList: Parse<readonly string[]> = (text) => {
  const items = text
    .split(/,(?![^{]*\})/)
    .map((item) => item.trim())
    .filter((item) => item !== '')
  return items.length === 0 ? { ok: false, reason: 'the value is empty' } : { ok: true, value: items }
}

/** Addresses that are separated by commas or spaces. */
export const asAddresses: Parse<readonly string[]> = (text) =>
  asList(text.split(',').flatMap(addressesIn).join(','))

/** A space separates plain hosts, follows a port or precedes a scheme. Any other space is a typo, or in the path of a socket. */
const addressesIn = (text: string): readonly string[] => {
  if (text.includes(':')) return text.split(/(?<=:\d{1,5}\/?)\s|\s(?=unix:\/|https?:\/\/)/i)
  return text.split('\n').flatMap((line) => {
    const words = line.trim().split(/\s+/)
    return words.every(looksLikeHost) ? words : [line]
  })
}

/** Ordinary words are not looked up as hosts, because they can be a message that a script has passed on. */
const looksLikeHost = (word: string): boolean => /\d|\w[.-]\w|^localhost$/i.test(word)

export const asWord =
  <const Word extends string>(words: readonly Word[]): Parse<Word> =>
  (text) => {
    const word = words.find((known) => known === text)
    return word === undefined ? { ok: false, reason: notOneOf(text, words) } : { ok: true, value: word }
  }

const asTime =
  (parse: (text: string) => number | null, allowed: string): Parse<number> =>
  (text) => {
    const ms = parse(text)
    return ms === null ? { ok: false, reason: `${shown(text)} is not ${allowed}` } : { ok: true, value: ms }
  }

export const asDuration: Parse<number> = asTime(parseDuration, durationWords)

/** A duration, or 0. */
export const asWait: Parse<number> = asTime(parseWait, waitWords)

export const asConcurrency: Parse<number> = (text) => {
  const value = /^\d+$/.test(text) ? Number(text) : 0
  return value >= 1 && value <= maxConcurrency
    ? { ok: true, value }
    : { ok: false, reason: `${shown(text)} is not a whole number from 1 to ${maxConcurrency}` }
}

export const asTruth: Parse<boolean> = (text) => {
  const word = text.trim().toLowerCase()
  if (['true', '1', 'yes', 'on'].includes(word)) return { ok: true, value: true }
  if (['false', '0', 'no', 'off'].includes(word)) return { ok: true, value: false }
  return { ok: false, reason: `${shown(text)} is not true or false` }
}
