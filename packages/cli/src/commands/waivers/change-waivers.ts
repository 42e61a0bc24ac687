import { existsSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { codeOf, fileProblem } from '@restate-preflight/core/host'
import { decodeStrictly } from '@restate-preflight/core/text'
import { writeOutput } from '../../output/outputs.ts'
import { readWaiverFile, type EditedWaiverFile } from '../../settings/waiver-file.ts'

/** The new text of a waiver file, and what the user is told. */
export interface WaiverChange {
  /** Null to leave the file as it is. */
  readonly text: string | null
  readonly lines: readonly string[]
}

/** The lock of a process that was killed ends after this time. It must outlast the change of the largest file. */
const staleMs = 20_000
const maxWaitMs = 60_000

/**
 * Reads, changes and writes the waiver file while no other process does, and returns the lines for the user.
 * @throws PreflightError RP1013 if the file cannot be read or decoded, RP1205 if it cannot be locked or written.
 */
export const changeWaivers = async (
  file: EditedWaiverFile,
  change: (text: string) => WaiverChange,
): Promise<readonly string[]> => {
  await using _lock = await lockFile(file)
  const { text, lines } = change(readWaiverFile(file, (bytes) => decodeForChange(bytes, file)))
  if (text !== null) writeOutput(text, file.path)
  return lines
}

const decodeForChange = (bytes: Uint8Array, { path, label }: EditedWaiverFile): string => {
  try {
    return decodeStrictly(bytes)
  } catch (cause) {
    const message = `${label} is not valid UTF-8, so a change would destroy some of its characters. The file is unchanged.`
    throw new PreflightError('RP1013', message, {
      target: path,
      cause,
      fix: 'Save it as UTF-8 in your editor, and run the command again. It may be in Latin-1 or Windows-1252 now.',
    })
  }
}

const lockFile = async ({ path, label }: EditedWaiverFile): Promise<AsyncDisposable> => {
  const { default: lockfile } = await import('proper-lockfile')
  try {
    mkdirSync(dirname(path), { recursive: true })
    // Without a lock of another process, the first error is final.
    const options = { stale: staleMs, realpath: existsSync(path) }
    const release = await lockfile.lock(path, options).catch((error: unknown) => {
      if (codeOf(error) !== 'ELOCKED') throw error
      const retries = {
        forever: true,
        maxRetryTime: maxWaitMs,
        minTimeout: 20,
        maxTimeout: 200,
        randomize: true,
      }
      return lockfile.lock(path, { ...options, retries })
    })
    return { [Symbol.asyncDispose]: release }
  } catch (cause) {
    const isTaken = codeOf(cause) === 'ELOCKED'
    const reason = isTaken ? 'another process is changing it' : `it cannot be locked: ${fileProblem(cause)}`
    throw new PreflightError('RP1205', `${label} was not written: ${reason}`, {
      target: path,
      cause,
      fix: isTaken ? 'Run the command again.' : `Allow this user to create ${label}.lock.`,
    })
  }
}
