import { counted, facts, list, nodeKey, valueOf } from '@restate-preflight/core'
import { isBefore } from '@restate-preflight/core/helpers'
import { listNodes, type Release, type SettingChange } from '@restate-preflight/core/host'
import type { KnownSituation } from '../question/situation.ts'

/** The settings of the older nodes that lose their effect or change their meaning with a version, and what to use instead. */
export const settingNotes = (situation: KnownSituation, release: Release): readonly string[] => {
  const { parts, snapshot } = situation
  const changes = (release.settings ?? []).filter(({ kind }) => kind !== 'new-default')
  if (changes.length === 0) return []
  const minor = release.version.replace(/\.0$/, '')
  const older = parts.configuration.nodes
    .filter(({ binaryVersion }) => isBefore(binaryVersion, release.version))
    .map(({ id }): Node => ({ id, values: valueOf(snapshot, facts.settings, nodeKey(id)) }))
  const unread = older.filter((node) => !wasRead(node, changes))
  const read = older.filter((node) => wasRead(node, changes))
  const ignored = changes.filter((change) => change.kind === 'dropped' && read.some(sets(change)))
  return [
    ...changes.flatMap((change) =>
      change.kind === 'per-node' ? perNodeNotes(situation, read, change, minor) : [],
    ),
    ...(ignored.length === 0
      ? []
      : [
          `Restate ${minor} ignores these settings of this cluster: ${list(ignored.map(changeText))}. Remove them after the upgrade.`,
        ]),
    ...(unread.length === 0
      ? []
      : [
          `The settings of ${namesOf(situation, unread)} could not be read. Restate ${minor} ignores or changes these: ${list(changes.map(changeText))}.`,
        ]),
  ]
}

interface Node {
  readonly id: number
  readonly values: Readonly<Record<string, string | null | undefined>> | undefined
}

/** A node reports each setting that has a default. Snapshots of earlier releases lack some. */
const wasRead = ({ values }: Node, changes: readonly SettingChange[]): boolean =>
  values !== undefined && changes.every(({ name, kind }) => kind === 'dropped' || name in values)

const sets =
  ({ name, before }: SettingChange) =>
  ({ values }: Node): boolean =>
    (values?.[name] ?? before) !== before

const changeText = (change: SettingChange): string => {
  if (change.kind !== 'dropped') return `${change.name} (per node instead of per partition)`
  return change.instead === undefined ? change.name : `${change.name} (use ${change.instead})`
}

/** Only leaders run calls, and they are spread evenly over the worker nodes. */
const perNodeNotes = (
  situation: KnownSituation,
  nodes: readonly Node[],
  { name, before, after }: Exclude<SettingChange, { kind: 'dropped' }>,
  minor: string,
): readonly string[] => {
  const { snapshot, parts } = situation
  const workers = parts.configuration.nodes.filter(({ roles }) => roles.includes('worker'))
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions.length ?? 1
  const led = Math.ceil(partitions / Math.max(1, workers.length))
  const using = nodes.filter(({ id }) => workers.some((worker) => worker.id === id))
  return [...Map.groupBy(using, ({ values }) => values?.[name] ?? null)].flatMap(([value, same]) => {
    if (value === null) return []
    const scaled = `${Number(value) * led} (${value} × ${counted(led, 'partition')} per node)`
    return value === before
      ? `The default of ${name} changes from ${before} per partition to ${after} per node. If your services cannot take that, or you have set ${before} yourself, set it to ${scaled} with ${minor}.`
      : `${name} is ${value} on ${namesOf(situation, same)}. With ${minor}, it limits the node instead of each partition. To keep the capacity, set it to ${scaled} when you upgrade the node.`
  })
}

const namesOf = ({ parts }: KnownSituation, nodes: readonly Node[]): string =>
  listNodes(new Set(nodes.map(({ id }) => id)), parts.nameOf)
