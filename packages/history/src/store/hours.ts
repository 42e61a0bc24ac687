import { isOfMetric, metrics, type Numbers } from '../metrics/metrics.ts'
import { hourOf } from '../rules/clock.ts'
import { parsed } from '../rules/pack.ts'
import type { Queries } from './database.ts'
import type { RecordedCluster, RecordedNumbers } from './history.ts'

const ofServices = metrics.filter(({ per }) => per === 'service')

/**
 * Adds the numbers of a run to those of its hour, because expensive ones are read only by some of the runs. Returns whether it is the first
 * run of the hour. Services are left out, because each run can record other ones.
 */
export const addToHour = async (
  db: Queries,
  cluster: number,
  { at, numbers }: RecordedNumbers,
): Promise<boolean> => {
  const hour = hourOf(at)
  const known = await db
    .selectFrom('cluster')
    .leftJoin('hour', (join) => join.onRef('hour.cluster', '=', 'cluster.id').on('hour.hour', '=', hour))
    .select(['cluster.fingerprint', 'hour.fingerprint as earlierFingerprint', 'hour.at', 'hour.numbers'])
    .where('cluster.id', '=', cluster)
    .executeTakeFirstOrThrow()
  const earlier = known.fingerprint === known.earlierFingerprint ? parsed<Numbers>(known.numbers) : null
  const added = Object.fromEntries(
    Object.entries(numbers).filter(([key]) => !ofServices.some(({ id }) => isOfMetric(key, id))),
  )
  const values = {
    at: Math.max(at, known.at ?? at),
    numbers: JSON.stringify({ ...earlier, ...added }),
    fingerprint: known.fingerprint,
  }
  await db
    .insertInto('hour')
    .values({ cluster, hour, ...values })
    .onConflict((conflict) => conflict.columns(['cluster', 'hour']).doUpdateSet(values))
    .execute()
  return known.at === null
}

/** The numbers of each hour in which the cluster had its current fingerprint. */
export const hourlyNumbersOf = async (
  db: Queries,
  { id, fingerprint, lastRunAt }: RecordedCluster,
  from: number,
): Promise<readonly RecordedNumbers[]> => {
  const rows = await db
    .selectFrom('hour')
    .select(['at', 'numbers'])
    .where('cluster', '=', id)
    .where('hour', '>=', hourOf(from))
    .where('hour', '<=', hourOf(lastRunAt))
    .where('at', '>=', from)
    .where('fingerprint', fingerprint === null ? 'is' : '=', fingerprint)
    .orderBy('hour')
    .execute()
  return rows.map(({ at, numbers }) => ({ at, numbers: parsed<Numbers>(numbers) ?? {} }))
}
