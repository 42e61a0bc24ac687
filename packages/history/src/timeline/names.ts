import type { History, RecordedCluster } from '../store/history.ts'
import type { Period } from '../rules/period.ts'

/** The last known name. */
export const findLastName = (periods: readonly Period[]): string | null =>
  periods.findLast(({ label }) => label !== '')?.label ?? null

/** The name of a cluster, and its nodes since `from` with their names. */
export const namesSince = async (
  history: History,
  cluster: RecordedCluster,
  from: number,
): Promise<{ readonly cluster: string; readonly nodes: ReadonlyMap<string, string | null> }> => {
  const periods = await history.periods(cluster.id, { from, kinds: ['cluster', 'node'] })
  const nodes = Map.groupBy(
    periods.filter(({ kind }) => kind === 'node'),
    ({ subject }) => subject,
  )
  return {
    cluster: findLastName(periods.filter(({ kind }) => kind === 'cluster')) ?? cluster.name,
    nodes: new Map([...nodes].map(([id, own]) => [id, findLastName(own)])),
  }
}
