import type { Report } from '@restate-preflight/engine'
import { toleranceMs } from '../rules/clock.ts'
import { type Identity, matchOf } from '../rules/identity.ts'
import { parsed } from '../rules/pack.ts'
import type { Queries, StoreContext } from './database.ts'
import type { RecordedCluster } from './history.ts'

/** The ID of the cluster that runs with this identity belong to. */
export const clusterIdOf = async (db: Queries, identity: Identity): Promise<number | undefined> => {
  const clusters = db
    .selectFrom('cluster')
    .select(['id', 'name', 'fingerprint', 'address', 'label'])
    .orderBy('id', 'desc')
  const candidates = await clusters
    .where((where) =>
      where.or((['name', 'fingerprint', 'address'] as const).map((key) => where(key, '=', identity[key]))),
    )
    .execute()
  const { fingerprint } = identity
  const match = matchOf(candidates, identity)
  if (fingerprint === null || match?.fingerprint === fingerprint) return match?.id
  // Another cluster has answered in its place since.
  const former = await clusters
    .where('id', 'in', ({ selectFrom }) =>
      selectFrom('period')
        .select('cluster')
        .where('kind', '=', 'fingerprint')
        .where('value', '=', fingerprint),
    )
    .execute()
  return matchOf([...former.map((one) => ({ ...one, fingerprint })), ...candidates], identity)?.id
}

/** Creates or updates a cluster, and returns its ID. Until the transaction ends, no other one records a run of it. */
export const saveCluster = async (
  { db, serialize }: StoreContext,
  identity: Identity,
  addresses: readonly string[],
): Promise<number> => {
  // The update below locks a cluster that exists. This keeps two transactions from creating it.
  await serialize(`cluster ${identity.name ?? ''}`)
  const known = {
    name: identity.name ?? undefined,
    fingerprint: identity.fingerprint ?? undefined,
    address: identity.address ?? undefined,
    label: identity.label ?? undefined,
    addresses: addresses.length === 0 ? undefined : JSON.stringify(addresses),
  }
  const id = await clusterIdOf(db, identity)
  if (id !== undefined) {
    await db.updateTable('cluster').set(known).where('id', '=', id).execute()
    return id
  }
  const created = db.insertInto('cluster').values(known).returning('id')
  return (await created.executeTakeFirstOrThrow()).id
}

/** The addresses of the nodes in a run. Without a fingerprint, the run may not know all of them. */
export const addressesIn = ({ cluster }: Report): readonly string[] =>
  cluster.fingerprint === null ? [] : cluster.nodes.flatMap(({ address }) => address ?? [])

/** All clusters with runs, the last checked first, or only the one with this ID. The subqueries read one entry of the index each. */
export const recordedClusters = async (
  db: Queries,
  now: number,
  only?: number,
): Promise<readonly RecordedCluster[]> => {
  const rows = await db
    .selectFrom('cluster')
    .select(['id', 'name', 'address', 'fingerprint', 'addresses'])
    .select(({ selectFrom }) => {
      const times = selectFrom('run').select('at').whereRef('run.cluster', '=', 'cluster.id').limit(1)
      const past = times.where('at', '<=', now + toleranceMs)
      return [times.orderBy('at').as('first'), past.orderBy('at', 'desc').as('last')]
    })
    .$if(only !== undefined, (query) => query.where('id', '=', only ?? 0))
    .execute()
  return rows
    .flatMap(({ id, name, address, fingerprint, addresses, first, last }) =>
      first === null
        ? []
        : {
            id,
            name: name ?? address ?? fingerprint ?? 'unknown',
            fingerprint,
            addresses: parsed<string[]>(addresses) ?? [],
            firstRunAt: first,
            lastRunAt: last ?? first,
          },
    )
    .toSorted((a, b) => b.lastRunAt - a.lastRunAt)
}
