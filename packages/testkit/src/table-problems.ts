import { type Check, facts, type Message } from '@restate-preflight/core'
import { placeholdersIn, listTemplates } from '@restate-preflight/core/host'
import { snapshotOf, type Case, type CheckTable, type ExpectedFinding } from './check-table.ts'

/** What the test cases have covered. */
interface Covered {
  /** Names of facts that the check has read. */
  readonly reads: ReadonlySet<string>
  /** IDs of messages that the check has reported. */
  readonly found: ReadonlySet<string>
  /** IDs of targets that the check does not apply to. */
  readonly leftOut: ReadonlySet<string>
}

/** The problems of a table, with the solution. */
export const tableProblems = (check: Check, table: CheckTable, covered: Covered): readonly string[] => [
  ...missingLists(table),
  ...doubled(casesOf(table)),
  ...table.finds.flatMap(({ name, findings }) =>
    findings.flatMap((finding) => proseIn(check, finding).map((problem) => `"${name}" ${problem}`)),
  ),
  ...Object.keys(check.messages)
    .filter((id) => !covered.found.has(id))
    .map((id) => `no case reports the message "${id}". Add a case or remove the message.`),
  ...unread(check, covered),
  ...(Object.keys(check.applies).length > 0 && covered.leftOut.size === 0
    ? ['no case covers a cluster that the check does not apply to. Add one to `skipped`.']
    : []),
]

const casesOf = ({ passes, finds, unknown = [], skipped = [] }: CheckTable): readonly Case[] => [
  ...passes,
  ...finds,
  ...unknown,
  ...skipped,
]

const missingLists = ({ passes, finds }: CheckTable): readonly string[] => [
  ...(passes.length === 0 ? ['no case passes. Add a healthy cluster to `passes`.'] : []),
  ...(finds.length === 0 ? ['no case has findings. Add a cluster with the problem to `finds`.'] : []),
]

const doubled = (cases: readonly Case[]): readonly string[] => [
  ...groupsOf(cases, ({ name }) => name).map(
    (group) => `${group.length} cases are named "${group[0]?.name}". Use unique names.`,
  ),
  ...groupsOf(cases, (testCase) => JSON.stringify([snapshotOf(testCase), testCase.options ?? {}])).map(
    (group) =>
      `${group.map(({ name }) => `"${name}"`).join(' and ')} have the same input. Remove one of them.`,
  ),
]

const groupsOf = (cases: readonly Case[], by: (testCase: Case) => string): readonly (readonly Case[])[] =>
  [...Map.groupBy(cases, by).values()].filter(({ length }) => length > 1)

const assertable: readonly string[] = [
  'message',
  'targets',
  'severity',
  'service',
  'magnitude',
  'follows',
  'data',
  'commands',
] satisfies readonly (keyof ExpectedFinding)[]

const proseIn = (check: Check, finding: ExpectedFinding | string): readonly string[] => {
  if (Object.keys(check.messages).length === 0) return []
  if (typeof finding === 'string')
    return [`expects the text "${finding}". Use a message ID of ${check.id} and its data instead.`]
  const message = Object.hasOwn(check.messages, finding.message) ? check.messages[finding.message] : undefined
  const texts = Object.keys(finding).filter((name) => !assertable.includes(name))
  return [
    ...(message === undefined
      ? [`expects the message "${finding.message}", which is not a message ID of ${check.id}`]
      : unknownData(message, finding)),
    ...texts.map(
      (name) => `asserts "${name}". Texts can change, so assert the message ID and its data instead.`,
    ),
  ]
}

const unknownData = (message: Message, { data = {}, message: id }: ExpectedFinding): readonly string[] =>
  Object.keys(data)
    .filter((name) => !listTemplates(message).flatMap(placeholdersIn).includes(name))
    .map((name) => `asserts "${name}" in its data, but the message "${id}" does not have this placeholder`)

/** A check can use a fact under two names. Declaring `facts.step` decides where a check runs, even if it is not read. */
const unread = (check: Check, { reads }: Covered): readonly string[] => {
  const read = new Set(Object.entries(check.facts).flatMap(([name, { id }]) => (reads.has(name) ? [id] : [])))
  return Object.entries(check.facts)
    .filter(([, { id }]) => !read.has(id) && id !== facts.step.id)
    .map(([name]) => `no case reads the fact "${name}". Add a case or remove the fact.`)
}
