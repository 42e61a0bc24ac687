import { compareText } from '../words/compare-text.ts'
import { agree, list, type NameOf } from '../words/words.ts'
import type { NodesConfiguration, RegisteredNode } from '../model/index.ts'

/** A version of Restate and the registered nodes that run it. */
export interface VersionInUse {
  readonly version: string
  readonly nodes: readonly RegisteredNode[]
}

/** The versions of the registered nodes, newest first. Servers before 1.6 do not register a version and are missing. */
export const versionsInUse = ({ nodes }: NodesConfiguration): readonly VersionInUse[] =>
  [...Map.groupBy(nodes, ({ binaryVersion }) => binaryVersion)]
    .flatMap(([version, own]) => (version === null ? [] : [{ version, nodes: own }]))
    .toSorted((a, b) => compareText(sortable(b.version), sortable(a.version)))

/** `n1 (N1) and n2 (N2) run 1.8.1, n3 (N3) runs 1.7.12`. */
export const describeVersions = (versions: readonly VersionInUse[], nameOf: NameOf): string =>
  versions
    .map(({ version, nodes }) => {
      const who = nodes.length > maxNamed ? `${nodes.length} nodes` : list(nodes.map(({ id }) => nameOf(id)))
      return `${who} ${agree(nodes.length, 'runs', 'run')} ${version}`
    })
    .join(', ')

const maxNamed = 5

/** A text that sorts like the version: 1.10 after 1.9. */
const sortable = (version: string): string => version.replace(/\d+/g, (digits) => digits.padStart(9, '0'))
