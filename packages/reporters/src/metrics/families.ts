import type { Severity } from '@restate-preflight/core'
import {
  clusterStates,
  identifyingAddress,
  nodeStates,
  severities,
  type Standing,
  standingOf,
  standings,
} from '@restate-preflight/core/host'
import {
  type HandlerTraffic,
  pluginsOf,
  type Report,
  type TrafficReport,
  type Verdict,
} from '@restate-preflight/engine'
import type { Family, MetricSample } from './family.ts'
import { storeFamilies } from './store-families.ts'
import { parseSkipCause } from '../skip-causes.ts'

type Labels = MetricSample['labels']

/**
 * The report as gauges. There are no labels for partitions or logs, and a report lists at most 200 handlers. So the number of
 * series is bounded.
 */
export const familiesOf = (report: Report): readonly Family[] => {
  const { cluster, run, tool, verdict, grade, coverage, gate, checks, errors } = report
  // The name from the configuration is also known if no node answers, so the labels of a series do not change.
  const own = {
    cluster: run.cluster ?? cluster.name ?? '',
    address: identifyingAddress(run) ?? '',
    profile: run.profile,
  }
  const sample = (value: number, labels: Labels = {}): MetricSample => ({
    labels: { ...own, ...labels },
    value,
  })
  const known = (value: number | null | undefined): readonly MetricSample[] =>
    value === null || value === undefined ? [] : [sample(value)]
  /** One series for each word, with the value 1 for the current one. Alerts then do not need to know numbers. */
  const oneOf = (label: string, words: readonly string[], holds: string) =>
    words.map((word) => sample(word === holds ? 1 : 0, { [label]: word }))
  return [
    {
      name: 'build_info',
      help: 'Version of restate-preflight. Always 1.',
      samples: [sample(1, { version: tool.version })],
    },
    {
      name: 'verdict',
      help: 'Verdict of the run. 1 for the current verdict, 0 for the others.',
      samples: oneOf('verdict', verdicts, verdict),
    },
    { name: 'gate_passed', help: 'Whether the gate passed.', samples: [sample(Number(gate.passed))] },
    { name: 'exit_code', help: 'The exit code of the run.', samples: [sample(gate.exitCode)] },
    {
      name: 'grade_score',
      help: 'Grade from 0 to 100. Missing if the grade is withheld.',
      samples: known(grade.score),
    },
    {
      name: 'grade_score_at_best',
      help: 'Best possible grade. Only present if the grade is withheld.',
      samples: known(grade.wouldBe?.score),
    },
    {
      name: 'plugin_grade',
      help: 'Grade of a plugin: 4 for A, 3 for B, 2 for C, 1 for D, 0 for F. Missing if it has no grade.',
      samples: pluginsOf(report).flatMap(({ name, grade: letter }) =>
        letter === null ? [] : sample(gradePoints[letter], { plugin: name }),
      ),
    },
    {
      name: 'coverage_ratio',
      help: 'Share of the applicable checks that could run.',
      samples: [sample(Number(coverage.toFixed(4)))],
    },
    {
      name: 'findings',
      help: 'Findings by severity and status (counted, or the reason why not). Missing if no check could run.',
      samples: findingCounts(report).map(({ labels, value }) => sample(value, labels)),
    },
    {
      name: 'check_findings',
      help: 'Counted findings by check and severity. Missing if there are none.',
      samples: checkCounts(report).map(({ labels, value }) => sample(value, labels)),
    },
    {
      name: 'check_outcome',
      help: 'Outcome of a check. Always 1.',
      samples: checks.map(({ id, outcome }) => sample(1, { check: id, outcome })),
    },
    {
      name: 'errors',
      help: 'Connection errors and failed checks.',
      samples: [sample(errors.length)],
    },
    {
      name: 'cluster_state',
      help: 'State of the cluster. 1 for the current state, 0 for the others.',
      samples: oneOf('state', clusterStates, cluster.lifecycle.state),
    },
    {
      name: 'nodes',
      help: 'Nodes by state. Missing if no node was asked.',
      samples: (hasOnlyAdminApi(report) ? [] : nodeStates).map((state) =>
        sample(cluster.nodes.filter((node) => node.state === state).length, { state }),
      ),
    },
    {
      name: 'partitions',
      help: 'Number of partitions.',
      samples: known(cluster.partitions?.count),
    },
    {
      name: 'partitions_led',
      help: 'Number of partitions with a leader.',
      samples: known(cluster.partitions?.led),
    },
    { name: 'logs', help: 'Number of logs.', samples: known(cluster.logs?.count) },
    {
      name: 'logs_without_write_quorum',
      help: 'Number of logs that do not accept writes, up to 100.',
      samples: known(cluster.logs?.withoutWriteQuorum.length),
    },
    ...storeFamilies(cluster, own),
    ...handlerFamilies(cluster.services?.traffic, own),
    { name: 'run_rpcs', help: 'Number of RPCs of the run.', samples: [sample(run.rpcs)] },
    {
      name: 'run_received_bytes',
      help: 'Number of bytes that the run received.',
      samples: [sample(run.bytesReceived)],
    },
    {
      name: 'run_duration_seconds',
      help: 'Duration of the run in seconds.',
      samples: [sample(run.durationMs / 1_000)],
    },
    { name: 'run_aborted', help: 'Whether the run was interrupted.', samples: [sample(Number(run.aborted))] },
    {
      name: 'run_end_timestamp_seconds',
      help: 'End of the run as a Unix timestamp in seconds.',
      samples: [sample(Date.parse(run.endedAt) / 1_000)],
    },
  ]
}

const hasOnlyAdminApi = ({ scope }: Report): boolean =>
  scope?.nodes.status === 'not-examined' && parseSkipCause(scope.nodes.reason) === 'no-fabric-address'

const handlerFamilies = (traffic: TrafficReport | undefined, labels: Labels): readonly Family[] => {
  if (traffic === undefined) return []
  const { handlers, handlerCount } = traffic
  const family = (name: string, help: string, read: (calls: HandlerTraffic) => number | null): Family => ({
    name: `handler_${name}`,
    help,
    samples: handlers.flatMap((calls) => {
      const { service, handler } = calls
      const value = read(calls)
      return value === null
        ? []
        : { labels: { ...labels, service, handler }, value: Number(value.toFixed(6)) }
    }),
  })
  const seconds = (ms: number | null): number | null => ms && ms / 1_000
  return [
    family(
      'calls_per_second',
      'Recent calls per second. Missing if Restate retains no ended calls of the handler.',
      ({ perMinute, isRetained }) => (isRetained ? perMinute / 60 : null),
    ),
    family(
      'failing_ratio',
      'Share of the recent and open calls that have an error. Missing without calls or retention.',
      ({ calls, failed, isRetained }) => (calls > 0 && isRetained ? failed / calls : null),
    ),
    family('open_calls', 'Calls that have not ended, except for scheduled calls.', ({ open }) => open),
    family('duration_median_seconds', 'Median duration of the recent calls that succeeded.', ({ medianMs }) =>
      seconds(medianMs),
    ),
    family(
      'duration_p90_seconds',
      '90th percentile of the duration of the recent calls that succeeded.',
      ({ p90Ms }) => seconds(p90Ms),
    ),
    family('outage', 'Whether the handler has an outage.', ({ state }) => Number(state === 'outage')),
    {
      name: 'handlers_omitted',
      help: 'Handlers without metrics, because only the 200 worst have them.',
      samples: [{ labels, value: handlerCount - handlers.length }],
    },
  ]
}

const gradePoints = { A: 4, B: 3, C: 2, D: 1, F: 0 } as const

const verdicts = ['ok', 'degraded', 'failing', 'inconclusive'] as const satisfies Verdict[]

/** All possible combinations, so that a series does not disappear when it becomes zero. */
const findingCounts = (report: Report): readonly MetricSample[] => {
  if (report.checks.every(({ targets }) => targets.judged === 0)) return []
  const counts = Map.groupBy(report.findings, (finding) => keyOf(finding.severity, standingOf(finding)))
  return severities
    .flatMap((severity) => standings.map((standing) => ({ severity, standing })))
    .filter(({ severity, standing }) => (severity === 'info' ? standing !== 'counted' : standing !== 'info'))
    .map((labels) => ({ labels, value: counts.get(keyOf(labels.severity, labels.standing))?.length ?? 0 }))
}

const keyOf = (severity: Severity, standing: Standing): string => `${severity} ${standing}`

const checkCounts = (report: Report): readonly MetricSample[] =>
  [
    ...Map.groupBy(
      report.findings.filter((finding) => standingOf(finding) === 'counted'),
      ({ check, severity }) => `${check} ${severity}`,
    ),
  ].map(([key, own]) => {
    const [check = '', severity = ''] = key.split(' ')
    return { labels: { check, severity }, value: own.length }
  })
