import { collectDefaultMetrics, Counter, Gauge, Registry } from 'prom-client'

/** The problems, counters and metrics of this process. */
export interface SelfReport {
  /** Sets a problem, or clears it with null. Returns whether its text has changed. */
  set(part: Part, problem: string | null): boolean
  has(part: Part): boolean
  /** The texts of all problems. */
  problems(): readonly string[]
  /** Increases a counter. `label` is the cluster or the host of the receiver, if the counter has one. */
  count(counter: CounterName, label?: string, amount?: number): void
  /** The metrics in the format of Prometheus. */
  metrics(): Promise<string>
}

/**
 * `history`: the last run was not recorded. `queue`: the database that several processes share does not answer. `workers`: their
 * configurations differ. `clock`: one of their clocks differs from that of the database.
 */
const parts = ['history', 'queue', 'configuration', 'heartbeat', 'workers', 'clock'] as const
type Part = (typeof parts)[number]

const counters = {
  alert_messages: { help: 'Messages that a webhook has accepted.', label: 'receiver' },
  alert_failures: { help: 'Messages that a webhook has not accepted.', label: 'receiver' },
  check_failures: { help: 'Checks that ended without a report.', label: 'cluster' },
  history_failures: { help: 'Runs that could not be recorded.', label: null },
  heartbeat_failures: { help: 'Heartbeats that were not accepted.', label: null },
  plugin_errors: { help: 'Errors that nothing has handled, probably in a plugin.', label: null },
  reload_failures: { help: 'Configurations that were refused when they were loaded again.', label: null },
} as const
type CounterName = keyof typeof counters

export const selfReport = (): SelfReport => {
  const registry = new Registry()
  // By default, measuring the delay of the event loop wakes the process 100 times a second.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 1_000 })
  const problems = new Map<Part, string>()
  const up = new Gauge({
    name: 'restate_preflight_serve_up',
    help: 'Whether a part of this process works.',
    labelNames: ['part'],
    registers: [registry],
  })
  const counted = new Map(
    Object.entries(counters).map(([name, { help, label }]) => [
      name,
      new Counter({
        name: `restate_preflight_${name}_total`,
        help,
        labelNames: label === null ? [] : [label],
        registers: [registry],
      }),
    ]),
  )
  return {
    set: (part, problem) => {
      const before = problems.get(part) ?? null
      if (problem === null) problems.delete(part)
      else problems.set(part, problem)
      return problem !== before
    },
    has: (part) => problems.has(part),
    problems: () => [...problems.values()],
    count: (name, value, amount = 1) => {
      const { label } = counters[name]
      counted.get(name)?.inc(label === null ? {} : { [label]: value ?? '' }, amount)
    },
    metrics: async () => {
      for (const part of parts) up.set({ part }, Number(!problems.has(part)))
      return (await registry.metrics()).replaceAll(gaugeNamedTotal, '# TYPE $1 untyped')
    },
  }
}

/** promtool refuses gauges whose name ends in `_total`. Dashboards for Node.js query these names, so they lose their type instead. */
const gaugeNamedTotal = /^# TYPE (nodejs_active_\w+_total) gauge$/gmu
