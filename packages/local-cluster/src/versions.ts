/**
 * The tested versions of Restate, newest first, with the npm package of each server. Tests and documentation use this list. Most
 * tests only use the newest version.
 */
export const serverPackages = {
  '1.8.1': '@restatedev/restate-server',
  '1.7.12': 'restate-server-1-7',
  '1.6.2': 'restate-server-1-6',
} as const

export type ServerVersion = keyof typeof serverPackages

/** Versions that only proofs run. They are installed separately, so that `npm test` does not download them. */
export const earlierPackages = { '1.7.2': 'restate-server-1-7-2', '1.3.2': 'restate-server-1-3' } as const

/** A version that a local cluster can run. */
export type RunnableVersion = ServerVersion | keyof typeof earlierPackages

export const serverVersions = Object.keys(serverPackages) as readonly ServerVersion[]

/** The version of clusters that do not set one. */
export const defaultVersion = '1.8.1' satisfies ServerVersion
