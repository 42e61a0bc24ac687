import { type ClusterParts, list, counted, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { rejectedDeployments } from '@restate-preflight/core/host'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import { parse } from 'semver'
import { type Judged, noDetails } from './question.ts'
import type { Modelled } from './situation.ts'

/** Null if the versions allow the upgrade. */
export const versionUnsupported = ({ parts, snapshot, question: { to } }: Modelled): Judged | null => {
  const reason = to === undefined ? null : (upgradeProblem(parts, to) ?? rejectionProblem(snapshot, to))
  return reason === null
    ? null
    : {
        ...noDetails,
        answer: 'no',
        because: reason,
        blockers: [{ subsystem: 'versions', reason, count: 1, examples: [] }],
      }
}

/** Why services would stop working on this version; null if none would, or if they were not read. */
export const rejectionProblem = (snapshot: Snapshot, to: string): string | null => {
  const deployments = valueOf(snapshot, facts.deployments) ?? []
  const rejected = rejectedDeployments(to, deployments, valueOf(snapshot, facts.services) ?? [])
  const [first] = rejected
  if (first === undefined) return null
  const { id, maxProtocol } = first.deployment
  const others =
    rejected.length === 1 ? '' : `, and to the services of ${counted(rejected.length - 1, 'more deployment')}`
  return `Restate ${to} rejects all calls to ${list(first.services)}${others}. Deployment ${id} supports service protocols up to ${maxProtocol}, but ${first.neededProtocol} is needed. Register a version with a newer SDK first`
}

/** Whether a text is a version such as `1.8.1`. */
export const isVersion = (text: string): boolean => parse(text) !== null

/**
 * Why nodes cannot be upgraded to this version; null if they can. Restate does not start on data that is more than one minor version older.
 * Source: `crates/types/src/cluster_marker.rs`.
 */
export const upgradeProblem = (
  { configuration: { nodes }, nameOf }: ClusterParts,
  to: string,
): string | null => {
  const target = parse(to)
  if (target === null) return `"${to}" is not a version`
  const running = nodes
    .flatMap(({ id, binaryVersion }) => {
      const version = parse(binaryVersion)
      return version === null ? [] : [{ node: nameOf(id), version }]
    })
    .toSorted((a, b) => a.version.compare(b.version))
  const newer = running.filter(({ version }) => version.compare(target) > 0)
  if (newer.length > 0)
    return `${list(newer.map(({ node }) => node))} already ${newer.length === 1 ? 'runs' : 'run'} ${newer[0]?.version.version}, which is newer than ${to}`
  // Nodes report their version since 1.6.
  const silent = nodes.filter(({ binaryVersion }) => binaryVersion === null).map(({ id }) => nameOf(id))
  if (silent.length > 0 && target.compare('1.7.0-0') >= 0)
    return `${list(silent)} ${silent.length === 1 ? 'runs' : 'run'} a version before 1.6, and Restate cannot skip a minor version. Upgrade to 1.6 first`
  const skipping = running.filter(
    ({ version: { major, minor } }) => major !== target.major || target.minor - minor > 1,
  )
  const [first] = skipping
  if (first === undefined) return null
  const { version, major, minor } = first.version
  return `${list(skipping.map(({ node }) => node))} ${skipping.length === 1 ? 'runs' : 'run'} ${version}, and Restate cannot skip a minor version. Upgrade to ${major}.${minor + 1} first`
}

/**
 * What an upgrade from the previous minor version changes for good. Observed with real servers: see the pages of
 * consistency/versions-agree and consistency/features-kept.
 */
const changesForGood: Readonly<Record<string, string>> = {
  '1.7':
    'After the upgrade, do not go back to 1.6: nodes with 1.6 delete the features of the cluster, and the policies for leaders and placement.',
  '1.8':
    'Once a node with 1.8 has led a partition, the partition uses the features vqueues and unique_random_seeds. Nodes with 1.7 can still run it, but nodes with 1.6 cannot.',
}

/** What to know before an upgrade to this version, because it cannot be undone; null if nothing is known. */
export const irreversibleChange = ({ nodes }: NodesConfiguration, to: string): string | null => {
  const target = parse(to)
  if (target === null) return null
  const minor = `${target.major}.${target.minor}`
  const isNew = nodes.some(({ binaryVersion }) => parse(binaryVersion)?.compare(`${minor}.0-0`) !== 1)
  return isNew ? (changesForGood[minor] ?? null) : null
}
