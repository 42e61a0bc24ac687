import { readTlsFiles } from '@restate-preflight/cluster'
import { openHttpClient } from '@restate-preflight/cluster/http'
import { systemClock, type PlannedCollector } from '@restate-preflight/engine'
import { withOwnFacts, type OpenClient } from '@restate-preflight/engine/collect'
import type { OpenSource } from '../connect/disposable-source.ts'

/** A source with the custom facts of plugins. Loaded only if there are any. */
export const collecting = (
  live: OpenSource,
  collectors: readonly PlannedCollector[],
  now: () => number = systemClock.now,
): OpenSource => ({
  ...withOwnFacts(live, { collectors, openClient: clientsOf(collectors), now }),
  [Symbol.asyncDispose]: () => live[Symbol.asyncDispose](),
})

/** The TLS files are read again for each snapshot, so that renewed certificates are used. */
const clientsOf = (collectors: readonly PlannedCollector[]): OpenClient => {
  const filesOf = new Map(collectors.map(({ collector, tls = {} }) => [collector.fact.id, tls]))
  return async (wanted) =>
    openHttpClient({
      ...wanted,
      tls: await readTlsFiles(filesOf.get(wanted.fact) ?? {}, `collectors.${wanted.fact}.tls.`),
    })
}
