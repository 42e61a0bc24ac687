import { findLibraries } from '../libraries.ts'

interface Mount {
  readonly source: string
  readonly target: string
  readonly mode: 'ro'
}

/** The Node.js of this machine with its libraries, and further paths. With these mounts, any image runs `process.execPath`. */
export const mountsForNode = (...paths: readonly string[]): Mount[] =>
  [process.execPath, ...findLibraries(process.execPath), ...paths].map((path) => ({
    source: path,
    target: path,
    mode: 'ro',
  }))
