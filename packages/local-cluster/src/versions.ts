/** The tested versions of Restate, newest first. Tests and documentation use this list. Most tests only use the newest version. */
export const serverVersions = ['1.8.1', '1.7.12', '1.6.2'] as const

export type ServerVersion = (typeof serverVersions)[number]

/** A version that a local cluster can run. `checksums.json` pins its builds. */
export type RunnableVersion = ServerVersion | '1.7.2' | '1.6.1' | '1.5.3' | '1.3.2'

/** The version of clusters that do not set one. */
export const defaultVersion = '1.8.1' satisfies ServerVersion

/** The version of `restate` and `restatectl`. */
export const toolsVersion = '1.7.12'
