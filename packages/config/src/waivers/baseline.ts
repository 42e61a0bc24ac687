import { type Finding, PreflightError } from '@restate-preflight/core'
import { isRecord, refuseUnknownVersion, severities, worstSeverity } from '@restate-preflight/core/host'
import type { Waiver, WaiverSet } from '@restate-preflight/engine'

const format = 'restate-preflight/baseline'

/** The findings of a cluster at one time, as the first release stored them. */
interface Baseline {
  readonly format: typeof format
  readonly schemaVersion: 1
  readonly takenAt: string
  readonly tool: { readonly name: string; readonly version: string }
  readonly cluster: { readonly name: string | null; readonly fingerprint: string | null }
  readonly findings: readonly KnownFinding[]
}

interface KnownFinding extends Pick<
  Finding,
  'fingerprint' | 'check' | 'message' | 'severity' | 'targets' | 'magnitude'
> {
  readonly symptom: string
  readonly key?: string
}

/** What all waivers from a baseline have in common. Unlike waivers, baselines never expire. */
const knownInBaseline = {
  reason: 'known in the baseline',
  owner: null,
  ticket: null,
  expiresAt: '9999-12-31T00:00:00.000Z',
} as const

/**
 * The waivers in a baseline; undefined if the text is something else.
 * @throws PreflightError RP1225 or RP1226.
 */
export const readBaseline = (text: string, file: string): WaiverSet | undefined => {
  const value = jsonOrNull(text)
  if (!isRecord(value) || value['format'] !== format) return undefined
  refuseUnknownVersion(file, value['schemaVersion'], 1)
  const { cluster, findings, takenAt } = value
  if (
    typeof takenAt !== 'string' ||
    !isRecord(cluster) ||
    !Array.isArray(findings) ||
    !findings.every(isKnown)
  )
    throw new PreflightError('RP1226', `${file} is not a valid baseline`, { target: file })
  return { file, waivers: waiversIn(value as unknown as Baseline) }
}

/** One waiver for each kind of finding. It accepts their targets, their highest severity and the sum of their magnitudes. */
const waiversIn = ({ findings, cluster, takenAt }: Baseline): readonly Waiver[] =>
  [...Map.groupBy(findings, idOf)].flatMap(([id, known]) =>
    known.slice(0, 1).map(({ check, message, key = null }) => ({
      ...knownInBaseline,
      id,
      check,
      message,
      key,
      targets: known.flatMap(({ targets }) => targets),
      createdAt: takenAt,
      maxMagnitude: known.reduce((sum, { magnitude }) => sum + magnitude, 0),
      severity: worstSeverity(known.map(({ severity }) => severity)),
      cluster: cluster.fingerprint ?? null,
    })),
  )

const idOf = ({ check, message, key }: KnownFinding): string =>
  `baseline:${check}:${message}${key === undefined ? '' : `#${key}`}`

const jsonOrNull = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}

const isKnown = (value: unknown): boolean =>
  isRecord(value) &&
  ['check', 'message', 'symptom'].every((name) => typeof value[name] === 'string') &&
  severities.some((severity) => severity === value['severity']) &&
  typeof value['magnitude'] === 'number' &&
  Array.isArray(value['targets']) &&
  value['targets'].every((target) => isRecord(target) && typeof target['id'] === 'string')
