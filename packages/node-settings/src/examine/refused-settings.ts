import { nearestWord } from '@restate-preflight/config'
import type { SettingProblem } from '../can-i/configure-report.ts'
import { settingProblem } from '../can-i/examination.ts'
import { isPublic, withoutValues } from '../read/secrets.ts'
import type { Dump, ServerComplaint, Server } from './server.ts'
import { isEmptyTable, spellPath, leafOf, type Setting, type SettingsById, tableOf } from '../read/setting.ts'

/** The settings that the server refuses, and the others. */
export interface Sorted {
  readonly problems: readonly SettingProblem[]
  /** Null if more settings are refused than `problems` lists. */
  readonly rest: { readonly settings: readonly Setting[]; readonly dump: Dump } | null
}

/** The server reports one refusal at a time, and often without its key. So this finds the cause, leaves it out, and asks again. */
export const sortOutRefused = async (
  server: Server,
  all: readonly Setting[],
  first: Dump | ServerComplaint,
  defaults: SettingsById,
): Promise<Sorted> => {
  const problems: SettingProblem[] = []
  const leftOut: Setting[] = []
  let settings = all
  let outcome = first
  while (outcome.kind === 'refusal') {
    if (problems.length === maxRefusals) return { problems, rest: null }
    const missing = /^missing field `([^`]+)`/.exec(outcome.message)?.[1]
    const cause = await causeOf(outcome, settings, server, missing !== undefined)
    // A `type` only decides how the other keys are read.
    const culprit = cause.findLast(({ path }) => leafOf(path) !== 'type') ?? cause[0]
    if (culprit === undefined) return { problems, rest: null }
    const isConsequence = leftOut.some(
      ({ path }) => tableOf(path) === tableOf(culprit.path) && (missing ?? 'type') === leafOf(path),
    )
    if (!isConsequence)
      problems.push(
        missing === undefined
          ? refusedValue(
              culprit,
              withoutValues(
                outcome.message,
                cause.filter((setting) => !isPublic(setting, defaults)),
              ),
            )
          : missingKey(
              missing,
              cause.filter(({ path }) => tableOf(path) === tableOf(culprit.path)),
              culprit,
            ),
      )
    leftOut.push(...(missing === undefined ? [culprit] : cause))
    settings = settings.filter((setting) => !leftOut.includes(setting))
    outcome = await server.dump(settings)
  }
  return { problems, rest: { settings, dump: outcome } }
}

export const maxRefusals = 10

/** The fewest settings that cause the same refusal. For a missing key, these are whole tables, since any part of one lacks keys. */
const causeOf = async (
  { message, id }: ServerComplaint,
  settings: readonly Setting[],
  server: Server,
  isAboutTable: boolean,
): Promise<readonly Setting[]> => {
  const isCause = async (some: readonly Setting[]) => {
    const outcome = await server.dump(some)
    return outcome.kind === 'refusal' && outcome.message === message
  }
  const named = settings.filter((setting) => `${setting.id}.`.startsWith(`${id}.`))
  if (!isAboutTable && named.length === 1 && named[0]?.id === id) return named
  // A run through npx or a container takes about a second, so the likely settings are tried first.
  const quoted = settings.filter(({ scalar }) =>
    [`"${scalar}"`, `\`${scalar}\``].some((text) => message.includes(text)),
  )
  const likely = isAboutTable || quoted.length === 0 ? named : quoted
  const suspects = likely.length > 0 && (await isCause(likely)) ? likely : settings
  const tables = Map.groupBy(suspects, ({ path }) => tableOf(path))
  const inTables = (await fewest([...tables.values()], (some) => isCause(some.flat()))).flat()
  return isAboutTable ? inTables : fewest(inTables, isCause)
}

/** Halves `items` for as long as they, together with `kept`, still fail. */
const fewest = async <T>(
  items: readonly T[],
  fails: (some: readonly T[]) => Promise<boolean>,
  kept: readonly T[] = [],
): Promise<readonly T[]> => {
  if (items.length <= 1) return items
  const left = items.slice(0, items.length / 2)
  const right = items.slice(left.length)
  if (await fails([...kept, ...left])) return fewest(left, fails, kept)
  if (await fails([...kept, ...right])) return fewest(right, fails, kept)
  const ofLeft = await fewest(left, fails, [...kept, ...right])
  return [...ofLeft, ...(await fewest(right, fails, [...kept, ...ofLeft]))]
}

const refusedValue = (setting: Setting, message: string): SettingProblem => {
  const reason = message
    .replaceAll(/\s+/g, ' ')
    .replace(/`(one of .*)`$/, '$1')
    .replaceAll('`', '"')
    .slice(0, 500)
    .replace(/\.$/, '')
  const hasPlaceholder = /\$[{(]|^\$[A-Z_]+$|\{\{/.test(setting.scalar ?? '')
  return settingProblem('value-refused', `${setting.key} is refused`, {
    ...setting,
    details: [
      `Restate reports: ${reason}.`,
      ...(hasPlaceholder
        ? ['Placeholders are not expanded. Replace them first, for example with envsubst.']
        : []),
      ...(/\s#/.test(setting.scalar ?? '')
        ? ['The comment is part of the value. Move it to its own line.']
        : []),
    ],
  })
}

const missingKey = (missing: string, table: readonly Setting[], any: Setting): SettingProblem => {
  const nearest = nearestWord(
    missing,
    table.map(({ path }) => leafOf(path)),
  )
  const misspelled = table.find(({ path }) => leafOf(path) === nearest)
  const { key, file, line, form } = misspelled ?? table[0] ?? any
  const needed = spellPath([...(isEmptyTable(any) ? any.path : any.path.slice(0, -1)), missing], form)
  return settingProblem('value-refused', `${key} is refused, because ${needed} is missing`, {
    key,
    file,
    line,
    ...(misspelled === undefined ? {} : { meant: needed, details: [`Did you mean ${needed}?`] }),
  })
}
