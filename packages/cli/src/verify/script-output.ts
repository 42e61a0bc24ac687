/** The format `sh` of `verify`. */
import { basename, dirname } from 'node:path'
import type { Settings } from '@restate-preflight/config'
import type { Command } from '@restate-preflight/core'
import { commandText, toAction } from '@restate-preflight/core/host'
import type { VerifyReport } from '@restate-preflight/engine'
import { onSameCluster } from '../advice/same-cluster.ts'
import type { ClusterFlags } from '../flags/cluster-flags.ts'
import { writeOutput } from '../output/outputs.ts'
import { idleScript, rollbackScript } from './rollback-script.ts'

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
  const binFolder = basename(program) === 'restate-preflight' ? dirname(program) : undefined
  return rollbackScript(rollback, { print, version: cluster.versions[0], binFolder })
}

/** The report for the screen, with the script in the place of the steps that it takes. */
export const withScriptStep = (report: VerifyReport, file: string): VerifyReport => {
  const { rollback, nextSteps } = report
  if (rollback === undefined || rollback.way === 'operator' || isInterrupted(report)) return report
  const { from, to, way, hasWorked, notes, actions } = rollback
  const isSame = way === 'same-address'
  const text =
    to === null
      ? `Run ${hasWorked ? 'the previous code' : 'a fix'} at ${isSame ? from.address : 'a new address'}. To register it and repair the failing calls, add your usual flags to:`
      : `To go back to ${to.address} and move the failing calls there:`
  const args =
    to === null
      ? [isSame ? from.address : '<URL>']
      : (to.headerNames ?? []).map((name) => `--extra-header=${name}=<VALUE>`)
  const step = {
    text: `The release is live. ${text}`,
    command: commandText({ program: 'sh', args: [file, ...args] }),
  }
  return { ...report, nextSteps: [...nextSteps.slice(0, -actions.length), step, ...notes.map(toAction)] }
}

const isInterrupted = ({ exitCode }: VerifyReport): boolean => exitCode > 128
