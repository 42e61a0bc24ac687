import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { PreflightError } from '@restate-preflight/core'
import { useByClock } from '@restate-preflight/engine'
import { loadWaiverEditing } from '@restate-preflight/config'
import { PreflightCommand } from '../../running/base-command.ts'
import { acceptanceFlags, configFlags } from '../../flags/flags.ts'
import { waiverFileOf } from '../../settings/waiver-file.ts'
import { changeWaivers } from './change-waivers.ts'

export default class WaiverRemove extends PreflightCommand {
  static override summary = 'Remove waivers from the waiver file.'
  static override examples = [
    '<%= config.bin %> waiver remove node-alive-N3',
    '<%= config.bin %> waiver remove --expired',
  ]
  static override strict = false
  static override args = {
    id: Args.string({
      ignoreStdin: true,
      name: 'ID…',
      description: 'IDs of waivers, as shown by `waiver list`',
    }),
  }
  static override flags = {
    config: configFlags.config,
    waivers: acceptanceFlags.waivers,
    expired: Flags.boolean({ description: 'remove all waivers that have expired' }),
  }

  override async run(): Promise<void> {
    const { argv, flags } = await this.parse(WaiverRemove)
    if (argv.length === 0 && !flags.expired)
      throw new PreflightError('RP1007', 'Missing waiver. Give an ID, or use --expired.')
    const loaded = await this.readConfig(flags)
    const file = waiverFileOf(loaded, this.settingsFrom(loaded, flags))
    const { readWaivers, withoutWaivers } = await loadWaiverEditing()
    const now = new Date()
    const context = { checkIds: null, nowMs: now.getTime() }
    const lines = await changeWaivers(file, (text) => {
      const expired = flags.expired
        ? readWaivers(text, file.label, context)
            .waivers.filter((waiver) => useByClock(waiver, now.toISOString()).state === 'expired')
            .map(({ id }) => id)
        : []
      const ids = new Set([...argv.map(String), ...expired])
      if (ids.size === 0) return { text: null, lines: [`${file.label}: no waiver has expired.`] }
      const removed = `${file.label}: removed ${[...ids].join(', ')}.`
      return { text: withoutWaivers(text, file.label, ids, context), lines: [removed] }
    })
    for (const line of lines) this.log(line)
  }
}
