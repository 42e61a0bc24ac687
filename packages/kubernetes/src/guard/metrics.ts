import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry } from 'prom-client'

/** The metrics of one process. */
export type GuardMetrics = ReturnType<typeof guardMetrics>

export const guardMetrics = () => {
  const registry = new Registry()
  // Otherwise, measuring the delay of the event loop wakes the process 100 times a second.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 1_000 })
  const named = (name: string, help: string) => ({
    name: `restate_preflight_guard_${name}`,
    help,
    registers: [registry],
  })
  return {
    registry,
    decisions: new Counter({
      ...named('decisions_total', 'Decisions of this process, without dry runs.'),
      labelNames: ['operation', 'decision', 'rule'],
    }),
    duration: new Histogram({
      ...named('decision_duration_seconds', 'How long decisions took.'),
      buckets: [0.1, 0.5, 1, 2, 5, 10, 20, 30],
    }),
    errors: new Counter({ ...named('errors_total', 'Errors of this process.'), labelNames: ['code'] }),
    pods: new Gauge(named('pods', 'Pods that are guarded.')),
    approvals: new Gauge(named('approvals', 'Pods that were allowed to stop, and still count as down.')),
    waiting: new Gauge(
      named('waiting_deletions', 'Denied deletions that a rollout or scale-down waits for.'),
    ),
    reachable: new Gauge(
      named('reachable', 'Is 0 while the self-test shows that the API server does not reach the guard.'),
    ),
    certificateExpiry: new Gauge(
      named('certificate_expiry_timestamp_seconds', 'When the certificate of the webhook expires.'),
    ),
  }
}
