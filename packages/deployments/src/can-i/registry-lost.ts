import { facts, preflight, valueOf, valuesOf } from '@restate-preflight/core'
import { cachedVersion } from '@restate-preflight/core/helpers'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { RegisterSituation } from './register-situation.ts'
import { type Objection, outage } from './ruling.ts'

/** A dry run only uses the cache of a node. The store is read after the caches, so a registration in between does not count. */
export const registryLost = ({ snapshot }: RegisterSituation): readonly Objection[] => {
  const stored = valueOf(snapshot, facts.storedAfter)?.schema_registry
  const idents = valuesOf(snapshot, facts.ident)
  const cached = Math.max(
    ...snapshot.nodes
      .flatMap(({ key, id }) => (id === null ? [] : (idents.get(key) ?? [])))
      .map((ident) => cachedVersion(ident, 'schema_registry')),
  )
  if (stored === undefined || cached <= (stored ?? 0)) return []
  return [
    {
      reason: 'the metadata store has lost changes of the registry',
      details: [
        `The nodes have version ${cached}, and the store has ${stored ?? 'none'}, so they would ignore the registration.`,
      ],
      steps: [
        {
          text: 'Repair the store first. For the steps:',
          command: preflight('check', 'consistency/cache-not-ahead'),
        },
      ],
    },
  ]
}

/** A registration would reach only one of the servers. */
export const separateServers = ({ snapshot }: RegisterSituation): readonly Objection[] =>
  lifecycleOf(snapshot)
    .outages.filter(({ because }) => because === 'separate-servers')
    .map(({ problem }) => ({
      reason: problem,
      details: ['New connections keep seeing different deployments.'],
      consequence: outage,
      steps: [{ text: 'For the steps:', command: preflight('check', 'services/one-registry') }],
    }))
