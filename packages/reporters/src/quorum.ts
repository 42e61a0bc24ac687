import type { MetadataServerReport, MetadataServiceReport } from '@restate-preflight/engine'
import { none } from './screen/table.ts'

/** The leader of the metadata store, and whether a majority agrees, as separate parts. */
export const quorumTexts = ({
  members,
  leader,
  term,
  quorum,
  servers,
}: MetadataServiceReport): readonly string[] => {
  const { has, needs, reached } = quorum
  return [
    ...(reached ? [] : ['no quorum']),
    leader === null ? `${reached ? 'unknown' : 'no'} leader` : `leader ${leader} in term ${term ?? none}`,
    leader === null
      ? `${servers.filter(({ status }) => status === 'member').length} of ${members.length} members answer, ${needs} needed`
      : `${has} of ${members.length} members follow the leader, ${needs} needed`,
    ...(reached && has < needs ? ['a successful read confirms the majority'] : []),
  ]
}

/** Members that were not asked, or that only this machine cannot reach, may well answer. */
export const isUncheckedMember = (
  { members, missing }: Pick<MetadataServiceReport, 'members' | 'missing'>,
  { node, status }: MetadataServerReport,
): boolean => status === null && members.includes(node) && !missing.includes(node)
