import { existsSync, mkdirSync, readdirSync, rmSync, rmdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { codeOf, messageOf } from '@restate-preflight/core/host'
import type { Files } from './template.ts'

/** Files that a new folder may already contain, because `git init` is often run first. */
const allowed: readonly string[] = ['.git']

/**
 * Writes files into a new or empty folder. If this fails, it removes the files again.
 * @throws PreflightError RP1123 if the folder is not empty or not a folder, RP1124 if it cannot be written.
 */
export const writeFiles = (folder: string, files: Files): void => {
  refuseUnlessEmpty(folder)
  const missing = missingFolders(folder)
  const begun = new Set<string>()
  try {
    mkdirSync(folder, { recursive: true })
    for (const [path, text] of files) {
      const file = join(folder, path)
      const top = join(folder, path.split(/[/\\]/, 1)[0] ?? path)
      if (!existsSync(top)) begun.add(top)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, text, { flag: 'wx' })
    }
  } catch (cause) {
    attempt([...begun], (path) => rmSync(path, { recursive: true, force: true }))
    // Keeps files that another process has created in the meantime.
    attempt(missing, rmdirSync)
    throw new PreflightError('RP1124', `${folder} cannot be written: ${messageOf(cause)}`, {
      target: folder,
      cause,
    })
  }
}

const refuseUnlessEmpty = (folder: string): void => {
  const present = namesIn(folder).filter((name) => !allowed.includes(name))
  if (present.length === 0) return
  const [first = ''] = present
  const others = present.length === 1 ? '' : ` and ${present.length - 1} more`
  throw new PreflightError('RP1123', `${folder} is not empty: it contains ${first}${others}`, {
    target: folder,
  })
}

const namesIn = (folder: string): readonly string[] => {
  try {
    return readdirSync(folder)
  } catch (cause) {
    const code = codeOf(cause)
    if (code === 'ENOENT') return []
    if (code === 'ENOTDIR')
      throw new PreflightError('RP1123', `${folder} is not a folder`, { target: folder, cause })
    throw new PreflightError('RP1124', `${folder} cannot be read: ${messageOf(cause)}`, {
      target: folder,
      cause,
    })
  }
}

/** The missing folders of a path, innermost first. */
const missingFolders = (folder: string): readonly string[] =>
  existsSync(folder) ? [] : [folder, ...missingFolders(dirname(folder))]

/** The removal can fail for the same reason as the write, so errors are ignored. */
const attempt = (paths: readonly string[], remove: (path: string) => void): void => {
  for (const path of paths) {
    try {
      remove(path)
    } catch {
      continue
    }
  }
}
