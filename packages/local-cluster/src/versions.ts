/** The tested versions of Restate, newest first. Tests and documentation use this list. Most tests only use the newest version. */
export const serverVersions = ['1.8.1', '1.7.12', '1.6.2'] as const

export type ServerVersion = (typeof serverVersions)[number]

/** A version that a local cluster can run. `checksums.json` pins its builds. */
export type RunnableVersion = ServerVersion | '1.7.2' | '1.6.1' | '1.5.3' | '1.3.2'

/** The builds that `tools/newest-restate.ts` tries in place of the pinned ones, by program. */
export const trialBuilds = JSON.parse(process.env['PREFLIGHT_TRIAL_BUILDS'] ?? '{}') as Readonly<
  Record<string, { readonly version: string; readonly checksum: string } | undefined>
>

/** The version of clusters that do not set one. A trial build stands in for the newest tested version. */
export const defaultVersion = (trialBuilds['restate-server']?.version ??
  serverVersions[0]) as (typeof serverVersions)[0]

/** The version of `restate` and `restatectl`. */
export const toolsVersion = '1.7.12'
