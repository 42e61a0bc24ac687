import { actionText, toAction, type ActionText } from '../steps/action.ts'
import { errorCatalogue, type ErrorCode } from '../error/catalogue.ts'
import { lifecycleMeanings, type LifecycleMeaning } from '../error/lifecycle-meanings.ts'
import { withHeader } from './with-header.ts'

/** The page of an error code as Markdown: a header with the texts of the catalogue, followed by the hand-written `text`. */
export const composeErrorPage = (code: ErrorCode, text: string): string => {
  const { title, meaning, fix } = errorCatalogue[code]
  const rows = lifecycleMeanings[code] ?? []
  return withHeader(
    [
      `# ${code} ${title}`,
      meaning,
      stepsOf(fix),
      ...(rows.length === 0
        ? []
        : ['In some states, the meaning is more specific:', rows.map(item).join('\n')]),
    ],
    text,
  )
}

/** The steps to fix an error, as bold text. Placeholders such as `<NODE>` are escaped, because they would be interpreted as HTML. */
const stepsOf = (fix: readonly ActionText[]): string =>
  fix
    .map(toAction)
    .map(({ text, ...command }) => `**${actionText({ text: text.replaceAll('<', '\\<'), ...command })}**`)
    .join(' ')

const item = ({ clusters, nodes, allAnswer, meaning, fix }: LifecycleMeaning): string => {
  const where = [
    ...(clusters === undefined ? [] : [`cluster ${either(clusters)}`]),
    ...(nodes === undefined ? [] : [`node ${either(nodes)}`]),
    ...(allAnswer === undefined ? [] : ['all nodes answer']),
  ]
  return `- ${where.join(', ')}: ${meaning} ${stepsOf(fix)}`
}

const either = (states: readonly string[]): string => states.map((state) => `\`${state}\``).join(' or ')
