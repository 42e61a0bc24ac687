import type { Check } from '../checks/check.ts'
import { errorRecord } from '../error/index.ts'
import { facts } from '../facts/facts.ts'
import type { Target } from '../checks/finding.ts'
import type { NodesConfiguration } from '../model/index.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { factOf, type Snapshot } from '../snapshot/snapshot.ts'
import type { NameOf } from '../words/words.ts'
import type { Outcome } from './outcome.ts'
import { splitHotfix } from '../versions/lookup.ts'

/**
 * Whether a version is in a range, both in npm syntax. Pre-releases are included. The caller provides this function, so that this
 * package does not depend on a library for version ranges.
 */
export type LiesInRange = (version: string, range: string) => boolean

/** The outcome if a check does not apply to a target, or if its version or features are unknown; null if the check applies. */
export const findOutcomeOutsideScope = (
  check: Check,
  snapshot: Snapshot,
  target: Target,
  lies: LiesInRange,
): Outcome | null => {
  const { restate, features: wanted = [] } = check.applies ?? {}
  if (restate === undefined && wanted.length === 0) return null
  const configuration = factOf(snapshot, facts.nodesConfiguration)
  if (configuration.status === 'unavailable') return { kind: 'unknown', error: configuration.error }
  return (
    (restate === undefined
      ? null
      : outsideVersions(restate, configuration.value, target, lies, nodeNames(snapshot.nodes))) ??
    outsideFeatures(wanted, configuration.value)
  )
}

const outsideVersions = (
  range: string,
  { nodes }: NodesConfiguration,
  target: Target,
  lies: LiesInRange,
  nameOf: NameOf,
): Outcome | null => {
  const meant = target.kind === 'node' ? nodes.filter(({ id }) => `N${id}` === target.id) : nodes
  if (meant.length === 0) {
    const error = errorRecord('RP6004', {
      target: target.id,
      message: `the check is for Restate ${range}, but the version of ${nameOf(target.id)} is unknown`,
    })
    return { kind: 'unknown', error }
  }
  const outside = meant.find(
    ({ binaryVersion }) => binaryVersion === null || !lies(splitHotfix(binaryVersion)[0], range),
  )
  if (outside === undefined) return null
  const runs = outside.binaryVersion ?? 'a version before 1.6'
  return { kind: 'skipped', reason: `only for Restate ${range}, but ${nameOf(outside.id)} runs ${runs}` }
}

const outsideFeatures = (wanted: readonly string[], { features }: NodesConfiguration): Outcome | null => {
  const missing = wanted.filter((feature) => features?.includes(feature) !== true)
  return missing.length === 0
    ? null
    : { kind: 'skipped', reason: `only for clusters with the feature ${missing.join(', ')}` }
}
