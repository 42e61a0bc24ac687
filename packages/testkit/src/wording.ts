import {
  type Check,
  type FindingDraft,
  type Message,
  type MessageValue,
  type NameOf,
  nodeNames,
} from '@restate-preflight/core'
import {
  actionText,
  errorCodes,
  renderMessage,
  toAction,
  type FindingText,
  type Judgement,
} from '@restate-preflight/core/host'

/**
 * Finds language errors in the texts of findings: for each finding, for all findings of a message together, as in a report, and for
 * each finding with another one of its kind.
 * @returns The problems, as sentences; empty if there are none.
 */
export const wordingProblems = (check: Check, drafts: readonly FindingDraft[]): readonly string[] => {
  const merged = Map.groupBy(drafts, ({ message, key }) => `${message} ${key ?? ''}`)
  const problems = [...merged.values()].flatMap((own) => {
    const id = own[0]?.message ?? ''
    if (check.messages[id] === undefined) return []
    const alone = own.map((draft) => [draft])
    const pairs = check.per === 'cluster' ? [] : own.map((draft) => [draft, another(draft)])
    return [
      ...[own, ...alone, ...pairs].flatMap((set) => faultsIn(id, rendered(set))),
      ...own.flatMap(({ texts }) => unexplainedIn(id, texts)),
    ]
  })
  return [...new Set(problems)]
}

/** The sentences in the outcomes of a check that show the ID of a node, but not its name. */
export const withoutNodeNames = (judgements: readonly Judgement[], nameOf: NameOf): readonly string[] =>
  judgements
    .flatMap(({ outcome }) => sentencesIn(outcome, nameOf))
    .filter((text) => {
      const ids = withoutCommands(text).match(/(?<![\w(/])N\d+\b/g) ?? []
      return ids.some((id) => nameOf(id) !== id)
    })

const sentencesIn = (outcome: Judgement['outcome'], nameOf: NameOf): readonly string[] => {
  if (outcome.kind === 'skipped') return [outcome.reason]
  // Other errors come from the snapshot.
  if (outcome.kind === 'unknown')
    return outcome.error.code === errorCodes.noNodeAvailable ? [outcome.error.message] : []
  if (outcome.kind !== 'finding') return []
  return outcome.drafts.flatMap(({ texts, data }) => {
    const { summary, details, impact, actions } = renderMessage(texts, [data], nameOf)
    return [summary, details, impact, ...actions.map(({ text }) => text)]
  })
}

/** What an operator has to insert, such as `<NODE>`, is explained in the same step or in an earlier one. */
const unexplainedIn = (id: string, { fix = [] }: Message): readonly string[] => {
  const steps = fix.map(toAction)
  return steps.flatMap(({ command = '' }, index) => {
    const texts = steps.slice(0, index + 1).map(({ text }) => text)
    return [...command.matchAll(/<[A-Z]+>/g)]
      .filter(([choice]) => !texts.some((text) => text.includes(choice)))
      .map(([choice]) => `the fix of "${id}" does not explain ${choice}: ${command}`)
  })
}

/** The text of several findings, with the steps of the first one, as in a report. */
const rendered = (drafts: readonly FindingDraft[]): FindingText =>
  renderMessage(
    drafts[0]?.texts ?? { summary: '' },
    drafts.map(({ data }) => data),
    nodeNames([]),
  )

/** The same finding for another target: all nodes and numbers have other values. */
const another = (draft: FindingDraft): FindingDraft => ({
  ...draft,
  data: Object.fromEntries(Object.entries(draft.data).map(([name, value]) => [name, otherValue(value)])),
})

const otherValue = (value: MessageValue): MessageValue =>
  typeof value === 'number' ? value + 7 : typeof value === 'string' ? otherText(value) : value.map(otherText)

const otherText = (text: string): string =>
  text.replaceAll(/^\d+$|(?<=\bN)\d+/g, (digits) => String(BigInt(digits) + 7n))

const faultsIn = (id: string, { actions, ...texts }: FindingText): readonly string[] =>
  [...Object.entries(texts), ...actions.map((action) => ['fix', actionText(action)] as const)]
    .filter(([, text]) => text !== '')
    .flatMap(([part, text]) =>
      faults.flatMap(({ name, pattern }) => {
        const found = pattern.exec(withoutCommands(text))?.[0]
        return found === undefined ? [] : [`the ${part} of "${id}" has ${name}, "${found}": ${text}`]
      }),
    )

const withoutCommands = (text: string): string => text.replaceAll(/`[^`]*`/g, '`…`')

const nouns = 'node|partition|log|member|server|copy|replica|zone|region|admin|minute|hour'
const plurals = 'nodes|partitions|logs|members|servers|copies|replicas|zones|regions|admins|minutes|hours'
const verbs =
  'is|has|does|was|runs|leads|answers|hangs|sees|belongs|reaches|hears|keeps|names|knows|takes|waits|says'

/** `N2` or `n1 (N2)`. */
const node = '(?:N[\\d:]+|\\w+ \\(N[\\d:]+\\))'

/** Several nodes as the subject of a sentence, so without a preposition before them. */
const severalNodes = `(?<!\\b(?:of|on|for|from|to|at|with|by|between) (?:${node}, )*)\\b${node} and ${node}`

const faults: readonly { readonly name: string; readonly pattern: RegExp }[] = [
  {
    name: 'an empty list',
    pattern: /\[ *\]|\( *\)|(?:^[,;.]|: *(?:[,;.]|$))|\b(?:on|of|to|from|into|start|restart) none\b(?! of)/i,
  },
  { name: 'an extra space', pattern: /^ | $| {2}| [,;.:](?: |$)/ },
  {
    name: 'a repeated value',
    pattern: /(?<=^|[ [(])([^\s`]+(?: \([^)]*\))?)(?:, | and |; )\1(?=[\]),;]|\.(?!\d)| and |$)/,
  },
  { name: 'a plural noun for one item', pattern: new RegExp(`(?<![\\d.-])\\b1 (?:${plurals})\\b`) },
  {
    name: 'a singular noun for several items',
    pattern: new RegExp(`\\b(?:[2-9]|\\d{2,}) (?:${nouns})\\b(?! \\d)`),
  },
  {
    name: 'a singular noun for several items',
    pattern: new RegExp(`\\b(?:${nouns}) \\d+(?:, \\d+)* and \\d+\\b`, 'i'),
  },
  { name: 'a singular verb for several items', pattern: new RegExp(`${severalNodes} (?:${verbs})\\b`) },
]
