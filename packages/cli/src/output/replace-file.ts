import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { codeOf } from '@restate-preflight/core/host'
import writeFileAtomic from 'write-file-atomic'

/**
 * Replaces a file, so that readers such as the textfile collector of Prometheus never see an incomplete one. Creates missing folders.
 * Pipes and devices are written directly. `mode` sets the permissions; default: those of the existing file.
 */
export const replaceFile = (file: string, content: string | Uint8Array, mode?: number): void => {
  const existing = statSync(file, { throwIfNoEntry: false })
  if (existing !== undefined && !existing.isFile()) return writeFileSync(file, content)
  mkdirSync(dirname(file), { recursive: true })
  try {
    writeFileAtomic.sync(file, Buffer.from(content), mode === undefined ? {} : { mode })
  } catch (error) {
    // If the folder is not writable, or the file is a mount point, the file can be written but not replaced.
    if (existing === undefined || !isRefusal(error)) throw error
    // This fails for a file of another user, who could otherwise read the secrets.
    if (mode !== undefined) chmodSync(file, mode)
    writeFileSync(file, content)
  }
}

const refusals = ['EACCES', 'EPERM', 'EBUSY', 'EXDEV', 'EROFS']

const isRefusal = (error: unknown): boolean => refusals.includes(codeOf(error))
