import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { fixture } from '../../src/preflight.ts'

/** A copy of the files of an earlier release that tests may change. */
export interface Release {
  path(name: string): string
  text(name: string): string
  json<T>(name: string): T
  /** Adds a file, and returns its path. */
  write(name: string, content: string): string
}

/** Copies a folder of `fixtures/releases`. Each compressed file is also available without `.gz`. */
export const release = (commit: string): Release => {
  const folder = mkdtempSync(fixture(`${commit}-`))
  const path = (name: string): string => join(folder, name)
  const text = (name: string): string => readFileSync(path(name), 'utf8')
  cpSync(fixture(`releases/${commit}`), folder, { recursive: true })
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.gz')))
    writeFileSync(path(name.slice(0, -'.gz'.length)), gunzipSync(readFileSync(path(name))))
  return {
    path,
    text,
    json: <T>(name: string) => JSON.parse(text(name)) as T,
    write: (name, content) => {
      writeFileSync(path(name), content)
      return path(name)
    },
  }
}

/** The fields of an earlier JSON value that today's lacks, or in which it has another type. Null and empty lists fit all types. */
export const lostFields = (earlier: unknown, today: unknown, path = ''): readonly string[] => {
  if (today === undefined) return [path]
  if (earlier === null || today === null) return []
  if (typeof earlier !== typeof today || Array.isArray(earlier) !== Array.isArray(today)) return [path]
  if (Array.isArray(earlier) && Array.isArray(today))
    return earlier.length > 0 && today.length > 0 ? lostFields(earlier[0], today[0], `${path}[]`) : []
  if (typeof earlier !== 'object') return []
  return Object.entries(earlier).flatMap(([name, value]) =>
    lostFields(value, (today as Record<string, unknown>)[name], `${path}.${name}`),
  )
}
