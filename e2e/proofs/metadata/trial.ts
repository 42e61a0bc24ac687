import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Finding } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { runCli } from '@restate-preflight/local-cluster/harness'
import type { Backup, Edit } from './edits.ts'
import type { Stage } from './stage.ts'
import { changesIn, Operator, outlastCaution } from './operator.ts'

/** What an edit did, and what the audit reported before the restart. */
export interface Trial {
  /** What callers saw after a restart without a repair; null if all was well. */
  readonly harm: string | null
  readonly exitCode: number
  readonly findings: readonly string[]
  readonly isNamed: boolean
  readonly isRepaired: boolean
  readonly mistakes: readonly string[]
}

/** A repair can uncover the next finding. */
const maxRepairs = 4

/** Edits a healthy cluster and audits it. Then restarts it twice: after the printed repair, and from its disks before that repair. */
export const tryEdit = async (stage: Stage, backup: Backup, name: string, edit: Edit): Promise<Trial> => {
  const operator = await Operator.inFolder(join(stage.folder, name))
  const { folder } = operator
  await stage.cluster.waitUntilServing({ stableForMs: 1_000 })
  await stage.mustCall()
  const saved = (await edit.prepare?.(stage, backup)) ?? backup
  if (edit.hasNoHistory !== true) await operator.audit(stage, 'before', { flags: ['--confirm', 'off'] })
  const deployments = await stage.deployments()
  await edit.make(stage, saved)
  // A scheduled audit comes after the nodes have loaded the edited value.
  await delay(1_500)
  if (edit.restarted !== undefined) return auditAfterRestart(stage, operator, edit)
  const report = await operator.audit(stage, 'edited')
  const found = report.findings.filter(isCounted)
  const mistakes: string[] = []
  if (edit.cause === undefined && found.some(isAlarm)) mistakes.push('a false alarm')
  if (found.some(({ keepNodesRunning }) => keepNodesRunning)) {
    const { exitCode } = await runCli(['can-i', 'restart', 'n1', '--from', 'edited.json'], { cwd: folder })
    if (exitCode !== 4 && exitCode !== 5) mistakes.push(`can-i restart exits with ${exitCode}`)
    if (found[0]?.keepNodesRunning !== true) mistakes.push('the danger is not the first finding')
  }
  const isRepaired = changesIn(report).length > 0
  if (isRepaired) {
    const damaged = await stage.save('damaged')
    await edit.byHand?.(stage, saved)
    await edit.interfere?.(stage, saved)
    mistakes.push(...(await repair(stage, operator, report)))
    if (mistakes.length === 0 && (await stage.deployments()) !== deployments)
      mistakes.push('after the repair, deployments are lost')
    await stage.restart(damaged)
  } else {
    if (edit.isRepairable === true) mistakes.push('no repair is printed')
    await stage.restart()
  }
  const harm = await stage.call()
  if (harm !== null && report.gate.passed) mistakes.push('a harmful edit passes the audit')
  return { ...summarize(report, edit.cause), harm, isRepaired, mistakes }
}

/** What a report has found. */
export const summarize = (
  report: Report,
  cause: RegExp | undefined,
): Pick<Trial, 'exitCode' | 'findings' | 'isNamed'> => {
  const found = report.findings.filter(isCounted)
  return {
    exitCode: report.gate.exitCode,
    findings: found.map(({ check, message }) => `${check} ${message}`),
    isNamed: found.some((finding) => cause?.test(textOf(finding))),
  }
}

/** Callers have gone on with the edited value, so the old one would lose their state once more. */
const auditAfterRestart = async (
  stage: Stage,
  operator: Operator,
  { restarted, cause }: Edit,
): Promise<Trial> => {
  if (restarted === 'all') await stage.restart()
  else {
    await stage.cluster.node('n3').kill()
    await stage.cluster.node('n3').start()
  }
  const [harm] = await Promise.all([stage.call(), outlastCaution()])
  const report = await operator.audit(stage, 'edited')
  const mistakes = [...(await operator.paste(report))]
  if (report.gate.passed) mistakes.push('the edit passes the audit')
  if (dangersIn(report).length === 0) mistakes.push('restarts are not forbidden')
  await stage.restart()
  const later = await stage.call()
  if (dangersIn(await operator.audit(stage, 'restarted')).length > 0) mistakes.push('the ban does not end')
  if (later !== null) mistakes.push(`after the printed steps, ${later}`)
  return { ...summarize(report, cause), harm, isRepaired: false, mistakes }
}

/** Pastes each report twice, until no finding forbids a restart, and restarts. Returns what went wrong. */
const repair = async (stage: Stage, operator: Operator, first: Report): Promise<readonly string[]> => {
  let report = first
  for (let round = 1; round <= maxRepairs && changesIn(report).length > 0; round++) {
    const failures = await operator.paste(report)
    if (failures.length > 0) return failures
    // The second time may fail, but must do no harm.
    await operator.paste(report)
    await delay(1_500)
    report = await operator.audit(stage, `repair-${round}`)
    if (dangersIn(report).length === 0) break
  }
  await stage.restart()
  const harm = await stage.call()
  return [...dangersIn(report), ...(harm === null ? [] : [harm])].map((text) => `after the repair: ${text}`)
}

const dangersIn = ({ findings }: Report): readonly string[] =>
  findings.filter((one) => isCounted(one) && one.keepNodesRunning).map(({ summary }) => summary)

const isAlarm = ({ severity, keepNodesRunning }: Finding): boolean =>
  severity === 'critical' || keepNodesRunning === true

const textOf = ({ summary, details, actions }: Finding): string =>
  [summary, details, ...actions.map(({ text }) => text)].join(' ')
