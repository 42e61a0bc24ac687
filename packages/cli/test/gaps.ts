import { type ErrorCode, errorRecord, facts, type Finding, type Snapshot } from '@restate-preflight/core'
import * as fc from 'fast-check'
import type { Recording } from '@restate-preflight/core/host'

/** A fact that could not be read, for one subject or for all. */
export interface Gap {
  readonly fact: string
  readonly subject?: string | undefined
  readonly code: ErrorCode
}

/** `GAP_SAMPLES=20` searches further. */
const numRuns = Number(process.env['GAP_SAMPLES'] ?? 3)

/** Sets of gaps: a closed Admin API, queries that time out, and random ones, which prefer the evidence of the findings. */
export const gapsIn = async (
  snapshot: Snapshot,
  findings: readonly Finding[] = [],
): Promise<readonly (readonly Gap[])[]> => {
  const read = Object.keys(snapshot.facts).filter((id) => !id.startsWith('run.'))
  const cited = findings
    .flatMap(({ evidence }) => evidence.map(({ fact }) => fact))
    .filter((id) => read.includes(id))
  const gap = fc
    .oneof(fc.constantFrom(...read), fc.constantFrom(...new Set(cited.length > 0 ? cited : read)))
    .chain((fact) =>
      fc
        .option(fc.constantFrom('cluster', ...Object.keys(snapshot.facts[fact] ?? {})), {
          nil: undefined,
          freq: 2,
        })
        .map((subject): Gap => ({ fact, subject, code: 'RP6004' })),
    )
  const ofServices = Object.values(facts).flatMap(({ id, scope }) =>
    scope === 'services' && read.includes(id) ? id : [],
  )
  const registry = [facts.adminApi.id, facts.deployments.id, facts.services.id]
  return [
    ofServices.map((fact): Gap => ({ fact, code: 'RP4023' })),
    ofServices.filter((id) => !registry.includes(id)).map((fact): Gap => ({ fact, code: 'RP2423' })),
    ...(await fc.sample(fc.noBias(fc.array(gap, { minLength: 1, maxLength: 3 })), { numRuns })),
  ].filter((gaps) => gaps.length > 0)
}

/** Each fact by itself. */
export const singleGaps = (snapshot: Snapshot): readonly (readonly Gap[])[] =>
  Object.keys(snapshot.facts).map((fact) => [{ fact, code: 'RP6004' }])

/** The reads of a cluster that does not change: with the gaps in all of them, and in all but the first. */
export const readsWith = (snapshot: Snapshot, gaps: readonly Gap[]): readonly [Recording, Recording] => {
  const partial = withGaps(snapshot, gaps)
  return [partial, { ...snapshot, rereads: [{ ...partial, dueAfterMs: 60_000 }] }]
}

const withGaps = (snapshot: Snapshot, gaps: readonly Gap[]): Snapshot => {
  const { takenAt: askedAt, endedAt: gaveUpAt } = snapshot
  const table = { ...snapshot.facts }
  for (const { fact, subject, code } of gaps)
    for (const key of Object.keys(table[fact] ?? {}).filter((own) => own === (subject ?? own)))
      table[fact] = {
        ...table[fact],
        [key]: { status: 'unavailable', error: errorRecord(code), askedAt, gaveUpAt },
      }
  return { ...snapshot, facts: table }
}
