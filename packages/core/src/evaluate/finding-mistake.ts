import { serverTasks } from '../steps/action.ts'
import type { FindingDetails, FindingDraft } from '../checks/check.ts'
import { severities } from '../checks/finding.ts'
import { placeholdersIn, listTemplates, type Message } from '../checks/message.ts'
import { isRecord } from '../words/unknown-values.ts'

/** Why a finding cannot be reported; null if it can. TypeScript reports most of these mistakes, but plugins run without a type check. */
export const findFindingMistake = (
  texts: Message,
  { message, data }: Pick<FindingDraft, 'message' | 'data'>,
  details: FindingDetails,
): string | null => {
  if (!listOf(isStep)(texts.fix ?? []))
    return `the fix of the message "${message}" must be a list of steps, with commands as texts or { program, args }; valid tasks are ${serverTasks.join(', ')}`
  const missing = listTemplates(texts)
    .flatMap(placeholdersIn)
    .find((name) => data[name] === undefined)
  if (missing !== undefined) return `the message "${message}" has no value for {${missing}}`
  const unknown = Object.keys(details).find((name) => !Object.hasOwn(properties, name))
  if (unknown !== undefined)
    return `a finding has no property ${unknown}; use one of ${Object.keys(properties).join(', ')}`
  const used = new Set(listTemplates(texts).flatMap(placeholdersIn))
  // `service` is also a common value for placeholders, which not every message shows.
  const misplaced = Object.keys(data).find(
    (name) => name !== 'service' && Object.hasOwn(properties, name) && !used.has(name),
  )
  if (misplaced !== undefined) return `${misplaced} belongs in the third argument of \`report\``
  const wrong = Object.entries(data).find(([, value]) => !isMessageValue(value))
  if (wrong !== undefined) return `${wrong[0]} must be a text, a number or a list of texts`
  for (const [name, [accepts, allowed]] of Object.entries(properties)) {
    const value = details[name as keyof FindingDetails]
    // An undefined key is usually a misspelled property. Without keys, one waiver would cover all findings.
    const isGiven = name === 'key' || name === 'service' ? name in details : value !== undefined
    if (isGiven && !accepts(value)) return `${name} must be ${allowed}, not ${shown(value)}`
  }
  return null
}

const shown = (value: unknown): string => {
  const text = JSON.stringify(value) ?? String(value)
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}

type Test = readonly [accepts: (value: unknown) => boolean, allowed: string]

const isText = (value: unknown): value is string => typeof value === 'string'
const isMessageValue = (value: unknown): boolean =>
  isText(value) || typeof value === 'number' || (Array.isArray(value) && value.every(isText))
const isTarget = (value: unknown): boolean => isRecord(value) && isText(value['kind']) && isText(value['id'])
const isCause = (value: unknown): boolean =>
  isRecord(value) && isText(value['check']) && isTarget(value['target'])
const isOutage = (value: unknown): boolean =>
  isRecord(value) && isText(value['kind']) && isText(value['problem'])
const isCommand = (value: unknown): boolean =>
  value === undefined ||
  isText(value) ||
  (isRecord(value) &&
    isText(value['program']) &&
    listOf(isText)(value['args']) &&
    isCommand(value['input']) &&
    isText(value['inputFile'] ?? '') &&
    isText(value['outputFile'] ?? ''))
const isTask = (value: unknown): boolean => serverTasks.some((task) => task === value)
const isStep = (value: unknown): boolean =>
  isText(value) ||
  (isRecord(value) &&
    isText(value['text']) &&
    isCommand(value['command']) &&
    listOf(isTask)(value['tasks'] ?? []) &&
    isText(value['on'] ?? '') &&
    typeof (value['dangerous'] ?? false) === 'boolean')
const listOf =
  (accepts: (value: unknown) => boolean) =>
  (value: unknown): boolean =>
    Array.isArray(value) && value.every(accepts)

const properties: Readonly<Record<keyof FindingDetails, Test>> = {
  key: [(value) => isText(value) && value !== '', 'a non-empty text'],
  service: [(value) => isText(value) && /^[^\s/]+$/.test(value), 'the name of a service, without a handler'],
  fix: [(value) => isStep(value) || listOf(isStep)(value), 'a text or a list of steps'],
  severity: [(value) => severities.some((severity) => severity === value), `one of ${severities.join(', ')}`],
  targets: [listOf(isTarget), "a list of targets, such as { kind: 'node', id: 'N3' }"],
  magnitude: [Number.isFinite, 'a number'],
  allowsRestarts: [(value) => typeof value === 'boolean', 'true or false'],
  notNow: [(value) => typeof value === 'boolean', 'true or false'],
  follows: [listOf(isCause), 'a list of causes with check and target'],
  causes: [listOf(isOutage), 'a list of entries of lifecycle.outages'],
  shows: [listOf(isOutage), 'a list of entries of lifecycle.outages'],
}
