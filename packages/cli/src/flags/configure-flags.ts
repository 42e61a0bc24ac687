import * as Flags from '@oclif/core/flags'
import { repeatable } from './flags.ts'

const helpGroup = 'SETTINGS'

/** The flags of `can-i configure`. It also takes `--accept` and `--from`. */
export const configureFlags = {
  server: Flags.string({
    description: 'for configure: the program of Restate, or a command that runs it (default: restate-server)',
    helpValue: 'COMMAND',
    helpGroup,
  }),
  'extra-file': Flags.string({
    char: 'e',
    ...repeatable,
    description: 'for configure: a file with RESTATE_* variables, or an override; may be repeated',
    helpValue: 'FILE',
    helpGroup,
  }),
}
