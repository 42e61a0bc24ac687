import type { Command } from '@restate-preflight/core'
import { gte, parse, rsort } from 'semver'

/**
 * Translates a command for the restatectl version of a cluster. Returns null if that version has no equivalent, usually because its servers
 * lack the setting that the command changes. `versions` are those of the servers. The newest one counts, because nodes are upgraded one at a
 * time. Without versions, the command is returned unchanged.
 *
 * Source: `tools/restatectl/src/commands` in the tags v1.6.2, v1.7.2 and v1.7.3 of restatedev/restate. All other commands that
 * we print exist since 1.6.
 */
export const restatectlCommand = (command: Command, versions: readonly string[]): Command | null => {
  const [newest] = rsort(versions.flatMap((version) => parse(version) ?? []))
  if (newest === undefined || gte(newest, '1.7.3-0')) return command
  const [group, name, ...rest] = command.args
  // Older versions lack the necessary flag.
  if (group === 'storage' && name === 'compact') return null
  if (group === 'partitions' && name === 'placement') return null
  if (group !== 'partitions' || name !== 'leadership') return command
  return gte(newest, '1.7.0-0') ? { ...command, args: [group, 'leader', ...rest] } : null
}
