import {
  type Action,
  type Answer,
  facts,
  type Snapshot,
  valueOf,
  versionsInUse,
} from '@restate-preflight/core'
import { isBefore, minorOf, releasesOfMinor } from '@restate-preflight/core/helpers'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import type { SnapshotSource } from '@restate-preflight/engine'
import type { ClusterFit } from './compare-with-cluster.ts'
import { type Examination, type Image, settingProblem } from './examination.ts'

/** What was read of a cluster, and from where. */
export interface Reading {
  readonly source: SnapshotSource
  readonly snapshot: Snapshot
  readonly signal: AbortSignal
}

/** The rules of `can-i upgrade` about versions. It returns null if these nodes can get the version. */
export type VersionJudge = (
  change: Reading & { readonly nodes: ReadonlySet<number>; readonly to: string },
) => Promise<{
  readonly answer: Answer
  readonly because: string
  readonly nextSteps: readonly Action[]
} | null>

/** Judges an image with another version than its nodes run as an upgrade. */
export const compareImage = async (
  { image, applied }: Examination,
  reading: Reading,
  judge: VersionJudge,
): Promise<ClusterFit> => {
  const unchanged = { problems: [], notes: [], steps: [] }
  const cluster = valueOf(reading.snapshot, facts.nodesConfiguration)
  if (image === undefined || cluster === undefined || !isNumberedLikeRestate(image)) return unchanged
  const nodes = nodesWith(applied, cluster)
  if (nodes.every(({ binaryVersion }) => hasTag(binaryVersion, image.tag))) return unchanged

  const { file, line, tag } = image
  const to = resolveTag(tag, cluster)
  const refusal = await judge({ ...reading, nodes: new Set(nodes.map(({ id }) => id)), to })
  const reason = `the image changes the version of Restate to ${tag}`
  if (refusal === null) {
    const note = `${file}:${line}: ${reason}. For the order of the nodes and what changes, run \`restate-preflight plan upgrade --to ${to}\`.`
    return { ...unchanged, notes: [note] }
  }
  const rule = refusal.answer === 'no' ? 'version-unsupported' : 'version-unknown'
  const problem = settingProblem(rule, reason, { key: 'image', file, line, details: [`${refusal.because}.`] })
  return { problems: [problem], notes: [], steps: refusal.nextSteps }
}

/** The node that the settings name, or else all nodes. */
export const nodesWith = (
  applied: Examination['applied'],
  { nodes }: NodesConfiguration,
): NodesConfiguration['nodes'] => {
  const named = nodes.filter(({ name }) => name === applied?.get('node-name')?.value)
  return named.length > 0 ? named : nodes
}

/** Older servers do not report their version. */
const firstReported = '1.6'

/** Whether an image with this tag can have a version. A tag such as `1.8` stands for each of its patch versions. */
export const hasTag = (version: string | null, tag: string): boolean =>
  version === null ? isBefore(tag, firstReported) : `${version.replace(/[-+].*/, '')}.`.startsWith(`${tag}.`)

/** An image that the user builds can have its own numbers. */
const isNumberedLikeRestate = ({ name, tag }: Image): boolean =>
  /(?:^|\/)restatedev\/restate:/.test(name) || releasesOfMinor(tag).length > 0

/** A tag without a patch version leads to the one that other nodes already run, or else to the newest one. */
const resolveTag = (tag: string, cluster: NodesConfiguration): string => {
  if (tag.split('.').length === 3) return tag
  const running = versionsInUse(cluster).find(({ version }) => hasTag(version, tag))
  return (running ?? releasesOfMinor(tag).at(-1))?.version ?? `${minorOf(tag)}.0`
}
