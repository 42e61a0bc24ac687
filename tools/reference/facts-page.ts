import { counted, facts, type FactDefinition } from '@restate-preflight/core'
import { bytesText, markdownTable, requestsOf, typicalSize } from '@restate-preflight/core/host'
import { factTypes, typeNames, type FactTypes, type NamedType } from './fact-types.ts'
import { anchorOf, code, escaped, referencePage } from './page.ts'

type Definition = FactDefinition<unknown>

/** `docs/reference/facts.md`: the facts, their fields, their requests and their cost. */
export const factsPage = (root: string): Promise<string> => {
  const all = Object.entries(facts) as [string, Definition][]
  const types = factTypes(root)
  return referencePage(
    { title: 'Facts', from: 'packages/core/src/facts/facts.ts and cost.ts' },
    'A fact is a piece of data that is read from a cluster. Each check declares the facts that it needs. A run reads each of these facts once. If a fact cannot be read, it is unavailable, and its error shows the reason.',
    markdownTable(
      ['fact', 'per', 'description'],
      all.map(([name, fact]) => [
        `[${code(`facts.${name}`)}](#${anchorOfFact(fact)})`,
        fact.per,
        fact.summary,
      ]),
    ),
    `The costs below are for ${typicalSize.nodes} nodes and ${typicalSize.partitions} partitions, for each fact on its own. Facts that need the same request share it.`,
    ...all.flatMap(([name, fact]) => section(name, fact, types)),
    '## Types',
    'The types of the data of Restate are in `restate-preflight/model`. A field with `?` can be absent.',
    ...[...types.named.values()]
      .toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
      .flatMap((type) => typeSection(type, types)),
  )
}

const typeSection = ({ name, meaning, content }: NamedType, types: FactTypes): readonly string[] => [
  `### ${name}`,
  meaning,
  typeof content === 'string'
    ? linked(content, types)
    : markdownTable(
        ['field', 'type', 'meaning'],
        content.map((field) => [code(field.name), linked(field.type, types), field.meaning]),
      ),
]

/** The text of a type as Markdown. Braces are escaped, because the site would read them as attributes. */
const linked = (type: string, { named }: FactTypes): string =>
  escaped(type)
    .replaceAll(' | ', ' or ')
    .replaceAll(/[[{}]/g, String.raw`\$&`)
    .replaceAll(typeNames, (name) => (named.has(name) ? `[${name}](#${anchorOf(name)})` : name))

const anchorOfFact = ({ id }: Definition): string => id.replaceAll('.', '')

const section = (name: string, fact: Definition, types: FactTypes): readonly string[] => {
  const { calls, times, cost } = requestsOf(fact)
  return [
    `## ${fact.id}`,
    `${fact.summary.charAt(0).toUpperCase()}${fact.summary.slice(1)}.`,
    markdownTable(
      ['property', 'value'],
      [
        ['in a check', code(`facts.${name}`)],
        ['value', linked(types.values.get(name) ?? '', types)],
        ['read per', fact.per],
        ['calls', calls.map(code).join(', ') || 'none'],
        ['requests', times],
        ['cost', `${counted(cost.rpcs, 'RPC')}, ${bytesText(cost.bytes)}`],
        [
          'read',
          fact.costly === true
            ? 'only if the profile or the selected checks require it'
            : 'if a check needs it',
        ],
      ],
    ),
  ]
}
