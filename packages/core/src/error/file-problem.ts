import { codeOf } from '../words/unknown-values.ts'
import { PreflightError } from './preflight-error.ts'

const problems: Readonly<Record<string, string>> = {
  ENOENT: 'file not found',
  ENOTDIR: 'a part of the path is not a folder',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space left on the device',
}

/** Why a file could not be read or written, without the system call and the path of the original message. */
export const fileProblem = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error)
  return problems[codeOf(error)] ?? error.message.replace(/, \w+(?: '.*)?$/su, '')
}

/**
 * Runs a function that writes a file, and converts its errors.
 * @throws PreflightError RP1205
 */
export const orNotWritten = (file: string, write: () => void): void => {
  try {
    write()
  } catch (cause) {
    const name = file === '' ? '""' : file
    throw new PreflightError('RP1205', `${name} was not written: ${fileProblem(cause)}`, {
      target: file,
      cause,
    })
  }
}
