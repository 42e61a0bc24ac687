/**
 * Questions to the table of versions.
 * @packageDocumentation
 */

import type { Ability, Release } from './release.ts'
import { releases } from './releases.ts'

/**
 * Whether a version is older than another. Suffixes such as `-rc.1` are ignored. Servers before 1.6 report no version, so null is older than
 * any. A text that is not a version is not older.
 */
export const isBefore = (version: string | null, other: string): boolean => {
  if (version === null) return true
  const [own, theirs] = [numbersOf(version), numbersOf(other)]
  return (own.map((part, index) => part - (theirs[index] ?? 0)).find((by) => by !== 0) ?? 0) < 0
}

/**
 * The release that a hotfix such as `1.8.1-hotfix.2` is built on, and its number, which is 0 for other versions. For SemVer, such a version
 * comes before its release. Source: `docs/dev/hotfix.md` of restatedev/restate.
 */
export const splitHotfix = (version: string): readonly [release: string, hotfix: number] => {
  const [, release = version, hotfix = 0] = /^(.+)-hotfix\.(\d+)$/.exec(version) ?? []
  return [release, Number(hotfix)]
}

/** `1.8` for `1.8.1`, and `1.9` with an offset of 1. */
export const minorOf = (version: string, offset = 0): string => {
  const [major = 0, minor = 0] = numbersOf(version)
  return `${major}.${minor + offset}`
}

/** The rows that an upgrade passes: those after `from`, up to `to`. */
export const releasesBetween = (from: string | null, to: string): readonly Release[] =>
  releases.filter(({ version }) => isBefore(from, version) && !isBefore(to, version))

/** The rows of the minor version that this version belongs to. Empty if the table does not know it. */
export const releasesOfMinor = (version: string): readonly Release[] =>
  releases.filter((release) => minorOf(release.version) === minorOf(version))

/** The first version that has an ability. */
export const firstWith = (ability: Ability): string => {
  const found = releases.find(({ adds }) => adds?.includes(ability))
  if (found === undefined) throw new Error(`no version adds ${ability}`)
  return found.version
}

/** Whether a version has an ability. */
export const hasAbility = (version: string | null, ability: Ability): boolean =>
  !isBefore(version, firstWith(ability))

/** The versions that have an ability, as a range for `applies.restate`. */
export const versionsWith = (ability: Ability): string => `>=${firstWith(ability)}`

const numbersOf = (version: string): readonly number[] =>
  /^v?(\d+)\.(\d+)(?:\.(\d+))?/
    .exec(version)
    ?.slice(1)
    .map((part: string | undefined) => Number(part ?? 0)) ?? []
