import { execa } from 'execa'

interface Mount {
  readonly source: string
  readonly target: string
  readonly mode: 'ro'
}

/** The Node.js of this machine with its libraries, and further paths. With these mounts, any image runs `process.execPath`. */
export const mountsForNode = async (...paths: readonly string[]): Promise<Mount[]> => {
  const libraries = (await execa('ldd', [process.execPath], { timeout: 60_000 })).stdout.match(/\/\S+/g) ?? []
  return [process.execPath, ...libraries, ...paths].map((path) => ({
    source: path,
    target: path,
    mode: 'ro',
  }))
}
