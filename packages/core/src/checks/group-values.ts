import { compareText } from '../words/compare-text.ts'
import { type MessageValue, placeholdersIn } from './message.ts'

/** The values of one finding. */
export type Data = { readonly [name: string]: MessageValue }

type Groups = readonly (readonly Data[])[]

/** Groups findings so that one sentence is true for each combination of the values of a group, with as few groups as possible. */
export const groupForSentences = (template: string, all: readonly Data[]): Groups => {
  const differing = listDiffering(template, all)
  if (differing.length < 2) return [all]
  let groups: Groups = all.map((data) => [data])
  for (;;) {
    const before = groups
    groups = differing
      .map((merged) =>
        mergeEqual(
          before,
          differing.filter((name) => name !== merged),
        ),
      )
      .reduce((fewest, next) => (next.length < fewest.length ? next : fewest))
    if (groups.length === before.length) return groups
  }
}

/** The placeholders of a text in which findings differ. */
export const listDiffering = (template: string, all: readonly Data[]): readonly string[] =>
  [...new Set(placeholdersIn(template))].filter(
    (name) => new Set(all.map((data) => toComparableKey(data[name]))).size > 1,
  )

export const toTexts = (value: MessageValue | undefined): readonly string[] =>
  value === undefined ? [] : typeof value === 'object' ? value : [String(value)]

/** Lists with the same texts are equal, whatever their order. */
export const toComparableKey = (value: MessageValue | undefined): string =>
  toTexts(value).toSorted(compareText).join('\t')

/** Joins the groups that have the same values for these placeholders. */
const mergeEqual = (groups: Groups, names: readonly string[]): Groups => {
  const describe = (group: readonly Data[]): string =>
    names
      .map((name) => toComparableKey([...new Set(group.flatMap((data) => toTexts(data[name])))]))
      .join('\n')
  return [...Map.groupBy(groups, describe).values()].map((same) => same.flat())
}
