import type { Action, Finding } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { type Report, reportSchemaVersion } from '@restate-preflight/engine'

interface FindingV1 extends Omit<Finding, 'key' | 'summary' | 'details' | 'actions' | 'waiver'> {
  readonly symptom: string
  readonly required: string
  readonly current: string
  readonly action: string
  readonly docs: string
  readonly waived: Finding['waiver']
  readonly baseline: 'new' | 'unchanged' | 'worsened' | null
}

/** The fields of a report 1.x that need a translation. Fields that were added later are missing in it. */
export interface ReportV1 extends Omit<Report, 'gate' | 'findings'> {
  readonly gate: Omit<Report['gate'], 'reasons'> & { readonly reasons: readonly string[] }
  readonly findings: readonly FindingV1[]
  readonly baseline: unknown
}

/** The current form of a report 1.x. What it did not record is null or empty. */
export const upgradeReport = ({ baseline: _, ...report }: ReportV1): Report => {
  const { run, gate, waivers } = report
  const cluster = withActions(report.cluster)
  const { partitions } = cluster
  const stopped = (partitions?.leaderless ?? []).map(
    (partition) => ({ partition, because: 'no-leader', node: null }) as const,
  )
  return {
    ...report,
    schemaVersion: reportSchemaVersion,
    run: { ...run, cluster: null },
    cluster: {
      ...cluster,
      lifecycle: { ...cluster.lifecycle, transitions: [] },
      partitions: partitions && { ...partitions, stopped },
      tolerance: null,
      impact: {
        problem: null,
        effect: 'The report does not contain the impact on callers.',
        stoppedPartitions: stopped.length,
        nodes: [],
      },
    },
    gate: {
      ...gate,
      reasons: gate.reasons.map((text) => ({
        rule: gate.rules.find(({ name, held }) => !held && text.includes(name))?.name ?? 'unknown',
        checks: report.checks.map(({ id }) => id).filter((id) => text.includes(id)),
        text,
      })),
    },
    waivers: waivers && { file: waivers.file, entries: waivers.entries },
    checks: withActions(report.checks),
    findings: report.findings.map(upgradeFinding),
    errors: withActions(report.errors),
  }
}

const upgradeFinding = ({
  symptom,
  required,
  current,
  action,
  docs: _,
  waived,
  baseline: __,
  ...rest
}: FindingV1): Finding => ({
  ...rest,
  key: null,
  summary: symptom,
  details: `Required: ${required}. Found: ${current}.`,
  actions: actionsOf(action),
  waiver: waived ?? null,
})

const actionsOf = (text: unknown): readonly Action[] =>
  typeof text === 'string' && text !== '' ? [{ text }] : []

/** Advice was plain text: `action` of errors, `mend` of the review before provisioning, and `nextSteps`. */
const withActions = <T>(value: T): T => {
  if (Array.isArray(value)) return value.map(withActions) as T
  if (!isRecord(value)) return value
  const entries = Object.entries(value).map(([name, part]) => {
    if (name === 'action') return ['actions', actionsOf(part)]
    if (name === 'mend') return ['fix', actionsOf(part)[0] ?? null]
    return [name, name === 'nextSteps' ? [part].flat().flatMap(actionsOf) : withActions(part)]
  })
  return Object.fromEntries(entries) as T
}
