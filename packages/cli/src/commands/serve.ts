import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { readTlsFiles } from '@restate-preflight/cluster'
import { serveSettings } from '@restate-preflight/config'
import { PreflightCommand } from '../base-command.ts'
import { acceptanceFlags, configFlags, connectionFlags, judgementFlags, recordFlags } from '../flags.ts'
import { historyFileOf } from '../history/history-file.ts'
import { interruptible } from '../interruption.ts'
import { prepare, waiversOf } from '../prepare.ts'
import { replaceFile } from '../replace-file.ts'
import { standardStreams } from '../streams.ts'
import { printable } from '@restate-preflight/reporters/formats'

export default class Serve extends PreflightCommand {
  static override summary =
    'Check clusters regularly, with a dashboard, health endpoints, metrics and alerts.'
  static override description = `Checks all clusters in the configuration, or the one that --cluster or --address selects, and records each run in the history. By default, only this machine can connect. Any other address requires a token or client certificates. Ctrl-C or SIGTERM stops it with exit code 0.`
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
      description: 'how often to check each cluster (default: 1m)',
      helpValue: 'TIME',
    }),
    listen: Flags.string({
      description: 'address of the dashboard and the HTTP endpoints (default: 127.0.0.1:9122)',
      helpValue: 'HOST:PORT',
    }),
  }

  override async run(): Promise<void> {
    const { flags, argv } = await this.parse(Serve)
    const loaded = await this.readConfig(flags)
    const settings = serveSettings(loaded, flags, process.env)
    const settingsOf = (cluster = flags.cluster) => this.settingsOfWords(loaded, { ...flags, cluster }, argv)
    // Only the connection differs between the clusters.
    const common = settingsOf()
    const names = Object.keys(loaded.config.clusters ?? {})
    const isOne = flags.cluster !== undefined || flags.address !== undefined || names.length === 0
    const clusters = isOne ? [common] : names.map(settingsOf)
    const prepared = await prepare(loaded, common)
    // Later errors in this file only affect single checks.
    await waiversOf(loaded, common, prepared.plugins)
    const { stderr } = standardStreams()
    const probing = { loaded, prepared, tool: this.tool, stderr }
    const { openForReading, probeOf } = await import('../serve/probe.ts')
    const { serve } = await import('@restate-preflight/server')
    // Otherwise, the heap grows to several times of what 50 clusters need.
    setFlagsFromString('--heap-growing-percent=20')
    setFlagsFromString('--semi-space-growth-factor=1')
    using interruption = interruptible()
    const tls = await readTlsFiles(settings.tls, 'serve.tls.')
    await using history = await openForReading(common, stderr)
    const file = common.history?.includes('://') === true ? null : common.history
    await serve({
      probes: clusters.map((cluster) => probeOf(cluster.cluster ?? 'default', cluster, probing)),
      settings,
      tls,
      history,
      // The build creates it next to the bundle.
      assets: join(import.meta.dirname, 'dashboard'),
      alertsFile: {
        path: `${historyFileOf({ history: file }, process.env)}.alerts.json`,
        replace: replaceFile,
      },
      signal: interruption.signal,
      log: (line) => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`),
    })
  }
}
