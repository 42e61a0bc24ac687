import { type Fact, facts, type MetadataDigest, type Snapshot, valueOf } from '@restate-preflight/core'
import { actionsFor, describeNewerVersion, errorCodes, factOf, withFacts } from '@restate-preflight/core/host'
import { undecodable } from './transport/fact-of-reply.ts'

/** The errors that a changed table or format causes: a query that fails or is refused, and a value or reply that cannot be decoded. */
const codes: ReadonlySet<string> = new Set([
  errorCodes.adminApiError,
  errorCodes.notAdminApi,
  errorCodes.metadataUndecodable,
  errorCodes.replyUndecodable,
])

/** Patch releases keep their formats. If Restate has a newer minor version, the errors that this can explain advise an upgrade first. */
export const withAdviceForNewerServer = (snapshot: Snapshot): Snapshot => {
  const newer = describeNewerVersion([
    valueOf(snapshot, facts.adminApi)?.version ?? null,
    ...(valueOf(snapshot, facts.nodesConfiguration)?.nodes.map(({ binaryVersion }) => binaryVersion) ?? []),
  ])
  if (newer === null) return snapshot
  const upgrade = { text: `Upgrade restate-preflight. ${newer}` }
  const advised = (fact: Fact<unknown>): Fact<unknown> => {
    if (fact.status !== 'unavailable' || !codes.has(fact.error.code) || fact.error.actions !== undefined)
      return fact
    // If the Admin API has answered, its port is right.
    const isMisleading =
      fact.error.code === errorCodes.notAdminApi && valueOf(snapshot, facts.adminApi) !== undefined
    return {
      ...fact,
      error: { ...fact.error, actions: [upgrade, ...(isMisleading ? [] : actionsFor(fact.error))] },
    }
  }
  return withFacts(
    snapshot,
    mapValues(snapshot.facts, (bySubject, id) =>
      mapValues(bySubject, (fact, key) =>
        advised(
          id === facts.stored.id ? unknownIfUndecodable(factOf(snapshot, facts.stored, key), key) : fact,
        ),
      ),
    ),
  )
}

/** A stored value that cannot be decoded may have a new format, so it does not count as damaged. */
const unknownIfUndecodable = (fact: Fact<MetadataDigest | null>, key: string): Fact<unknown> =>
  fact.status === 'unavailable' || fact.value?.failure == null
    ? fact
    : {
        status: 'unavailable',
        error: undecodable(key, { failure: fact.value.failure }),
        askedAt: fact.readAt,
        gaveUpAt: fact.readAt,
      }

const mapValues = <T>(
  all: Readonly<Record<string, T>>,
  change: (value: T, key: string) => T,
): Record<string, T> =>
  Object.fromEntries(Object.entries(all).map(([key, value]) => [key, change(value, key)]))
