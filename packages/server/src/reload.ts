import { unwatchFile, watchFile } from 'node:fs'
import { toErrorRecord } from '@restate-preflight/core/host'
import type { SelfReport } from './self-report.ts'
import type { Setup } from './setup.ts'

/** Where a new setup comes from. */
export interface SetupSource {
  /** The configuration file; null if there is none. */
  readonly file: string | null
  /** Reads the configuration again. `needRestart` are the changed settings that a running process cannot apply. */
  load(): Promise<Setup & { readonly needRestart: readonly string[] }>
}

interface ReloadInput {
  readonly source: SetupSource
  readonly apply: (setup: Setup) => Promise<void>
  readonly self: SelfReport
  readonly log: (line: string) => void
}

/** Polling also notices that Kubernetes replaces a link above the file, which events of the file system do not report. */
const pollMs = 1_000

/** Loads the configuration again when its file changes, and on SIGHUP. If it is invalid, the earlier one stays in use. */
export const reloading = ({ source, apply, self, log }: ReloadInput): AsyncDisposable => {
  const reload = async () => {
    try {
      const { needRestart, ...setup } = await source.load()
      const problem =
        needRestart.length === 0 ? null : `Restart serve to apply the change of ${needRestart.join(', ')}.`
      self.set('configuration', problem)
      await apply(setup)
      log(`the configuration was loaded again${problem === null ? '' : `. ${problem}`}`)
    } catch (error) {
      const { code, message } = toErrorRecord(error)
      const problem = `The new configuration is invalid, so the earlier one stays in use: ${code} ${message}`
      self.count('reload_failures')
      self.set('configuration', problem)
      log(problem)
    }
  }
  let last = Promise.resolve()
  const onChange = () => {
    last = last.then(reload)
  }
  process.on('SIGHUP', onChange)
  if (source.file !== null) watchFile(source.file, { interval: pollMs }, onChange)
  return {
    [Symbol.asyncDispose]: () => {
      process.off('SIGHUP', onChange)
      if (source.file !== null) unwatchFile(source.file, onChange)
      return last
    },
  }
}
