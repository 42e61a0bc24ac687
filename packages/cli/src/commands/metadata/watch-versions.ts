import { nodeNames, type NameOf } from '@restate-preflight/core'
import {
  cellText,
  type ComparedCell,
  type MetadataVersionsReport,
  type RaftMemberRow,
} from '@restate-preflight/engine'
import { changedPlaces, type WatchedChange } from './watch.ts'

/** The changes in the versions, by source. */
export const versionChanges = (
  before: MetadataVersionsReport,
  after: MetadataVersionsReport,
): readonly WatchedChange[] => changedPlaces(places(before), places(after))

const places = ({ nodes, keys, members }: MetadataVersionsReport): ReadonlyMap<string, string> => {
  const name = nodeNames(nodes)
  return new Map([
    ...keys.flatMap(({ key, cached, through }) => [
      ...cells(key, 'cached on', cached, name),
      ...cells(key, 'in the store through', through, name),
    ]),
    ...members.map((member) => [`${name(member.node)}: metadata server`, memberText(member, name)] as const),
  ])
}

const cells = (
  key: string,
  where: string,
  row: { readonly [node: string]: ComparedCell | null },
  name: NameOf,
): readonly (readonly [string, string])[] =>
  Object.entries(row).flatMap(([node, cell]) =>
    cell === null ? [] : [[`${key}: ${where} ${name(node)}`, cellText(cell)] as const],
  )

/** Indexes change all the time, so they are omitted. */
const memberText = ({ status, leader, term, error }: RaftMemberRow, name: NameOf): string =>
  error === null
    ? `${status ?? 'unknown'}, leader ${leader === null ? 'none' : name(leader)}, term ${term ?? 'none'}`
    : `no answer (${error.code})`
