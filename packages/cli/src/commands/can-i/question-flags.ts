import * as Flags from '@oclif/core/flags'
import {
  configFlags,
  connectionFlags,
  formatFlag,
  outputFlags,
  recordFlags,
  repeatable,
} from '../../flags/flags.ts'
import { ciFormatNames } from '../../reports/ci-outputs.ts'

/** The end of the description of each question. */
export const noteOnExitCodes = 'can-i changes nothing. Exit codes: 0 yes, 3 unknown, 4 not now, 5 no.'

/** The flags of all questions of `can-i`. */
export const questionFlags = {
  ...configFlags,
  ...connectionFlags,
  accept: Flags.string({
    ...repeatable,
    description: 'accept a consequence that the answer names, for example check:ID; may be repeated',
    helpValue: 'NAME',
  }),
  history: recordFlags.history,
  output: formatFlag(ciFormatNames),
  verbose: outputFlags.verbose,
  'no-color': outputFlags['no-color'],
}

export const waitFlag = Flags.string({
  description: 'wait until the answer is yes, for at most this time',
  helpValue: 'TIME',
})

export const fromFlag = Flags.string({
  description: 'use this saved snapshot instead of a cluster',
  helpValue: 'FILE',
  exclusive: ['address', 'namespace'],
})
