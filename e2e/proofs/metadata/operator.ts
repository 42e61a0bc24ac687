import { mkdir, readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Report } from '@restate-preflight/engine'
import { restatectlBinary } from '@restate-preflight/local-cluster'
import { cliPath, runCli, wrongClock } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import type { Stage } from './stage.ts'

interface AuditOptions {
  readonly flags?: readonly string[]
  readonly history?: string
  readonly clockAheadMs?: number
}

/** Commands that only read. Every other command of a report is pasted. */
const reading =
  /^restatectl (?:status|sql|partitions \S+ show|\S+ (?:list|list-servers|describe|get)) |^restate-preflight (?!waiver|.*-o restatectl)/

/** A person who records audits in a folder, and pastes whatever they print. */
export class Operator {
  readonly folder: string

  private constructor(folder: string) {
    this.folder = folder
  }

  /** The shell and its programs are those of BusyBox, as in Alpine, which offers the least. */
  static async inFolder(folder: string): Promise<Operator> {
    const bin = join(folder, 'bin')
    await mkdir(bin, { recursive: true })
    const { stdout: busybox } = await execa('sh', ['-c', 'command -v busybox'])
    for (const name of ['sh', 'seq', 'xargs']) await symlink(busybox, join(bin, name))
    await symlink(restatectlBinary(), join(bin, 'restatectl'))
    await symlink(cliPath, join(bin, 'restate-preflight'))
    return new Operator(folder)
  }

  /** Keeps the snapshot, the report and the screen under the name of the step. */
  async audit(
    { cluster }: Stage,
    step: string,
    { flags = [], history = 'history.db', clockAheadMs = 0 }: AuditOptions = {},
  ): Promise<Report> {
    const run = ['check', 'audit', '-s', cluster.addresses[0] ?? '', '--settle', '0']
    const outputs = [
      '--save-snapshot',
      `${step}.json`,
      '-o',
      `json=${step}.report.json`,
      '-o',
      `pretty=${step}.txt`,
    ]
    const args = [...run, '--record', '--history', history, ...outputs, ...flags]
    const { exitCode, stderr } = await runCli(args, { cwd: this.folder, env: wrongClock(clockAheadMs) })
    if (exitCode !== 0 && exitCode !== 1 && exitCode !== 3) throw new Error(`the audit failed: ${stderr}`)
    return JSON.parse(await readFile(join(this.folder, `${step}.report.json`), 'utf8')) as Report
  }

  /** Goes on after a failure, as a terminal does with pasted lines. Returns the failures, except for writes that came too late. */
  async paste(report: Report): Promise<readonly string[]> {
    const env = { PATH: `${join(this.folder, 'bin')}:${process.env['PATH']}`, CI: 'true' }
    const failures: string[] = []
    for (const command of changesIn(report)) {
      const { failed, stderr } = await execa('sh', ['-c', command], {
        cwd: this.folder,
        env,
        reject: false,
        timeout: 120_000,
      })
      if (failed && !stderr.includes('Version mismatch'))
        failures.push(`${command.slice(0, 200)} failed: ${stderr}`)
    }
    return failures
  }
}

/** The complete commands of a report that may change something, also those of consequences and notes. */
export const changesIn = ({ findings, cluster }: Report): readonly string[] => {
  const lasting = findings.filter(({ confirmation }) => confirmation !== 'transient')
  const steps = [...lasting.flatMap(({ actions }) => actions), ...cluster.lifecycle.nextSteps]
  const commands = new Set(steps.flatMap(({ command }) => command ?? []))
  return [...commands].filter((command) => !/<[A-Z]+>/.test(command) && !reading.test(command))
}

/** Reports withhold dangerous steps for 10 s after a start, which would make any restore look safe. */
export const outlastCaution = (): Promise<void> => delay(11_000)
