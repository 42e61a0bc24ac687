import * as Flags from '@oclif/core/flags'
import { abortCause, exitCodes, signalExitCode } from '@restate-preflight/engine'
import { durationOf } from '../../flags/flag-values.ts'
import { configFlags, connectionFlags, outputFlags } from '../../flags/flags.ts'
import type { Output } from '../../output/outputs.ts'

const {
  'admin-url': _url,
  'admin-token-file': _token,
  environment: _environment,
  proxy: _proxy,
  ...fabricFlags
} = connectionFlags

/** Flags of all metadata commands. */
export const metadataFlags = {
  ...configFlags,
  ...fabricFlags,
  output: outputFlags.output,
  'no-color': outputFlags['no-color'],
  'no-redact': Flags.boolean({
    description: 'also show values that may contain secrets (schema_registry and unknown keys)',
    helpGroup: 'OUTPUT',
  }),
  watch: Flags.boolean({
    description: 'keep running and print each change on one line, until --timeout or Ctrl-C',
  }),
  interval: Flags.string({
    description: 'how often --watch reads the metadata (default: 1s)',
    helpValue: 'TIME',
  }),
}

/** The `--from` flag. */
export const fromFlag = Flags.string({
  description: 'use this saved snapshot instead of a cluster',
  helpValue: 'FILE',
  exclusive: ['address', 'namespace', 'watch'],
})

const defaultIntervalMs = 1_000

/** @throws PreflightError RP1007 for an invalid duration. */
export const intervalOf = (text: string | undefined): number =>
  durationOf('interval', text, '1s') ?? defaultIntervalMs

/** An interruption or a timeout has priority over the result. */
export const interruptedOr = (signal: AbortSignal, exitCode: number): number => {
  const cause = abortCause(signal)
  return signalExitCode(cause) ?? (cause === 'deadline' ? exitCodes.inconclusive : exitCode)
}

/** A timeout is the normal end of watching. */
export const endOfWatch = (signal: AbortSignal): number =>
  signalExitCode(abortCause(signal)) ?? exitCodes.passed

/** Only their owner can read the files of a command with `--no-redact`. */
export const protectSecrets = <Format extends string>(
  outputs: readonly Output<Format>[],
  flags: { readonly 'no-redact': boolean },
): readonly Output<Format>[] =>
  flags['no-redact'] ? outputs.map((output) => ({ ...output, mode: 0o600 })) : outputs
