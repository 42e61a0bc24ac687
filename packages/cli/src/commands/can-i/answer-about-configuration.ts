import { hostname } from 'node:os'
import type { Settings } from '@restate-preflight/config'
import { counted, PreflightError } from '@restate-preflight/core'
import { isBuiltin } from '@restate-preflight/core/host'
import { systemClock } from '@restate-preflight/engine'
import { judgeSettingChange, judgeVersionChange } from '@restate-preflight/maintenance'
import {
  canIConfigure,
  canIConfigureForCi,
  canIConfigurePretty,
  type CanIConfigureReport,
  type Configuration,
  type Examination,
  examineConfiguration,
  isEmptyTable,
  readConfigurations,
  serverProgram,
  settingProblem,
} from '@restate-preflight/node-settings'
import { type CommandRun, type RunFlags, startRun } from '../../running/command-run.ts'
import { ciFormatNames, finishForCi } from '../../reports/ci-outputs.ts'
import { parseOutputs } from '../../output/outputs.ts'

interface Flags extends RunFlags {
  readonly server?: string | undefined
  readonly 'extra-file'?: readonly string[] | undefined
  readonly accept?: readonly string[] | undefined
  readonly output?: readonly string[] | undefined
}

/** Runs `can-i configure`, and sets the exit code. */
export const answerAboutConfiguration = async (
  file: string | undefined,
  flags: Flags,
  settings: Settings,
  tool: CanIConfigureReport['tool'],
): Promise<void> => {
  const { server = 'restate-server', 'extra-file': extraFiles = [] } = flags
  const accept = (flags.accept ?? [])
    .flatMap((value) => value.split(','))
    .map((key) => key.trim())
    .filter((key) => key !== '')
  const files = file === undefined ? extraFiles : [file, ...extraFiles]
  if (files.length === 0) throw usage('Name the settings: can-i configure FILE, or use --extra-file FILE.')
  if (files.filter((name) => name === '-').length > 1) throw usage('Only one of the files can be -.')
  if (server.trim() === '') throw usage('--server is empty. Name the program, for example ./restate-server.')
  const hasCluster = namesNodes(flags, settings)
  const outputs = parseOutputs(flags.output ?? [], ciFormatNames)
  const configurations = await readConfigurations(file, extraFiles, { accept })
  const written = configurations.flatMap((one) => one.settings).filter((setting) => !isEmptyTable(setting))
  const count = new Set(written.map(({ file, line, key }) => `${file}:${line} ${key}`)).size
  using run = startRun(flags, settings, { prepared: null })
  const examinations: Examination[] = []
  for (const configuration of configurations)
    examinations.push(await examined(configuration, server, run, count))
  await using source = hasCluster && !run.signal.aborted ? await run.open() : null
  const report = await canIConfigure({
    tool,
    files,
    settings: count,
    examinations,
    accept,
    source,
    hostName: hostname(),
    judgeVersion: judgeVersionChange,
    judgeSettings: judgeSettingChange,
    signal: run.signal,
    clock: systemClock,
  })
  const custom = settings.plugins.every(isBuiltin) ? [] : ['Custom checks do not run in can-i configure.']
  await finishForCi(
    run,
    { ...report, notes: [...report.notes, ...custom] },
    {
      outputs,
      exitCode: report.exitCode,
      pretty: (shown, style) => canIConfigurePretty(shown, { ...style, verbose: flags.verbose === true }),
      ci: canIConfigureForCi,
    },
  )
}

/**
 * Whether the user has named nodes. The default address is never tried, because the file may be for any cluster.
 * @throws PreflightError RP1047 if a flag selects a cluster without nodes.
 */
export const namesNodes = (flags: RunFlags, { addresses, origins, usesKubernetes }: Settings): boolean => {
  if (flags.from !== undefined || usesKubernetes) return true
  if (addresses.length > 0 && origins.addresses !== 'default') return true
  if ((flags['admin-url'] ?? flags.cluster) === undefined) return false
  throw new PreflightError(
    'RP1047',
    'Comparing the settings needs the nodes, but only the Admin API was given.',
  )
}

const usage = (message: string): PreflightError => new PreflightError('RP1007', message)

const examined = async (
  configuration: Configuration,
  command: string,
  { signal, progress }: CommandRun,
  count: number,
): Promise<Examination> => {
  let runs = 0
  progress.showing(
    () => `asking the server about ${counted(count, 'setting')} (${counted(runs, 'run')} done)`,
  )
  using server = serverProgram(command, configuration.switches ?? [], signal, () => runs++)
  try {
    return await examineConfiguration(configuration, server)
  } catch (error) {
    if (!signal.aborted) throw error
    const problem =
      signal.reason === 'deadline'
        ? settingProblem('not-finished', 'the server program did not finish in time', {
            details: ['If it has to be downloaded first, allow more time with --timeout.'],
          })
        : settingProblem('not-finished', 'the run was interrupted')
    return { version: null, problems: [problem], notes: [], applied: null }
  }
}
