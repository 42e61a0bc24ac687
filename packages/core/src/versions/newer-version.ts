import { isBefore, minorOf } from './lookup.ts'
import { releases } from './releases.ts'

/**
 * The first of these versions of Restate whose minor version is newer than all known ones. It may have other formats and rules, which a
 * patch release keeps.
 */
export const findNewerVersion = (versions: readonly (string | null)[]): string | undefined =>
  versions.filter((version) => version !== null).find((version) => isBefore(newestKnown, minorOf(version)))

/** A sentence about the result of `findNewerVersion`; null if there is none. */
export const describeNewerVersion = (versions: readonly (string | null)[]): string | null => {
  const version = findNewerVersion(versions)
  if (version === undefined) return null
  return `The cluster runs Restate ${version}, and this restate-preflight only knows versions up to ${minorOf(newestKnown)}.`
}

const newestKnown: string = releases.at(-1)?.version ?? ''
