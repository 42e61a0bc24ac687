import { isBefore, minorOf, releasesOfMinor } from './lookup.ts'
import { releases } from './releases.ts'

/**
 * The first of these versions of Restate whose minor version is newer than all known ones. It may have other formats and rules.
 */
export const findNewerVersion = (versions: readonly (string | null)[]): string | undefined =>
  versions.filter((version) => version !== null).find((version) => isBefore(newestKnown, minorOf(version)))

/** A sentence about the result of `findNewerVersion`; null if there is none. */
export const describeNewerVersion = (versions: readonly (string | null)[]): string | null => {
  const version = findNewerVersion(versions)
  if (version === undefined) return null
  return `The cluster runs Restate ${version}, and this restate-preflight only knows versions up to ${minorOf(newestKnown)}.`
}

/** Like `describeNewerVersion`, but also for a patch release that is not in the table. Such a release can change defaults and queries. */
export const describeNewerRelease = (versions: readonly string[]): string | null => {
  const patch = versions.find((version) => findLastKnown(version) !== null)
  if (patch === undefined) return null
  return (
    describeNewerVersion(versions) ??
    `The cluster runs Restate ${patch}, and this restate-preflight only knows ${minorOf(patch)} up to ${findLastKnown(patch)}.`
  )
}

/** The last row before a version that is newer than the table, or than its rows of the same minor version; otherwise null. */
export const findLastKnown = (version: string): string | null => {
  const last = releasesOfMinor(version).at(-1)?.version ?? newestKnown
  return isBefore(last, version) ? last : null
}

const newestKnown: string = releases.at(-1)?.version ?? ''
