import { randomUUID } from 'node:crypto'
import * as Flags from '@oclif/core/flags'
import { actionsFor, actionText, capturableFacts } from '@restate-preflight/core/host'
import { exitCodes, type Report, runChecks } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'
import { facts } from '@restate-preflight/core'
import { PreflightCommand } from '../../running/base-command.ts'
import { startRun } from '../../running/command-run.ts'
import { parseBytes } from '../../flags/flag-values.ts'
import { configFlags, connectionFlags, judgementFlags } from '../../flags/flags.ts'
import { judgingOf } from '../../check/judging.ts'
import { prepare, loadRunWaivers } from '../../plugins/prepare.ts'
import { withLocalNode } from '../../connect/with-nodes.ts'

const defaultMaxBytes = 16 * 2 ** 20

export default class Capture extends PreflightCommand {
  static override summary = 'Save a redacted snapshot of the cluster.'
  static override description = `Reads every fact and re-checks findings as check does, so that check --from FILE gives the same result as check gives now. Hosts, addresses and names are replaced by tokens. Equal values get equal tokens. IDs, versions, states, ports and times are kept.

Exit codes: 0 written, 2 invalid usage or configuration, 3 written, but no node answered, 130 interrupted; a partial snapshot was written.`
  static override examples = [
    {
      description: 'Create a capture for a bug report',
      command: '<%= config.bin %> capture -s http://10.0.0.1:5122 -o capture.json.gz',
    },
    {
      description: 'Use the same tokens in every capture made with this key',
      command: '<%= config.bin %> capture -o monday.json --redact-key ~/redaction.key',
    },
    { description: 'Check it on another machine', command: '<%= config.bin %> check --from capture.json.gz' },
  ]
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    select: judgementFlags.select,
    skip: judgementFlags.skip,
    confirm: judgementFlags.confirm,
    output: Flags.string({
      char: 'o',
      required: true,
      description: 'write the capture to this file; compressed if the name ends in .gz; - for stdout',
      helpValue: 'FILE',
    }),
    redact: Flags.option({
      options: ['token', 'drop', 'off'] as const,
      default: 'token',
      description:
        'token: replace names with tokens; drop: replace names with numbers and omit free text; off: keep everything',
      helpValue: 'HOW',
    })(),
    'redact-key': Flags.string({
      description:
        'derive tokens from the content of this file (at least 16 bytes), so that they are the same in every capture',
      helpValue: 'FILE',
    }),
    'max-bytes': Flags.string({
      description:
        'maximum size of the JSON, for example 500kB or 4MB; facts that do not fit are left out (default: 16MiB)',
      helpValue: 'BYTES',
    }),
  }

  override async run(): Promise<void> {
    const { flags } = await this.parse(Capture)
    const maxBytes = parseBytes('max-bytes', flags['max-bytes']) ?? defaultMaxBytes
    const { output: file, ...settable } = flags
    const loaded = await this.readConfig(settable)
    const settings = await withLocalNode(this.settingsFrom(loaded, settable))
    const prepared = await prepare(loaded, settings)
    const waivers = await loadRunWaivers(loaded, settings, prepared.plugins)
    using run = startRun(settable, settings, { prepared })
    const { signal, progress } = run
    await using source = await run.open()
    const { report, recording } = await runChecks({
      ...judgingOf(settings, prepared, waivers, this.tool),
      // A capture shows the cluster as it is now.
      settleMs: 0,
      source,
      also: settings.select.length === 0 ? [...capturableFacts, facts.memberReads] : [],
      runId: randomUUID(),
      signal,
      onWait: progress.waiting,
    })
    progress.done()
    const { captureLine, makeCapture } = await import('./make-capture.ts')
    const { writeWhole } = await import('./write.ts')
    const { text, note } = makeCapture(recording, {
      tool: this.tool,
      redaction: flags.redact,
      keyFile: flags['redact-key'],
      maxBytes,
      own: prepared.collectors.map(({ collector }) => collector.fact),
    })
    const bytes = writeWhole(text, file)
    process.stderr.write(`${printable(captureLine({ file, bytes, note, recording }))}\n`)
    const [error] = report.errors
    if (report.cluster.lifecycle.state === 'no-contact' && error !== undefined)
      process.stderr.write(
        `no node answered: ${printable(error.message)}. ${actionsFor(error).map(actionText).join(' ')}\n`,
      )
    process.exitCode = exitCodeOf(report)
  }
}

/** Findings do not matter here, only whether a node answered. */
const exitCodeOf = ({ run, gate, cluster }: Report): number => {
  if (run.aborted && gate.exitCode > exitCodes.internal) return gate.exitCode
  return cluster.lifecycle.state === 'no-contact' ? exitCodes.inconclusive : exitCodes.passed
}
