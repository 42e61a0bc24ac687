import { realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

/** Runs a module, and returns its default export. Node.js removes the types of TypeScript files. */
export const loadModule = async (file: string): Promise<unknown> => {
  const module = (await import(freshUrlOf(file))) as Record<string, unknown>
  if (!('default' in module)) throw new Error('it has no default export')
  if (module['default'] === undefined || module['default'] === null)
    throw new Error(`its default export is ${module['default']}`)
  return module['default']
}

/** How often each file was loaded. */
const loads = new Map<string, number>()

/** Node.js runs an ES module once for each URL, and a CommonJS module once for each path. It also remembers where a link has led. */
const freshUrlOf = (file: string): string => {
  const path = realpathSync(file)
  const count = loads.get(path) ?? 0
  loads.set(path, count + 1)
  if (count === 0) return pathToFileURL(path).href
  Reflect.deleteProperty(createRequire(path).cache, path)
  return `${pathToFileURL(path).href}?again=${count}`
}
