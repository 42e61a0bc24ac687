/** The format `sh` of `verify`. */
import { basename, dirname } from 'node:path'
import type { Settings } from '@restate-preflight/config'
import type { Command } from '@restate-preflight/core'
import { commandText, noteOnPreviousCode, toAction, whenToStayAt } from '@restate-preflight/core/host'
import { idleScript, nameAddress, rollbackScript, type VerifyReport } from '@restate-preflight/deployments'
import { onSameCluster } from '../../advice/same-cluster.ts'
import type { ClusterFlags } from '../../flags/cluster-flags.ts'
import { writeOutput } from '../../output/outputs.ts'
import { findProgram } from '../../processes/find-program.ts'

/**
 * Replaces the scripts of earlier runs. This comes before the command line is validated, because a pipeline runs the file after any error.
 * @throws PreflightError RP1205
 */
export const disarmScripts = (argv: readonly string[]): void => {
  for (const word of argv) {
    const [, file] = /^(?:-o=?|--output=)?sh=(.+)$/s.exec(word) ?? []
    if (file !== undefined && !file.startsWith('/dev/')) writeOutput(idleScript, file)
  }
}

/** The script for a report. An interrupted run has not judged the release. */
export const scriptOf = (report: VerifyReport, given: ClusterFlags, settings: Settings): string => {
  const { rollback, run, cluster } = report
  if (rollback === undefined || isInterrupted(report)) return idleScript
  // The script can run in a shell that lacks the variable with this URL.
  const isNamed = (given.cluster ?? given.environment) !== undefined || settings.adminUrl == null
  const flags = isNamed ? given : { ...given, 'admin-url': settings.adminUrl }
  const print = (command: Command): string =>
    onSameCluster({ run, cluster, actions: [toAction({ text: '', command })] }, flags, settings).actions[0]
      ?.command ?? 'false'
  const [, program = ''] = process.argv
  // pnpm starts the command through a script of its own.
  const command = basename(program) === 'restate-preflight' ? program : findProgram('restate-preflight')
  const binFolder = command && dirname(command)
  return rollbackScript(rollback, {
    print,
    version: cluster.versions[0],
    binFolder,
    isUnread: isUnread(report),
  })
}

/** The report for the screen, with the script in the place of the steps that it takes. */
export const withScriptStep = (report: VerifyReport, file: string): VerifyReport => {
  const { rollback, nextSteps } = report
  if (rollback === undefined || rollback.way === 'operator' || isInterrupted(report)) return report
  const { from, to, way, hasWorked, notes, actions } = rollback
  const step = (text: string, ...args: readonly string[]) => ({
    text,
    command: commandText({ program: 'sh', args: [file, ...args] }),
  })
  const live = ['The release is live.', ...noteOnPreviousCode(rollback)].join(' ')
  const steps = [
    to === null
      ? step(
          `${live} Run ${hasWorked ? 'the previous code' : 'a fix'} at a new address. To register it, add your usual flags to:`,
          '<URL>',
        )
      : step(
          `${live} To send new calls to ${to.address} again:`,
          ...(isUnread(report) ? [nameAddress(to)] : []),
          ...(to.headerNames ?? []).map((name) => `--extra-header=${name}=<VALUE>`),
        ),
    ...(way === 'same-address'
      ? [step(`${whenToStayAt(from.address, hasWorked)} Then run:`, nameAddress(from))]
      : []),
  ]
  return { ...report, nextSteps: [...nextSteps.slice(0, -actions.length), ...steps, ...notes.map(toAction)] }
}

const isUnread = ({ rule }: VerifyReport): boolean => rule === 'unread'

const isInterrupted = ({ exitCode }: VerifyReport): boolean => exitCode > 128
