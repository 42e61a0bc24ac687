import { Console } from 'node:console'
import { PreflightError } from '@restate-preflight/core'

type StreamName = 'stdout' | 'stderr'

/** The error of each stream that could not be written. */
const refusals = new Map<StreamName, NodeJS.ErrnoException>()

/** The streams with requested output, which must not be lost. */
const outputs = new Set<StreamName>(['stdout'])

/**
 * Keeps a write error on stdout or stderr from ending the process. An error without a listener is an uncaught exception with exit
 * code 1, which would mean that the checks failed. oclif, and each copy of it in an installed plugin, throws it in its own listener.
 * `outputFailure` reports lost output. Other write errors on stderr cannot be reported.
 */
export const keepStreamErrors = (): void => {
  for (const name of ['stdout', 'stderr'] as const)
    withoutErrors(process[name], (error) => refusals.getOrInsert(name, error))
}

const withoutErrors = (stream: NodeJS.WriteStream, onError: (error: NodeJS.ErrnoException) => void): void => {
  const emit = stream.emit.bind(stream) as (event: string | symbol, ...rest: unknown[]) => boolean
  stream.emit = (event: string | symbol, ...rest: unknown[]): boolean => {
    if (event !== 'error') return emit(event, ...rest)
    onError(rest[0] as NodeJS.ErrnoException)
    return true
  }
}

/** Prints what plugins and configurations log to stderr. On stdout, it would be part of a JSON report. */
export const keepStdoutForOutput = (): void => {
  globalThis.console = new Console(process.stderr, process.stderr)
}

/** Writes requested output to stderr. As on stdout, it must not be lost. */
export const writeOutputToStderr = (text: string | Uint8Array): void => {
  outputs.add('stderr')
  process.stderr.write(text)
}

/** Whether output to stdout is lost. A failed write is detected shortly afterwards. */
export const isStdoutLost = (): boolean => refusals.has('stdout')

/**
 * Waits until all output is written, and returns RP1205 if a stream failed. It is not an error if the reader stopped early, like
 * `head`.
 */
export const outputFailure = async (): Promise<PreflightError | undefined> => {
  for (const name of outputs) {
    // The error is reported one tick after the callbacks of the writes. Waiting longer could let network events in between.
    await new Promise<void>((resolve) => process[name].write('', () => process.nextTick(resolve)))
    const refusal = refusals.get(name)
    if (refusal === undefined || refusal.code === 'EPIPE') continue
    return new PreflightError(
      'RP1205',
      `the output could not be written completely to ${name}: ${refusal.message}`,
      {
        target: name,
        cause: refusal,
      },
    )
  }
  return undefined
}
