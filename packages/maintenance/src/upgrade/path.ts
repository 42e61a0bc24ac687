import {
  agree,
  type ClusterParts,
  describeVersions,
  list,
  preflight,
  versionsInUse,
} from '@restate-preflight/core'
import { isBefore, minorOf, releasesOfMinor } from '@restate-preflight/core/helpers'
import { type Release, releasesBetween, splitHotfix, toAction } from '@restate-preflight/core/host'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import { parse } from 'semver'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'

/** Why an upgrade is refused, and the way out. */
export type UpgradeRefusal = Pick<RuleAnswer, 'because' | 'nextSteps'>

/** What the rules about versions judge. */
export type VersionSituation = Pick<KnownSituation, 'parts' | 'snapshot' | 'question'>

/** Whether a text is a version such as `1.8.1`. */
export const isVersion = (text: string): boolean => parse(text) !== null

/** Whether a node with this version runs `to`. As in SemVer, `1.7.4+hotfix.1` is a build of `1.7.4`. */
export const isBuildOf = (version: string | null | undefined, to: string): boolean =>
  version === to || version?.startsWith(`${to}+`) === true

/** Whether a node with this version is part of an upgrade to `to`. All nodes are part of a restart. */
export const stillNeedsRestart = (to: string | undefined, version: string | null): boolean =>
  to === undefined || (!isBuildOf(version, to) && !isNewer(version, to))

/** The rows of the table of versions that the oldest node passes on its way to this version. */
export const releasesAhead = (configuration: NodesConfiguration, to: string): readonly Release[] =>
  releasesBetween(oldestOf(configuration.nodes), to)

/** Why the versions of the nodes forbid the upgrade of `asked`; null if they allow it. */
export const pathRefusal = (
  parts: ClusterParts,
  asked: ReadonlySet<number>,
  to: string,
): UpgradeRefusal | null => {
  if (!isVersion(to)) return { because: `"${to}" is not a version`, nextSteps: [] }
  return downgradeRefusal(parts, asked, to) ?? gapRefusal(parts, to)
}

/** If an upgrade was begun from versions that are too old, the other nodes must be able to go to the version in between. */
const downgradeRefusal = (
  { configuration, views, nameOf }: ClusterParts,
  asked: ReadonlySet<number>,
  to: string,
): UpgradeRefusal | null => {
  const newer = versionsInUse(configuration).filter(({ version }) => isNewer(version, to))
  const [newest] = newer
  if (newest === undefined) return null
  const isCatchingUp = configuration.nodes.some(
    ({ binaryVersion }) => stillNeedsRestart(to, binaryVersion) && !canReach(binaryVersion, newest.version),
  )
  const nodes = newer.flatMap((own) => own.nodes).filter(({ id }) => !isCatchingUp || asked.has(id))
  if (nodes.length === 0) return null
  const names = list(nodes.map(({ id }) => nameOf(id)))
  const replicas = [...views.values()].flatMap((view) =>
    view.nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : [])),
  )
  const enabled = new Set([
    ...(configuration.features ?? []),
    ...replicas.flatMap(({ enabledFeatures = [] }) => enabledFeatures),
  ])
  const lacking = releasesBetween(to, newest.version).flatMap(({ features = [] }) =>
    features.filter((feature) => enabled.has(feature)),
  )
  const barrier =
    lacking.length === 0
      ? ''
      : `. Restate ${to} does not support ${list(lacking)}, which the cluster has enabled`
  return {
    because: `${names} already ${agree(nodes.length, 'runs', 'run')} ${oldestOf(nodes)}, which is newer than ${to}${barrier}`,
    nextSteps: [
      toAction({
        text: 'To see what a downgrade needs:',
        command: preflight('check', 'consistency/downgrade-possible'),
      }),
    ],
  }
}

const gapRefusal = ({ configuration, nameOf }: ClusterParts, to: string): UpgradeRefusal | null => {
  const nodes = configuration.nodes.filter(
    ({ binaryVersion }) => stillNeedsRestart(to, binaryVersion) && !canReach(binaryVersion, to),
  )
  if (nodes.length === 0) return null
  const oldest = oldestOf(nodes)
  const silent = nodes.filter(({ binaryVersion }) => binaryVersion === null).map(({ id }) => nameOf(id))
  const who =
    oldest === null
      ? `${list(silent)} ${agree(silent.length, 'runs', 'run')} a version before ${firstReportingVersion}`
      : describeVersions(versionsInUse({ ...configuration, nodes }), nameOf)
  const why =
    oldest !== null && minorOf(oldest, 1) === minorOf(to)
      ? `Restate ${to} needs ${requiredFor(to)} or later on all nodes`
      : 'Restate cannot skip a minor version'
  const next = nextAfter(oldest)
  return {
    because: `${who}, and ${why}. Upgrade to ${next} first`,
    nextSteps: [
      oldest === null
        ? upgradeByHand
        : toAction({
            text: `Upgrade these nodes to ${next}:`,
            command: preflight('plan', 'upgrade', '--to', next),
          }),
    ],
  }
}

/** Nodes report their version since this one. */
const firstReportingVersion = '1.6'

const upgradeByHand = {
  text: `Find the version with \`restate-server --version\`. Up to ${firstReportingVersion}, install one minor version after the other, as the release notes of Restate describe.`,
}

/** A node that does not report its version may be more than one minor version behind, and would then not start. */
export const versionUnknown = ({
  parts: { configuration, nameOf },
  question,
}: VersionSituation): RuleAnswer | null => {
  const names = configuration.nodes.flatMap(({ id, binaryVersion }) =>
    binaryVersion === null ? nameOf(id) : [],
  )
  if (question.step !== 'upgrade' || names.length === 0) return null
  return {
    ...noDetails,
    answer: 'unknown',
    because: `${list(names)} ${agree(names.length, 'runs', 'run')} a version before ${firstReportingVersion}, which is too old to judge`,
    nextSteps: [upgradeByHand],
  }
}

/** Restate does not start on data that is more than one minor version older. Source: `crates/types/src/cluster_marker.rs`. */
const canReach = (from: string | null, to: string): boolean =>
  from === null
    ? isBefore(to, minorOf(firstReportingVersion, 1))
    : minorOf(from) === minorOf(to) || (minorOf(from, 1) === minorOf(to) && !isBefore(from, requiredFor(to)))

const requiredFor = (to: string): string => releasesOfMinor(to)[0]?.reachedFrom ?? `${minorOf(to, -1)}.0`

/** The version to install next: of the next minor version, or of the same one if that cannot be reached yet. */
const nextAfter = (from: string | null): string => {
  const minor =
    from === null ? firstReportingVersion : minorOf(from, canReach(from, minorOf(from, 1)) ? 1 : 0)
  const known = releasesOfMinor(minor)
  return (known.findLast(({ isTested }) => isTested) ?? known.at(-1))?.version ?? `${minor}.0`
}

const isNewer = (version: string | null, other: string): boolean => {
  if (version === null) return false
  const [[own, ownHotfix], [theirs, theirHotfix]] = [splitHotfix(version), splitHotfix(other)]
  const order = parse(own)?.compare(theirs)
  return order === 1 || (order === 0 && ownHotfix > theirHotfix)
}

/** Null if a node does not report its version. */
const oldestOf = (nodes: readonly RegisteredNode[]): string | null =>
  nodes
    .map(({ binaryVersion }) => binaryVersion)
    .reduce((a, b) => (a !== null && isBefore(b, a) ? b : a), nodes[0]?.binaryVersion ?? null)
