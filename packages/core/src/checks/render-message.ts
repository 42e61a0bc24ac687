import { formatUtcSecond } from '../model/instant.ts'
import { commandOf, draftOf, toAction, type Action, type ActionDraft } from '../steps/action.ts'
import { type Command, isLiteral } from '../steps/command.ts'
import { listRanges } from '../steps/list-ranges.ts'
import { compareText } from '../words/compare-text.ts'
import {
  placeholder,
  placeholdersIn,
  type FindingText,
  type Message,
  type MessageValue,
  listCommandTemplates,
} from './message.ts'
import { type Data, groupForSentences, toComparableKey, listDiffering, toTexts } from './group-values.ts'
import type { PodView } from '../model/pods.ts'
import { type ServerStep, stepsInPods } from './pod-steps.ts'
import { reported } from './reported.ts'
import { shellWord } from '../steps/shell-word.ts'
import { counted, firstOf, list, type NameOf } from '../words/words.ts'

/** Further values are counted, not listed. */
const maxValues = 10
/** Further sentences of the same kind are counted, not listed. */
const maxSentences = 3

/** The texts and steps of findings outside of a report of checks. */
export const renderMessage = (
  message: Message,
  findings: readonly Data[],
  nameOf: NameOf,
  pods: readonly PodView[] = [],
): FindingText => {
  const { steps, ...texts } = fillMessage(message, findings, nameOf)
  return { ...texts, actions: stepsInPods(steps, pods) }
}

/**
 * The texts for one or several findings of a message. In sentences, a value that is a node ID gets the name of the node, and times are
 * easy to read. In commands, nodes only have their ID.
 *
 * If one sentence would mix up values that belong together, the summary has the first case and counts the others, and the details list each
 * case. The impact and the steps apply to all findings. Findings that were reported as texts keep their sentences.
 */
export const fillMessage = (
  { summary, details = '', impact = '', fix = [] }: Message,
  findings: readonly Data[],
  nameOf: NameOf,
): Omit<FindingText, 'actions'> & { readonly steps: readonly ServerStep[] } => {
  const byNode = inOrderOfNodes(findings, nameOf)
  const all = byNode ?? findings
  const order: Order = (texts) =>
    byNode === null ? texts.toSorted((a, b) => compareText(nameOf(a), nameOf(b))) : texts
  const render = (template: string, values: Values): string =>
    template
      .split(/(`[^`]*`)/)
      .map((part, index) => (index % 2 === 0 ? fillText(part, values, nameOf) : fillCommand(part, values)))
      .join('')
  const isText = summary === reported.summary
  const renderCases = (template: string): readonly string[] => {
    const groups = isText ? all.map((data) => [data]) : groupForSentences(template, all)
    const texts = groups.map((group) => render(template, collectValues(group, order)))
    return order([...new Set(texts)].filter((text) => text !== ''))
  }
  const values = collectValues(all, order)
  const renderStep = (step: ActionDraft): Action => {
    const [text, command] = [render(step.text, values), commandOf(step)]
    if (command === undefined) return toAction({ ...step, text })
    const filled = typeof command === 'string' ? fillCommand(command, values) : fillArguments(command, values)
    return toAction({ ...step, text: withChoices(text, command, filled, values), command: filled })
  }
  const steps = fix.map(draftOf).map((step) => ({
    action: renderStep(step),
    tasks: step.tasks,
    writes: step.writes,
    nodes: step.on === undefined ? undefined : (values(placeholdersIn(step.on)[0] ?? '') ?? [step.on]),
  }))
  const titles = renderCases(summary)
  if (isText)
    return {
      summary: joinCases(titles),
      details: joinCases(renderCases(details)),
      impact: joinCases(renderCases(impact)),
      steps,
    }
  const [title = '', ...others] = titles
  const isListed = listDiffering(summary, all).every((name) => placeholdersIn(details).includes(name))
  const [lead, varying, rest] = splitAroundCases(details, all)
  const paragraphs = [
    others.length === 0 || isListed ? '' : `Also: ${joinCases(others)}.`,
    render(lead, values),
    joinCases(renderCases(varying)),
    render(rest, values),
  ]
  return {
    summary: others.length === 0 ? title : `${title}, and ${counted(others.length, 'similar case')}`,
    details: paragraphs.filter((text) => text !== '').join(' '),
    impact: render(impact, values),
    steps,
  }
}

const joinCases = (texts: readonly string[]): string =>
  firstOf(texts, maxSentences).join(texts[0]?.endsWith('.') === true ? ' ' : '; ')

/** The sentences before, with and after the values in which findings differ. Only those in the middle are needed for each case. */
const splitAroundCases = (template: string, all: readonly Data[]): readonly [string, string, string] => {
  const sentences = template.split(/(?<=\.) (?=[A-Z{])/)
  const varies = sentences.map((sentence) => listDiffering(sentence, all).length > 0)
  const [from, to] = [varies.indexOf(true), varies.lastIndexOf(true) + 1]
  if (listDiffering(template, all).length < 2) return ['', template, '']
  return [
    sentences.slice(0, from).join(' '),
    sentences.slice(from, to).join(' '),
    sentences.slice(to).join(' '),
  ]
}

/** The order of the values or sentences of several findings. */
type Order = (texts: readonly string[]) => readonly string[]

/**
 * Findings about one node each, sorted by its name; null for other findings. All their values keep this order, so that the second address in
 * a list belongs to the second node.
 */
const inOrderOfNodes = (all: readonly Data[], nameOf: NameOf): readonly Data[] | null => {
  const names = all.map(({ node }) => (typeof node === 'string' ? nameOf(node) : ''))
  if (names.includes('') || new Set(names).size < all.length) return null
  return all
    .map((data, index) => ({ data, name: names[index] ?? '' }))
    .sort((a, b) => compareText(a.name, b.name))
    .map(({ data }) => data)
}

/** Returns the values of a placeholder without duplicates; undefined if it does not exist. */
type Values = (name: string) => readonly string[] | undefined

const collectValues = (all: readonly Data[], order: Order): Values => {
  const known = new Map<string, readonly string[] | undefined>()
  return (name) =>
    known.getOrInsertComputed(name, () => {
      const given = all.flatMap(({ [name]: value }) => (value === undefined ? [] : [value]))
      return given.length === 0 ? undefined : distinct(given, order)
    })
}

/** A single value keeps its order, several values are sorted. */
const distinct = (values: readonly MessageValue[], order: Order): readonly string[] => {
  const texts = [...new Set(values.flatMap(toTexts))]
  return new Set(values.map(toComparableKey)).size === 1 ? texts : order(texts)
}

const instant = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/

const fillText = (text: string, valuesOf: Values, nameOf: NameOf): string =>
  text.replaceAll(
    placeholder,
    (found: string, ...[name, one, many, at]: [string, string | undefined, string | undefined, number]) => {
      const values = valuesOf(name)
      if (values === undefined) return found
      if (one !== undefined && many !== undefined) return values.length === 1 ? one : many
      if (values.length === 0) return 'none'
      const words = listed(
        values.map((value) => (instant.test(value) ? formatUtcSecond(value) : nameOf(value))),
      )
      // A quoted error can end with a period of its own.
      return text[at + found.length] === '.' ? words.replace(/\.$/, '') : words
    },
  )

/**
 * The words for the values of a placeholder. Several values are inserted next to each other, and many numbers as ranges, such as `0-3 5`. After
 * a flag, they become a list of nodes, such as `N1,N2`, or a single range. `--log-id` is repeated for each range. If that is not possible, the
 * word is `<NODE>` instead.
 */
const spellValues = (
  name: string,
  values: readonly string[],
  flag: string | undefined,
): readonly string[] => {
  const isShort = values.length > 0 && values.length <= maxValues
  const parts = isShort && flag === undefined ? values : partsOf(values)
  if (parts.length > 1 && flag === '--log-id') return parts.flatMap((part) => [flag, part]).slice(1)
  return parts.length === 1 || (parts.length > 0 && flag === undefined) ? parts : [choiceOf(name)]
}

/** An argument that is only a placeholder can become several arguments. */
const fillArguments = ({ args, ...rest }: Command, valuesOf: Values): Command => ({
  ...rest,
  args: args.flatMap((argument, index) => {
    if (isLiteral(argument)) return argument
    const flag = [argument.split('=')[0], args[index - 1]].find((word) => word?.startsWith('--'))
    const words = (found: string, name: string): readonly string[] => {
      const values = valuesOf(name)
      return values === undefined ? [found] : spellValues(name, values, flag)
    }
    const [name] = placeholdersIn(argument)
    if (name !== undefined && argument === `--log-id={${name}}`)
      return ['--log-id', ...words(`{${name}}`, name)]
    return name !== undefined && argument === `{${name}}`
      ? words(argument, name)
      : argument.replaceAll(placeholder, (found: string, each: string) => words(found, each).join(' '))
  }),
})

/** Fills a command that is text: one in a sentence, or one that a custom check gives as a string. */
const fillCommand = (text: string, valuesOf: Values): string =>
  text.replaceAll(placeholder, (found: string, name: string, _one, _many, offset: number) => {
    const values = valuesOf(name)
    if (values === undefined) return found
    const [flag] = /--\S+(?=[ =]$)/.exec(text.slice(0, offset)) ?? []
    const isQuoted = text.slice(0, offset).split("'").length % 2 === 0
    return spellValues(name, values, flag)
      .map((word) => (isQuoted ? word.replaceAll("'", quote) : harmless(word)))
      .join(' ')
  })

const quote = String.raw`'\''`

/** Values can come from the cluster, and must not start another command when someone copies this one. */
const harmless = (value: string): string =>
  /[;&|$`\n<>]/.test(value.replaceAll(/<[A-Z0-9-]+>/g, '')) ? shellWord(value) : value

const choiceOf = (name: string): string => `<${name.toUpperCase()}>`

/** Adds to the text of a command which values to use if it does not accept all of them at once. */
const withChoices = (
  text: string,
  template: Command | string,
  filled: Command | string,
  valuesOf: Values,
): string => {
  const choices = [...new Set(listCommandTemplates(template).flatMap(placeholdersIn))].flatMap((name) => {
    const values = valuesOf(name) ?? []
    const isOpen =
      values.length > 1 && listCommandTemplates(filled).some((word) => word.includes(choiceOf(name)))
    return isOpen ? [`use each of ${listed(values)} as ${choiceOf(name)}`] : []
  })
  return choices.length === 0 ? text : `${text.replace(/:$/, '')} (${choices.join(', and ')}):`
}

/** Several values in the short forms that `restatectl` accepts; none for other texts. */
const partsOf = (values: readonly string[]): readonly string[] => {
  if (values.length < 2) return values
  if (values.every((value) => /^N\d+$/.test(value))) return [values.toSorted(compareText).join(',')]
  return values.every((value) => /^\d+$/.test(value)) ? listRanges(values) : []
}

/** `a, b and c`; `a; b, c; d` if a comma would be ambiguous. */
const listed = (values: readonly string[]): string => {
  const shown = firstOf(values, maxValues)
  return values.length > 1 && values.some((value) => /[,;] | and /.test(value))
    ? shown.join('; ')
    : list(shown)
}
