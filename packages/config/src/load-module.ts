import { statSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

/**
 * Loads the default export of an ES module. Node.js removes the types of TypeScript files. The timeout cannot interrupt a module that
 * blocks the event loop.
 */
export const loadModule = async (file: string, limitMs: number): Promise<unknown> => {
  let timer: NodeJS.Timeout | undefined
  const deadline = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it was not loaded within ${limitMs} ms`)), limitMs)
  })
  try {
    const module = (await Promise.race([import(urlOf(file)), deadline])) as Record<string, unknown>
    if (!('default' in module)) throw new Error('it has no default export')
    return module['default']
  } finally {
    clearTimeout(timer)
  }
}

/** The time of the last change of each file when it was first loaded. */
const firstVersions = new Map<string, number>()

/** Node.js loads a URL only once, so a file that has changed since needs another one. */
const urlOf = (file: string): string => {
  const { mtimeMs } = statSync(file)
  if (!firstVersions.has(file)) firstVersions.set(file, mtimeMs)
  return pathToFileURL(file).href + (firstVersions.get(file) === mtimeMs ? '' : `?changed=${mtimeMs}`)
}
