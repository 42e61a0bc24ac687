import { mkdir, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Finding } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { restatectlBinary } from '@restate-preflight/local-cluster'
import { cliPath, runCli } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import type { Backup, Edit } from './edits.ts'
import type { Stage } from './stage.ts'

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
  const folder = join(stage.folder, name)
  await mkdir(folder)
  await stage.cluster.waitUntilServing({ stableForMs: 1_000 })
  await stage.mustCall()
  const saved = (await edit.prepare?.(stage, backup)) ?? backup
  if (edit.hasNoHistory !== true) await audit(stage, folder, 'before', '--confirm', 'off')
  await edit.make(stage, saved)
  // A scheduled audit comes after the nodes have loaded the edited value.
  await delay(1_500)
  const report = await audit(stage, folder, 'edited')
  const found = report.findings.filter(isCounted)
  const mistakes: string[] = []
  if (edit.cause === undefined && found.some(isAlarm)) mistakes.push('a false alarm')
  if (found.some(({ keepNodesRunning }) => keepNodesRunning)) {
    const { exitCode } = await runCli(['can-i', 'restart', 'n1', '--from', 'edited.json'], { cwd: folder })
    if (exitCode !== 4 && exitCode !== 5) mistakes.push(`can-i restart exits with ${exitCode}`)
    if (found[0]?.keepNodesRunning !== true) mistakes.push('the danger is not the first finding')
  }
  const isRepaired = repairIn(report).length > 0
  if (isRepaired) {
    const damaged = await stage.save('damaged')
    mistakes.push(...(await repair(stage, folder, report)))
    await stage.restart(damaged)
  } else {
    if (edit.isRepairable === true) mistakes.push('no repair is printed')
    await stage.restart()
  }
  const harm = await stage.call()
  if (harm !== null && report.gate.passed) mistakes.push('a harmful edit passes the audit')
  return {
    harm,
    exitCode: report.gate.exitCode,
    findings: found.map(({ check, message }) => `${check} ${message}`),
    isNamed: found.some((finding) => edit.cause?.test(textOf(finding))),
    isRepaired,
    mistakes,
  }
}

/** Keeps the snapshot, the report and the screen under the name of the step. */
const audit = async (
  { cluster }: Stage,
  folder: string,
  step: string,
  ...flags: readonly string[]
): Promise<Report> => {
  const { exitCode, stderr } = await runCli(
    [
      ...[
        'check',
        'audit',
        '-s',
        cluster.addresses[0] ?? '',
        '--record',
        '--history',
        'history.db',
        '--settle',
        '0',
      ],
      ...[
        '--save-snapshot',
        `${step}.json`,
        '-o',
        `json=${step}.report.json`,
        '-o',
        `pretty=${step}.txt`,
        ...flags,
      ],
    ],
    { cwd: folder },
  )
  if (exitCode !== 0 && exitCode !== 1 && exitCode !== 3) throw new Error(`the audit failed: ${stderr}`)
  return JSON.parse(await readFile(join(folder, `${step}.report.json`), 'utf8')) as Report
}

/** Runs the printed commands until no finding forbids a restart, and restarts. Returns what went wrong. */
const repair = async (stage: Stage, folder: string, first: Report): Promise<readonly string[]> => {
  let report = first
  for (let round = 1; round <= maxRepairs && repairIn(report).length > 0; round++) {
    for (const command of repairIn(report)) {
      const { failed, stderr } = await execa(
        'sh',
        ['-c', command.replace(/^restate-preflight /, 'node "$CLI" ')],
        {
          cwd: folder,
          env: { PATH: `${dirname(restatectlBinary())}:${process.env['PATH']}`, CLI: cliPath, CI: 'true' },
          reject: false,
          timeout: 120_000,
        },
      )
      // Restate has written the key since the audit. The step then changes nothing, and the advice is to check again.
      if (stderr.includes('Version mismatch')) break
      if (failed) return [`${command.slice(0, 200)} failed: ${stderr}`]
    }
    await delay(1_500)
    report = await audit(stage, folder, `repair-${round}`)
    if (dangersIn(report).length === 0) break
  }
  await stage.restart()
  const harm = await stage.call()
  return [...dangersIn(report), ...(harm === null ? [] : [harm])].map((text) => `after the repair: ${text}`)
}

const dangersIn = ({ findings }: Report): readonly string[] =>
  findings.filter((one) => isCounted(one) && one.keepNodesRunning).map(({ summary }) => summary)

/** The complete commands of the first finding; none if they only read. */
const repairIn = ({ findings }: Report): readonly string[] => {
  const commands = (findings.find(isCounted)?.actions ?? [])
    .flatMap(({ command, optional }) => (optional === true ? [] : (command ?? [])))
    .filter((command) => !/<[A-Z]+>/.test(command))
  return commands.filter((command) => / (put|patch|set|set-\S+|unfreeze) |-o restatectl/.test(command))
}

const isAlarm = ({ severity, keepNodesRunning }: Finding): boolean =>
  severity === 'critical' || keepNodesRunning === true

const textOf = ({ summary, details, actions }: Finding): string =>
  [summary, details, ...actions.map(({ text }) => text)].join(' ')
