/** A stored run of the regular schedule. Times are milliseconds since the epoch. */
export interface Run {
  readonly id: string
  readonly cluster: string
  readonly startedAt: number
  readonly endedAt: number
}

export interface Span {
  readonly from: number
  readonly until: number
}

/** The time from the end of a run to the start of the next one. */
export interface Wait {
  readonly cluster: string
  readonly ms: number
  /** Without the time of outages. */
  readonly beyondOutagesMs: number
}

/** All waits of the clusters during a span, also before their first run and after their last one. */
export const waitsOf = (
  clusters: readonly string[],
  runs: readonly Run[],
  whole: Span,
  outages: readonly Span[],
): readonly Wait[] => {
  const ofCluster = Map.groupBy(
    runs.toSorted((a, b) => a.startedAt - b.startedAt),
    ({ cluster }) => cluster,
  )
  return clusters.flatMap((cluster) => {
    const own = ofCluster.get(cluster) ?? []
    return [whole.from, ...own.map(({ endedAt }) => endedAt)].map((from, index) => {
      const until = own[index]?.startedAt ?? whole.until
      const excused = outages.map((outage) =>
        Math.max(0, Math.min(until, outage.until) - Math.max(from, outage.from)),
      )
      return {
        cluster,
        ms: until - from,
        beyondOutagesMs: excused.reduce((rest, ms) => rest - ms, until - from),
      }
    })
  })
}

/** The runs that began while another one of their cluster was running: two workers did the same work. */
export const doubledRuns = (runs: readonly Run[]): readonly Run[] =>
  [...Map.groupBy(runs, ({ cluster }) => cluster).values()].flatMap((own) =>
    own.filter((run) =>
      own.some((other) => other !== run && other.startedAt <= run.startedAt && run.startedAt < other.endedAt),
    ),
  )
