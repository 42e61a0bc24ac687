import { type Action, type Finding, preflight } from '@restate-preflight/core'
import { toAction } from '@restate-preflight/core/host'
import { canForbidRestarts, type PlannedCheck } from '../select/plan.ts'
import type { JudgedCheck } from '../judge/judged-check.ts'
import type { ClusterReport } from './report.ts'
import type { Examinations } from './scope/scope.ts'

/** Why no node may stop. */
export interface RestartBan {
  /** The finding to solve first. */
  readonly finding: Finding
  /** The IDs of all checks that forbid restarts for a reason of their own. */
  readonly checks: readonly string[]
  /** Those of them with such a finding that is not waived. The waiver of a cause does not accept the ban that follows from it. */
  readonly unwaived: readonly string[]
  /** Set if the report does not have the finding, because only the history or a check that is not selected shows it. */
  readonly isHidden?: true
  /** The metadata keys that are damaged, as far as the findings name them. */
  readonly keys: readonly string[]
  /** False if it may be a cache that lags for seconds after a write, which a single read cannot tell from damage. */
  readonly isConfirmed: boolean
}

/** The checks that can find a reason to keep all nodes running. */
export const keepBanChecks = <One extends Pick<PlannedCheck, 'check'>>(
  planned: readonly One[],
): readonly One[] => planned.filter(({ check }) => canForbidRestarts(check))

/** The ban among sorted findings; null if nodes may restart. A waiver lets a run pass, but does not make a restart safe, so it lifts no ban. */
export const findRestartBan = (
  findings: readonly Finding[],
  judged: readonly JudgedCheck[],
): RestartBan | null => {
  const dangers = findings.filter(({ keepNodesRunning }) => keepNodesRunning)
  const ids = new Set<string | null>(dangers.map(({ id }) => id))
  const roots = dangers.filter(({ causedBy }) => !ids.has(causedBy))
  const finding = roots.find(({ causedBy }) => causedBy === null) ?? roots[0]
  if (finding === undefined) return null
  const targets = dangers.flatMap((danger) => danger.targets)
  const transitional = new Set(judged.filter(({ check }) => check.transitional).map(({ check }) => check.id))
  return {
    finding,
    checks: [...new Set([finding, ...roots].map(({ check }) => check))],
    unwaived: [...new Set(roots.filter(({ waiver }) => waiver === null).map(({ check }) => check))],
    keys: targets.filter(({ kind }) => kind === 'metadata-key').map(({ id }) => id),
    isConfirmed: !dangers.every(
      ({ check, confirmation }) => confirmation === 'unconfirmed' && transitional.has(check),
    ),
  }
}

/** What takes the place of steps that could stop or start a node. */
export const insteadOfRestart = ({ finding, isHidden }: RestartBan): Action => {
  const warning = 'Keep all nodes running, and do not start a stopped one.'
  if (isHidden !== true)
    return {
      text: `${warning} Solve the finding of ${finding.check} first, and then check again for the remaining steps.`,
    }
  return toAction({
    text: `${warning} ${finding.check} finds damage that this report does not list. For the repair:`,
    command: preflight('check', 'maintenance'),
  })
}

/** The first lines and the next steps of a report under a confirmed ban. The usual steps of a state can include a restart. */
export const withRestartWarning = (
  cluster: ClusterReport,
  ban: RestartBan,
  { calls }: Examinations,
): ClusterReport => {
  const { impact, lifecycle } = cluster
  const warning = `Do not restart any node (${ban.finding.check}).`
  // Without an outage, the usual text says that a node may be lost.
  const effect = impact.problem === null ? (calls.summary ?? '') : impact.effect
  const repair = toAction({
    text: 'Keep all nodes running. For the repair:',
    command: preflight('check', 'maintenance'),
  })
  return {
    ...cluster,
    impact: { ...impact, effect: `${warning} ${effect}`.trim(), warning },
    lifecycle: { ...lifecycle, nextSteps: [repair] },
  }
}
