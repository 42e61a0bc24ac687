import { existsSync, lstatSync, readlinkSync } from 'node:fs'

/** Whether a folder has an entry with this name. Unlike `existsSync`, it also counts a broken link, so that the user hears of it. */
export const hasEntry = (path: string): boolean => {
  try {
    lstatSync(path)
    return true
  } catch {
    return false
  }
}

/** @throws Error if the path is a link that leads nowhere, as into a submodule that is not checked out. */
export const refuseBrokenLink = (path: string): void => {
  if (hasEntry(path) && !existsSync(path)) throw new Error(`it is a broken link to ${readlinkSync(path)}`)
}
