import { stripVTControlCharacters, styleText } from 'node:util'
import * as Errors from '@oclif/core/errors'
import { nearestWord } from '@restate-preflight/config'
import { preflight, PreflightError, type Action, type ErrorRecord } from '@restate-preflight/core'
import {
  actionsFor,
  actionText,
  errorCatalogue,
  errorCodes,
  hasCode,
  errorGroups,
  isErrorCode,
  toAction,
  toErrorRecord,
  withoutCredentials,
} from '@restate-preflight/core/host'
import { exitCodes } from '@restate-preflight/engine'
import { withUrlAdvice } from './misplaced-url.ts'
import { findCommandName, StrayWordsError } from '../help/unknown-command.ts'
import { pickClusterFlags } from '../flags/cluster-flags.ts'
import { completeSteps } from '../advice/same-cluster.ts'
import { fitLine } from '../output/fit-line.ts'
import type { StreamTraits } from '../output/streams.ts'
import { printable } from '@restate-preflight/reporters/formats'

/** The exit code for an error of a command: 2 for usage errors, 70 for bugs. */
export const chooseErrorExitCode = (error: unknown): number => {
  if (error instanceof Errors.ExitError) return error.oclif.exit ?? exitCodes.passed
  // Kubernetes could not be read.
  if (PreflightError.is(error) && error.code.startsWith(errorGroups.kubernetes)) return exitCodes.inconclusive
  if (PreflightError.is(error))
    return error.code === errorCodes.internalError ? exitCodes.internal : exitCodes.usage
  return isUsage(error) ? exitCodes.usage : exitCodes.internal
}

/** Replaces the error of `process.cwd()`, which is called in many places, in a folder that was deleted. */
export const explainLostDirectory = (error: unknown): unknown =>
  error instanceof Error && 'syscall' in error && error.syscall === 'uv_cwd'
    ? new PreflightError('RP1042', 'The working directory no longer exists.', { cause: error })
    : error

/** The error message for stderr: code, title, what happened, and what to do. With `commandIds`, invalid usage leads to the help of the command. */
export const formatCommandError = (
  error: unknown,
  argv: readonly string[],
  stream: StreamTraits,
  commandIds: readonly string[] = [],
): string => {
  const record = withUrlAdvice(
    isUsage(error) ? usageRecord(error) : toErrorRecord(error),
    argv,
    hasStrayWords(error),
  )
  const paint = (format: 'red' | 'bold' | 'dim' | 'cyan', text: string) =>
    stream.color ? styleText(format, text, { validateStream: false }) : text
  const actions =
    record.code === errorCodes.invalidUsage && record.actions === undefined
      ? [helpFor(argv, commandIds)]
      : actionsFor(record)
  const steps = completeSteps(actions, { flags: pickClusterFlags(argv) })
  const title = isErrorCode(record.code) ? errorCatalogue[record.code].title : 'error'
  const lines = [
    `${paint('red', '✗')} ${paint('bold', `${record.code} ${title}`)}`,
    ...printable(record.message.split('\n')).map((line) => fitLine('  ', line, stream)),
    ...printable(record.layers).map((layer) => paint('dim', fitLine('  · ', layer, stream))),
    ...steps.map((action) => stepText(`  ${paint('cyan', '→')} `, printable(action), stream)),
    ...(isErrorCode(record.code)
      ? [`  ${paint('dim', `more: restate-preflight explain ${record.code}`)}`]
      : []),
  ]
  const stack =
    hasCode(record, errorCodes.internalError, errorCodes.unhandledError) &&
    error instanceof Error &&
    error.stack
      ? printable(error.stack.split('\n')).map((line) => paint('dim', line))
      : []
  return `${[...lines, ...stack].join('\n')}\n`
}

/** A command is never wrapped, so that it can be copied. */
const stepText = (prefix: string, action: Action, stream: StreamTraits): string => {
  const whole = fitLine(prefix, actionText(action), stream)
  return action.command === undefined || !whole.includes('\n')
    ? whole
    : `${fitLine(prefix, action.text, stream)}\n    ${action.command}`
}

/** All errors of oclif are usage errors, except exits. */
const isUsage = (error: unknown): error is Error =>
  error instanceof Errors.CLIError && !(error instanceof Errors.ExitError)

/** Whether oclif has found words that are neither a command nor its arguments. Its errors have no codes. */
const hasStrayWords = (error: unknown): boolean =>
  error instanceof StrayWordsError || (isUsage(error) && error.message.startsWith('Unexpected argument'))

const usageRecord = (error: Error): ErrorRecord => {
  // oclif repeats arguments, and the URL of a history can contain a password.
  const message = stripVTControlCharacters(error.message).replaceAll(/\w+:\/\/\S+/g, withoutCredentials)
  const text = hasUnknownFlags(error) ? unknownFlagsText(error) : usageMessage(message)
  return toErrorRecord(new PreflightError('RP1007', text))
}

/** The error of oclif for unknown flags, with the flags of the command. */
interface UnknownFlags extends Error {
  readonly flags: readonly string[]
  readonly parse: {
    readonly input: { readonly flags: Readonly<Record<string, { readonly helpValue?: string }>> }
  }
}

const hasUnknownFlags = (error: Error): error is UnknownFlags => error.message.startsWith('Nonexistent flag')

const unknownFlagsText = ({ flags, parse }: UnknownFlags): string =>
  flags
    .map((flag) => {
      const [typed = ''] = flag.split('=')
      const hasFormats = parse.input.flags['output']?.helpValue?.startsWith('FORMAT') === true
      if (hasFormats && ['--json', '--format'].includes(typed))
        return `Unknown flag ${typed}. Choose a format with -o, for example: -o json`
      const known = Object.keys(parse.input.flags).map((name) => `--${name}`)
      const nearest = nearestWord(typed, known)
      return `Unknown flag ${typed}.${nearest === null ? '' : ` Did you mean ${nearest}?`}`
    })
    .join('\n')

/** The messages of oclif name a missing flag without dashes, and contain notes about its parser. */
const usageMessage = (message: string): string =>
  message
    .replace(/\n?See more help with --help\s*$/, '')
    .replace(/\s*\nNote: --[^]*$/, '')
    .replace(/^The following errors? occurred:\s*/, '')
    .replaceAll(/Missing required flag (?=\w)/g, 'Missing required flag --')
    .replace(/^Parsing (--\S+)\s+/, '$1: ')
    .trim()

const helpFor = (argv: readonly string[], commandIds: readonly string[]): Action => {
  const command = findCommandName(argv, commandIds)
  return toAction({
    text: 'Show the help:',
    command: command === undefined ? preflight('help') : preflight(...command.split(' '), '--help'),
  })
}
