import type { Check } from '../checks/check.ts'
import { checkCostText } from '../checks/cost.ts'
import { inSingular } from '../checks/message.ts'
import { isListOption, type OptionDeclaration } from '../checks/option.ts'
import { isStandardSchema } from '../checks/standard-schema.ts'
import { markdownTable } from './markdown-table.ts'
import { withHeader } from './with-header.ts'

/** The page of a check as Markdown: a header with its properties, options and messages, followed by the hand-written `text`. */
export const composeCheckPage = (check: Check, text: string): string =>
  withHeader(
    [
      `# ${check.id}`,
      `${check.should.charAt(0).toUpperCase()}${check.should.slice(1)}.`,
      markdownTable(['property', 'value'], propertiesOf(check)),
      ...optionsOf(check),
      ...messagesOf(check),
    ],
    text,
  )

/** The re-check delay as a table cell: `after 5 s` or `no`. */
export const confirmationOf = ({ settleMs }: Check): string =>
  settleMs === 0 ? 'no' : `after ${settleMs / 1000} s`

const propertiesOf = (check: Check): readonly (readonly string[])[] => [
  ['severity', check.severity],
  ['checked per', check.per],
  ['re-checked', confirmationOf(check)],
  ['waits for settling', check.transitional === true ? 'yes' : 'no'],
  ['before provisioning', check.phase === 'provisioned' ? 'skipped' : 'checked'],
  ['required', check.required ? 'yes' : 'no'],
  ...runsOnlyIf(check).map((condition) => ['runs', `only ${condition}`]),
  ['tags', check.tags.join(', ') || 'none'],
  ['cost', checkCostText(check)],
]

/** The condition under which the check runs; empty if it runs by default. */
const runsOnlyIf = ({ phase, onRequest, facts }: Check): readonly string[] => {
  if (phase === 'compared') return ['with `--since FILE`']
  if (onRequest) return ['if you select it']
  const isCostly = Object.values(facts).some(({ costly }) => costly === true)
  return isCostly ? ['in the profile `audit`, or if you select it'] : []
}

const messagesOf = ({ messages }: Check): readonly string[] => {
  const lines = Object.entries(messages).map(([id, { summary }]) => `- \`${id}\`: ${inSingular(summary)}`)
  return lines.length === 0 ? [] : ['Messages:', lines.join('\n')]
}

const optionsOf = (check: Check): readonly string[] => {
  if (isStandardSchema(check.options)) return ['Options: see the schema of the check.']
  const options = Object.entries(check.options)
  if (options.length === 0) return ['Options: none.']
  const rows = options.map(([name, option]) =>
    isListOption(option)
      ? [`\`${name}\``, 'list', option.join(', '), '']
      : typeof option === 'object'
        ? [`\`${name}\``, rangeOf(option), String(option.default), option.summary]
        : [`\`${name}\``, typeof option, String(option), ''],
  )
  return ['Options:', markdownTable(['option', 'type', 'default', 'meaning'], rows)]
}

const rangeOf = (option: Extract<OptionDeclaration, { readonly type: string }>): string =>
  option.type === 'integer' ? `integer, ${option.minimum} to ${option.maximum}` : option.type
