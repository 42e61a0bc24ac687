import type { NameOf } from '@restate-preflight/core'
import type { Report } from '../report/report.ts'
import type { Change } from './change.ts'
import { listChangedFindings } from './compare-findings.ts'
import { compareMetadata } from './compare-metadata.ts'
import { compareOverview } from './compare-overview.ts'
import { compareRegistry, type Registry } from './compare-registry.ts'
import type { MetadataContents } from './metadata/diff.ts'

/** What is known about a cluster at one time. Only the parts that both states have are compared. */
export interface ComparedState {
  readonly report?: Report | undefined
  readonly contents?: MetadataContents | null | undefined
  readonly registry?: Registry | undefined
}

/** What the runs between two states have recorded. */
export interface RecordedChanges {
  /** They add the changes that neither state shows. */
  readonly events: readonly Change[]
  /** They replace those of the two reports. */
  readonly findings: readonly Change[]
}

interface Comparison {
  readonly nameOf: NameOf
  readonly recorded?: RecordedChanges | undefined
}

/** What has changed between two states of a cluster. Things are matched by their identity, and one event is one change. */
export const compareStates = (
  before: ComparedState,
  after: ComparedState,
  { nameOf, recorded }: Comparison,
): readonly Change[] => {
  const { releases = [], others = [] } = Object.groupBy(recorded?.events ?? [], ({ kind }) =>
    kind === 'release' ? 'releases' : 'others',
  )
  // The first source of a change is the one with the most detail.
  const own = dropRepeated([
    ...releases,
    ...(before.registry && after.registry ? compareRegistry(before.registry, after.registry) : []),
    ...(before.contents && after.contents ? compareMetadata(before.contents, after.contents, nameOf) : []),
    ...(before.report && after.report ? compareOverview(before.report, after.report, nameOf) : []),
    ...(recorded?.findings ??
      (before.report && after.report ? listChangedFindings(before.report, after.report) : [])),
  ])
  const known = new Set(own.map(identify))
  const all = [...own, ...others.filter((change) => !known.has(identify(change)))]
  return dropImplied(all)
}

const identify = ({ subject, what, id, kind }: Change): string =>
  `${kind === 'finding' ? id : subject} ${what}`

const dropRepeated = (changes: readonly Change[]): readonly Change[] =>
  [...Map.groupBy(changes, identify).values()].flatMap((same) => same.slice(0, 1))

/** An upgrade includes one restart. A node that joins or leaves gets its states and its vote on the way. */
const dropImplied = (changes: readonly Change[]): readonly Change[] => {
  const findSubjects = (wanted: string): ReadonlySet<string> =>
    new Set(changes.filter(({ what }) => what === wanted).map(({ subject }) => subject))
  const [upgraded, moved] = [findSubjects('Restate'), findSubjects('node')]
  const listVoters = (text: string | null): string =>
    (text?.split(', ') ?? []).filter((node) => !moved.has(node)).join()
  return changes.flatMap((change) => {
    const { kind, subject, what, before, after } = change
    if (what === 'voters' && listVoters(before) === listVoters(after)) return []
    if (moved.has(subject) && what.endsWith(' state')) return []
    if (kind !== 'restart' || !upgraded.has(subject)) return change
    const first = String(Number(before) + 1)
    return first === after ? [] : { ...change, before: first }
  })
}
