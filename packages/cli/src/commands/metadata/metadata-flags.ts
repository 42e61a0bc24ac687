import * as Flags from '@oclif/core/flags'
import type { Settings } from '@restate-preflight/config'
import { abortCause, exitCodes, signalExitCode } from '@restate-preflight/engine'
import { withDefaultTimeouts } from '../../connect/default-timeouts.ts'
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
export const parseInterval = (text: string | undefined): number =>
  durationOf('interval', text, '1s') ?? defaultIntervalMs

/** An interruption or a timeout has priority over the result. */
export const exitCodeUnlessAborted = (signal: AbortSignal, exitCode: number): number => {
  const cause = abortCause(signal)
  return signalExitCode(cause) ?? (cause === 'deadline' ? exitCodes.inconclusive : exitCode)
}

/** A watch has no timeout, unless one is set. */
export const withoutDefaultTimeout = (
  settings: Settings,
  { watch }: { readonly watch: boolean },
): Settings => (watch ? withDefaultTimeouts(settings, { ...settings, timeoutMs: 2 ** 31 - 1 }) : settings)

/** A timeout is the normal end of watching. It can come from a configuration, so it is named. */
export const finishWatch = (signal: AbortSignal): number => {
  const cause = abortCause(signal)
  if (cause === 'deadline') process.stderr.write('stopped watching after the timeout\n')
  return signalExitCode(cause) ?? exitCodes.passed
}

/** Only their owner can read the files of a command with `--no-redact`. */
export const protectSecrets = <Format extends string>(
  outputs: readonly Output<Format>[],
  flags: { readonly 'no-redact': boolean },
): readonly Output<Format>[] =>
  flags['no-redact'] ? outputs.map((output) => ({ ...output, mode: 0o600 })) : outputs
