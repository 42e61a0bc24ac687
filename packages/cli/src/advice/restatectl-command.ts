import type { Command } from '@restate-preflight/core'
import { type Ability, hasAbility } from '@restate-preflight/core/helpers'

/**
 * Translates a command for the restatectl version of a cluster. Returns null if that version has no equivalent, usually because its servers
 * lack the setting that the command changes. `versions` are those of the servers. The newest one counts, because nodes are upgraded one at a
 * time. Without versions, the command is returned unchanged.
 * All commands that it does not mention exist since 1.6.
 */
export const restatectlCommand = (command: Command, versions: readonly string[]): Command | null => {
  const has = (ability: Ability): boolean => versions.some((version) => hasAbility(version, ability))
  if (versions.length === 0 || has('restatectl-groups')) return command
  const [group, name, ...rest] = command.args
  // Older versions lack the necessary flag.
  if (group === 'storage' && name === 'compact') return null
  if (group === 'partitions' && name === 'placement') return null
  if (group !== 'partitions' || name !== 'leadership') return command
  return has('leadership-policy') ? { ...command, args: [group, 'leader', ...rest] } : null
}
