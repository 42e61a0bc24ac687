import { type FactDefinition, facts, type Plugin, type Snapshot } from '@restate-preflight/core'
import { capitalized, collectorsOf, factOf, findDeclaredSetting } from '@restate-preflight/core/host'
import { manualPage } from './manual.ts'

/** The facts by the words that name them: `facts.NAME` as in a check, and their ID. Custom checks can give their own facts any name. */
export const factsByWord = (plugins: readonly Plugin[]): ReadonlyMap<string, FactDefinition<unknown>> => {
  const checks = plugins.flatMap((plugin) => plugin.checks)
  const custom = new Set(collectorsOf(checks).map(({ fact }) => fact.id))
  const named = [
    ...checks
      .flatMap((check) => Object.entries(check.facts))
      .filter(([, { id }]) => custom.has(id) || findDeclaredSetting(id) !== undefined),
    ...Object.entries<FactDefinition<unknown>>(facts),
  ]
  return new Map(
    named.flatMap(([name, fact]) => [[`facts.${name}`, fact] as const, [fact.id, fact] as const]),
  )
}

/** The page of a fact as Markdown, with the fields of its value if it is built in. */
export const factPage = async (
  word: string,
  { id, per, summary }: FactDefinition<unknown>,
): Promise<string> => {
  const sections = (await manualPage('reference/facts.md')).split(/^(?=#{2,3} )/mu)
  const titled = (title: string): string | undefined =>
    sections.find((section) => section.replace(/^#+ /u, '').startsWith(`${title}\n`))
  const own = titled(id) ?? `## ${id}\n\n${capitalized(summary)}. It is read per ${per}.`
  const value = /^\| value .*/mu.exec(own)?.[0] ?? ''
  const types = [...value.matchAll(/\[(\w+)\]\(#/gu)].flatMap(([, name = '']) => titled(name) ?? [])
  return [
    own.replace(/^#+/u, '#'),
    ...types,
    `To print its value, save a snapshot with \`check --save-snapshot FILE\`, and run \`explain ${word} --from FILE\`.`,
  ].join('\n\n')
}

/** A fact as a check sees it: the value if it is about the cluster, and otherwise the value of each subject. */
export const readFactLikeCheck = (
  snapshot: Snapshot,
  definition: FactDefinition<unknown>,
): { readonly value: unknown; readonly gaps: readonly string[] } => {
  const subjects = Object.keys(snapshot.facts[definition.id] ?? {})
  const values = new Map<string, unknown>()
  const gaps = subjects.length === 0 ? [`The snapshot does not contain ${definition.id}.`] : []
  for (const subject of subjects) {
    const fact = factOf(snapshot, definition, subject)
    if (fact.status === 'collected') values.set(subject, fact.value)
    else gaps.push(`${subject} is unavailable: ${fact.error.message} (${fact.error.code})`)
  }
  if (values.size === 0) return { value: undefined, gaps }
  return { value: definition.per === 'cluster' ? [...values.values()][0] : Object.fromEntries(values), gaps }
}
