import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { readTlsFiles } from '@restate-preflight/cluster'
import type { LoadedConfig } from '@restate-preflight/config'
import { printable } from '@restate-preflight/reporters/formats'
import { PreflightCommand } from '../../running/base-command.ts'
import {
  acceptanceFlags,
  configFlags,
  connectionFlags,
  judgementFlags,
  recordFlags,
} from '../../flags/flags.ts'
import { warnAboutDamage } from '../../history/damage.ts'
import { historyFileOf } from '../../history/history-file.ts'
import { lastingChoice } from '../../connect/with-nodes.ts'
import { strayErrors } from '../../plugins/stray-errors.ts'
import { interruptible } from '../../processes/interruption.ts'
import { saveMemory } from './save-memory.ts'
import { sourceAfter } from './source.ts'

export default class Serve extends PreflightCommand {
  static override summary =
    'Check clusters regularly, with a dashboard, health endpoints, metrics and alerts.'
  static override description = `Checks all clusters in the configuration, or the one that --cluster or --address selects, and records each run in the history. Processes with the same PostgreSQL history share the work. By default, only this machine can connect. Any other address requires a token or client certificates. The configuration is loaded again when its file changes, and on SIGHUP. Ctrl-C or SIGTERM stops it with exit code 0.`
  static override examples = [
    '<%= config.bin %> serve',
    {
      description: 'Watch a single cluster closely',
      command: '<%= config.bin %> serve -s http://10.0.0.1:5122 --interval 10s',
    },
  ]
  static override strict = false
  static override args = {
    what: Args.string({
      ignoreStdin: true,
      description:
        'a profile (default, pre-deploy, maintenance, audit), or checks selected by ID, glob, plugin or tag:NAME',
      name: 'PROFILE|CHECK…',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    ...judgementFlags,
    ...acceptanceFlags,
    history: recordFlags.history,
    interval: Flags.string({
      description: 'how often to run the regular check; other schedules stay as configured (default: 1m)',
      helpValue: 'TIME',
    }),
    listen: Flags.string({
      description: 'address of the dashboard and the HTTP endpoints (default: 127.0.0.1:9122)',
      helpValue: 'HOST:PORT',
    }),
    label: Flags.string({
      description: 'with a PostgreSQL history, also check the clusters with this label; repeatable',
      helpValue: 'LABEL',
      multiple: true,
      multipleNonGreedy: true,
    }),
  }

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(Serve)
    const { historyAt, isPostgresUrl } = await import('@restate-preflight/history')
    const { setupOf } = await import('./setup.ts')
    const { serve, serveClock, sharedScheduler } = await import('@restate-preflight/server')
    const locationIn = (loaded: LoadedConfig) => historyFileOf(this.settingsFrom(loaded, flags), process.env)
    const takePluginErrors = strayErrors.survive()
    const configured = await this.readConfig(flags)
    const location = locationIn(configured)
    const clock = serveClock()
    const history = historyAt(location, { ...historyOptions, now: clock.now })
    const isShared = isPostgresUrl(location)
    const judging = Object.keys({ ...connectionFlags, ...judgementFlags, ...acceptanceFlags })
    const selection = [
      argv,
      Object.entries(flags)
        .filter(([name]) => judging.includes(name))
        .toSorted(),
    ]
    const onChosenCluster = await lastingChoice(this.settingsFromArgs(configured, flags, argv))
    const interpret = async (loaded: LoadedConfig) => ({
      loaded,
      history: locationIn(loaded),
      setup: await setupOf({
        loaded,
        flags,
        hasSelection: argv.length > 0 || flags.select !== undefined,
        settingsOf: (listedCluster, profile) =>
          onChosenCluster(
            profile === undefined
              ? this.settingsFromArgs(loaded, { ...flags, listedCluster }, argv)
              : this.settingsFrom(loaded, { ...flags, listedCluster, select: undefined }, profile),
          ),
        selection,
        history,
        now: clock.now,
        tool: this.tool,
      }),
    })
    const first = await interpret(configured)
    saveMemory()
    using interruption = interruptible()
    const file = historyFileOf({ history: isShared ? null : location }, process.env)
    const serving = serve({
      setup: first.setup,
      source: sourceAfter(first, async () =>
        interpret(await this.readConfig({ config: configured.file ?? undefined })),
      ),
      tls: await readTlsFiles(first.setup.settings.tls, 'serve.tls.'),
      history,
      clock,
      sharedScheduler: isShared
        ? (host) => sharedScheduler({ url: location, labels: first.setup.settings.labels }, host)
        : undefined,
      // The build creates it next to the bundle.
      assets: join(import.meta.dirname, 'dashboard'),
      earlierAlertsFile: `${file}.alerts.json`,
      takePluginErrors,
      signal: interruption.signal,
      log: (line) => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`),
    }).finally(() => history[Symbol.asyncDispose]())
    await Promise.race([serving, ...(isShared ? [graceAfter(interruption.signal)] : [])])
  }
}

/** A database that hangs must not keep a serve worker from stopping. Other workers repeat what it leaves unfinished. */
const graceAfter = async (signal: AbortSignal): Promise<void> => {
  if (!signal.aborted) await once(signal, 'abort')
  await setTimeout(3_000, undefined, { ref: false })
}

/** While SQLite records a run, no request is answered. So it neither waits long for other processes, nor for the disk. */
const historyOptions = { busyTimeoutMs: 500, synchronous: 'normal', onDamage: warnAboutDamage } as const
