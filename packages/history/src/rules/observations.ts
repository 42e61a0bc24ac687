import type { Finding } from '@restate-preflight/core'
import { isCounted, isSkipped } from '@restate-preflight/core/host'
import { type NodeReport, outagesInReport, type Report } from '@restate-preflight/engine'
import { callObservationsOf, wouldShowOutage } from './call-observations.ts'
import type { SubjectState, PeriodKind } from './period.ts'

/** The value of a finding that reports a change. The next run no longer has it, which does not mean that it is resolved. */
export const eventValue = 'event'

/** All observations of a run. */
export const observationsOf = (report: Report): readonly SubjectState[] => {
  const { cluster, findings } = report
  const { lifecycle, metadata, nodes, fingerprint } = cluster
  const leader = metadata?.leader ?? null
  const state = { kind: 'cluster', subject: '', value: lifecycle.state, label: cluster.name ?? '' } as const
  if (isSilent(cluster)) return [state]
  return [
    state,
    ...callObservationsOf(report),
    ...(fingerprint === null
      ? []
      : [{ kind: 'fingerprint', subject: '', value: fingerprint, label: '' } as const]),
    ...(leader === null ? [] : [{ kind: 'metadata-leader', subject: '', value: leader, label: '' } as const]),
    ...nodes.filter(wasAsked).flatMap(({ id, name, state, generation, version }): readonly SubjectState[] => {
      const about = { subject: id, label: name ?? '' }
      return [
        { kind: 'node', value: state, ...about },
        ...(generation === null ? [] : [{ kind: 'process', value: String(generation), ...about } as const]),
        ...(version === null ? [] : [{ kind: 'version', value: version, ...about } as const]),
      ]
    }),
    ...findings
      .filter(({ confirmation }) => confirmation !== 'transient')
      // No later run would show the end of these findings.
      .filter(({ check }) => !report.checks.some(({ id, onlyInOutage }) => id === check && onlyInOutage))
      .flatMap((finding) =>
        subjectsOf(finding).map(
          (subject) =>
            ({
              kind: 'finding',
              subject,
              value: finding.isEvent === true ? eventValue : '',
              label: isCounted(finding) && !namesOutage(finding, report) ? finding.summary : '',
            }) as const,
        ),
      ),
  ]
}

/**
 * The subjects of a finding in the history. Nodes are followed one by one, so that the finding about a node that has been down for a day
 * keeps its age when a second node goes down.
 */
export const subjectsOf = ({ check, message, key, targets }: Finding): readonly string[] => {
  const about = `${check}/${message}${key === null ? '' : `#${key.slice(0, maxKeyLength)}`}`
  const nodes = targets.filter(({ kind }) => kind === 'node').slice(0, maxNodes)
  return nodes.length === 0 ? [about] : nodes.map(({ id }) => `${about} ${id}`)
}

/** Whether the title of a finding only repeats what does not work. Its outages are events of their own, each with its own start. */
const namesOutage = ({ summary }: Finding, report: Report): boolean =>
  [report.cluster.impact, ...outagesInReport(report)].some(
    ({ problem }) => problem?.toLowerCase() === summary.toLowerCase(),
  )

const maxNodes = 100
/** PostgreSQL limits the size of index entries. */
const maxKeyLength = 500

/** With `--single-address`, nothing is known about the other nodes, although their state is `unreachable`. */
const wasAsked = ({ error }: NodeReport): boolean => error === null || !isSkipped(error)

/** If no node answers, nothing is known about nodes and findings. */
const isSilent = ({ lifecycle }: Report['cluster']): boolean => lifecycle.state === 'no-contact'

/**
 * Whether a run shows that a subject no longer has its last value, although it does not mention it. Findings only end if their check ran.
 * If a node did not report its version, it still has one.
 */
export const isOver = (kind: PeriodKind, subject: string, report: Report): boolean => {
  const { checks, cluster } = report
  if (kind === 'services') return subject === report.run.profile
  if (isSilent(cluster)) return false
  if (kind === 'outage') return wouldShowOutage(subject, report)
  if (kind === 'deployment') return cluster.services?.registrations !== undefined
  if (kind === 'node') return cluster.nodes.every((node) => node.id !== subject || wasAsked(node))
  if (kind !== 'finding') return false
  const check = checks.find(({ id }) => subject.startsWith(`${id}/`))
  return check?.outcome === 'pass' || check?.outcome === 'finding'
}
