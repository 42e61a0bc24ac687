import { matchesPattern, type Waiver } from '@restate-preflight/engine'
import type { Severity, Target, TargetKind } from '@restate-preflight/core'
import { dayMs, instantOf, isRecord, severities, type WaiverEntry } from '@restate-preflight/core/host'
import * as z from 'zod/mini'
import { type Mistake, shown, suggestion } from '../mistake.ts'
import { accepted, acceptedText, filledList, listSchemaMistakes, settings } from '../validation/schema.ts'
import { readInstant } from './instant.ts'
import { laterMessagesOf } from './later-messages.ts'

/** The data to validate a waiver. */
export interface WaiverContext {
  /** The existing checks; null if they are unknown. */
  readonly checkIds: readonly string[] | null
  /** The current time in milliseconds since the epoch. */
  readonly nowMs: number
}

/** A waiver is meant to be temporary. */
const longestDays = 180
/** Tolerated clock difference between the machine that wrote the waiver and this one. */
const clockSkewMs = dayMs

const text = z.string().check(z.refine((value) => value.trim() !== '', 'it is empty'))

const instant = z.custom((value) => readInstant(value).ok, {
  error: ({ input }) => {
    const read = readInstant(input)
    return read.ok ? undefined : read.reason
  },
})

const targetKinds: readonly TargetKind[] = ['cluster', 'address', 'node', 'partition', 'log', 'metadata-key']

const entry = settings<WaiverEntry>(
  {
    id: acceptedText('an ID of letters, digits, dots, hyphens and underscores', (value) =>
      /^[A-Za-z0-9][\w.-]{0,99}$/.test(value),
    ),
    check: text,
    fingerprint: acceptedText(
      'a fingerprint from a report, for example health/node-alive:no-answer:node=N3',
      (value) => fingerprintParts(value) !== null,
    ),
    targets: filledList(
      acceptedText(
        'of the form KIND=ID, for example node=N3 or partition=4',
        (value) => targetOf(value) !== null,
      ),
    ),
    reason: text,
    created: instant,
    expires: instant,
    owner: text,
    ticket: text,
    maxMagnitude: accepted('a number of at least 0', (value) => typeof value === 'number' && value >= 0),
    severity: z.enum(severities.filter((severity) => severity !== 'info')),
    cluster: acceptedText(
      'a cluster name, an address, or a cluster fingerprint in quotes',
      (value) => value.trim() !== '',
    ),
    clusterFingerprint: acceptedText('a cluster fingerprint in quotes', (value) => value.trim() !== ''),
  },
  ['id', 'reason', 'expires'],
)

/** All errors in an entry. */
export const waiverMistakes = (value: unknown, context: WaiverContext): readonly Mistake[] => {
  const mistakes = listSchemaMistakes(entry, value)
  if (!isRecord(value)) return mistakes
  return [...mistakes, ...subjectMistakes(value, context), ...timeMistakes(value, context)]
}

/** Converts a valid entry to a waiver. */
export const waiverOf = (value: Readonly<Record<string, unknown>>): Waiver => {
  const optional = (name: string) => (typeof value[name] === 'string' ? value[name] : null)
  const time = (name: string) => {
    const read = readInstant(value[name])
    return read.ok ? read.value : null
  }
  const parts = fingerprintParts(value['fingerprint'])
  const laterMessages = parts && laterMessagesOf(parts.check, parts.message)
  const clusterFingerprint = optional('clusterFingerprint')
  const targets = Array.isArray(value['targets'])
    ? value['targets'].flatMap((one) => targetOf(String(one)) ?? [])
    : null
  return {
    id: optional('id') ?? '',
    check: parts?.check ?? optional('check') ?? '',
    message: parts?.message ?? null,
    ...(laterMessages && { laterMessages }),
    key: parts?.key ?? null,
    targets: parts?.targets ?? targets,
    reason: optional('reason') ?? '',
    owner: optional('owner'),
    ticket: optional('ticket'),
    createdAt: time('created'),
    expiresAt: time('expires') ?? instantOf(0),
    maxMagnitude: typeof value['maxMagnitude'] === 'number' ? value['maxMagnitude'] : null,
    severity: severities.find((severity): severity is Severity => severity === value['severity']) ?? null,
    cluster: optional('cluster') ?? clusterFingerprint,
    ...(clusterFingerprint !== null && { clusterFingerprint }),
  }
}

const subjectMistakes = (
  { check, fingerprint, targets }: Readonly<Record<string, unknown>>,
  { checkIds }: WaiverContext,
): readonly Mistake[] => {
  if ((check === undefined) === (fingerprint === undefined))
    return [{ path: [], reason: 'set either "check" or "fingerprint"' }]
  const both = fingerprint !== undefined && targets !== undefined
  const named = fingerprint === undefined ? check : fingerprintParts(fingerprint)?.check
  const path = [fingerprint === undefined ? 'check' : 'fingerprint']
  return [
    ...(both
      ? [{ path: ['targets'], reason: 'a fingerprint already includes its targets; remove "targets"' }]
      : []),
    ...(typeof named === 'string' ? checkMistakes(named, checkIds).map((reason) => ({ path, reason })) : []),
  ]
}

const checkMistakes = (pattern: string, checkIds: readonly string[] | null): readonly string[] => {
  if (!/^[a-z0-9*?-]+\/[a-z0-9*?-]+$/.test(pattern))
    return [`${shown(pattern)} is not a check ID or a glob such as health/*`]
  if (!/[a-z]/.test(pattern))
    return [`${shown(pattern)} would waive all findings; use a more specific pattern`]
  if (checkIds === null || checkIds.some((id) => matchesPattern(pattern, id))) return []
  return [`unknown check ${shown(pattern)}${suggestion(pattern, checkIds)}`]
}

const timeMistakes = (
  { created, expires }: Readonly<Record<string, unknown>>,
  { nowMs }: WaiverContext,
): readonly Mistake[] => {
  const [from, until] = [readInstant(created), readInstant(expires)]
  const fromMs = from.ok ? Date.parse(from.value) : nowMs
  if (created !== undefined && fromMs > nowMs + clockSkewMs)
    return [{ path: ['created'], reason: `${shown(created)} is in the future` }]
  if (!until.ok || Date.parse(until.value) <= fromMs + longestDays * dayMs) return []
  const latest = instantOf(fromMs + longestDays * dayMs).replace(/\.\d+/, '')
  return [
    {
      path: ['expires'],
      reason: `the waiver is valid for more than ${longestDays} days; the latest possible date is "${latest}"`,
    },
  ]
}

/** Parses a target such as `node=N3`. `cluster` has no ID. Null if it is invalid. */
const targetOf = (word: string): Target | null => {
  if (word === 'cluster') return { kind: 'cluster', id: 'cluster' }
  const [, name, id] = /^([a-z-]+)=(.+)$/s.exec(word) ?? []
  const kind = targetKinds.find((known) => known === name)
  return kind === undefined || id === undefined ? null : { kind, id }
}

interface FingerprintParts {
  readonly check: string
  readonly message: string
  readonly targets: readonly Target[]
  readonly key: string | null
}

/** `health/node-alive:no-answer:node=N3`, with `#KEY` if the finding has a key. */
const fingerprintParts = (value: unknown): FingerprintParts | null => {
  const [, check, message, list, key = null] =
    /^([^:]+):([^:]+):([^#]+)(?:#(.+))?$/s.exec(typeof value === 'string' ? value : '') ?? []
  if (check === undefined || message === undefined || list === undefined) return null
  const targets = list.split(',').map(targetOf)
  return targets.includes(null)
    ? null
    : { check, message, targets: targets.filter((one) => one !== null), key }
}
