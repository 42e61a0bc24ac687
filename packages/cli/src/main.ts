import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net'
import { join } from 'node:path'
import { run } from '@oclif/core/run'
import { settings } from '@oclif/core/settings'
import manifest from '../package.json' with { type: 'json' }
import type { Interfaces } from '@oclif/core'
import { commands } from './commands.ts'
import { withRestateFlags } from './flags/restate-flags.ts'
import { exitOnUncaughtErrors, reportEarlyExit } from './running/unexpected-end.ts'
import { formatCommandError, chooseErrorExitCode, explainLostDirectory } from './running/errors.ts'
import { cancellingSignals, deliverSignals, exitOnUnhandledSignals } from './processes/signals.ts'
import { provideApi } from './plugins/provide-api.ts'
import { supportTypeScriptFiles } from './plugins/typescript-files.ts'
import { keepStreamErrors, outputFailure } from './output/standard-streams.ts'
import { standardStreams } from './output/streams.ts'

/** Runs a command line. It never throws: errors are reported on stderr and in the exit code. */
export const main = async (typed: readonly string[]): Promise<void> => {
  const argv = withRestateFlags(typed)
  // SIGHUP does not cancel a service: it makes `serve` load its configuration again.
  const isService = argv[0] === 'serve' || argv[0] === 'guard'
  exitOnUnhandledSignals(isService ? ['SIGINT', 'SIGTERM'] : cancellingSignals)
  // With NODE_ENV=test, which is common in CI, oclif would search for TypeScript sources and show a warning.
  settings.enableAutoTranspile = false
  // By default, Node.js gives up on the first address of a host after 250 ms, which is too short for a distant host or a lost packet.
  setDefaultAutoSelectFamilyAttemptTimeout(1_200)
  provideApi()
  supportTypeScriptFiles()
  keepStreamErrors()
  const ignoreLaterErrors = exitOnUncaughtErrors(argv)
  const hasEnded = reportEarlyExit(argv)
  // With the manifest, oclif does not need to search for it.
  const pjson = manifest as Interfaces.PJSON
  // By default, oclif runs plugins of its own from the data folder of the user.
  const root = { root: join(import.meta.dirname, '..'), pjson, userPlugins: false }
  const fail = (thrown: unknown): void => {
    const error = explainLostDirectory(thrown)
    const exitCode = chooseErrorExitCode(error)
    if (exitCode !== 0)
      process.stderr.write(formatCommandError(error, argv, standardStreams().stderr, Object.keys(commands)))
    // If the verdict is already known, its exit code is kept. A later error, for example while writing a report, only changes an exit
    // code of 0.
    process.exitCode ||= exitCode
  }
  try {
    await run([...argv], root)
  } catch (error) {
    fail(error)
  }
  const unwritten = await outputFailure()
  if (unwritten !== undefined) fail(unwritten)
  ignoreLaterErrors()
  await deliverSignals()
  hasEnded()
}
