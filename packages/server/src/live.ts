import { allClustersReport, type Report, type StatusReport } from '@restate-preflight/engine'

/** The latest results for a cluster. */
export interface LiveCluster {
  /** Its name in the configuration. */
  readonly name: string
  /** The state of the cluster and its nodes. During a check, it is newer than the report. */
  readonly status: StatusReport | null
  /** The report of the last check; null until the first one ends. */
  readonly report: Report | null
  /** The last reports of its less frequent schedules. */
  readonly others: readonly Report[]
  /** When those schedules last ended without a report, by profile, in milliseconds since the epoch. */
  readonly failedAt?: ReadonlyMap<string, number>
}

/** The latest results for all clusters, in memory. */
export interface LiveClusters {
  /** All clusters, worst first. Those that have not been checked come last. */
  all(): readonly LiveCluster[]
  get(name: string): LiveCluster | undefined
  /** Has no effect on a cluster that was removed. `ageMs` is the age of a report that is not new. */
  update(name: string, results: Partial<Omit<LiveCluster, 'name'>>, ageMs?: number): void
  /** The time since its report was made, whatever has happened to a clock since; infinite without a report. */
  ageOf(name: string): number
  /** Replaces the list of clusters. `others` are the profiles of their less frequent schedules. */
  keep(clusters: readonly { readonly name: string; readonly others: readonly string[] }[]): void
  /** Calls the listener after each update, until the returned function is called. */
  subscribe(listener: (cluster: LiveCluster) => void): () => void
}

export const liveClusters = (names: readonly string[]): LiveClusters => {
  let clusters = new Map(names.map((name) => [name, unchecked(name)]))
  const listeners = new Set<(cluster: LiveCluster) => void>()
  const madeAt = new WeakMap<Report, number>()
  return {
    all: () => {
      const { reports } = allClustersReport([...clusters.values()].flatMap(({ report }) => report ?? []))
      const rank = ({ report }: LiveCluster): number => {
        if (report === null) return reports.length
        // Its check is only inconclusive, but nothing in such a cluster is known to work.
        return report.cluster.lifecycle.state === 'no-contact' ? -1 : reports.indexOf(report)
      }
      return [...clusters.values()].toSorted((a, b) => rank(a) - rank(b))
    },
    get: (name) => clusters.get(name),
    ageOf: (name) => {
      const report = clusters.get(name)?.report ?? null
      return report === null ? Infinity : performance.now() - (madeAt.get(report) ?? 0)
    },
    update: (name, results, ageMs = 0) => {
      const before = clusters.get(name)
      if (before === undefined) return
      const cluster = { ...before, ...results }
      if (results.report != null) {
        const known = before.report?.run.id === results.report.run.id ? madeAt.get(before.report) : undefined
        madeAt.set(results.report, known ?? performance.now() - ageMs)
      }
      clusters.set(name, cluster)
      for (const listener of listeners) listener(cluster)
    },
    keep: (kept) => {
      clusters = new Map(
        kept.map(({ name, others }) => {
          const cluster = clusters.get(name) ?? unchecked(name)
          const failedAt = new Map([...(cluster.failedAt ?? [])].filter(([one]) => others.includes(one)))
          return [
            name,
            {
              ...cluster,
              failedAt,
              others: cluster.others.filter(({ run }) => others.includes(run.profile)),
            },
          ]
        }),
      )
    },
    subscribe: (listener) => {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    },
  }
}

const unchecked = (name: string): LiveCluster => ({ name, status: null, report: null, others: [] })
