import { list } from '@restate-preflight/core'
import { type Examination, type Image, placeOf, settingProblem } from '../can-i/examination.ts'
import type { SettingProblem } from '../can-i/configure-report.ts'
import { hasTag } from '../can-i/image-version.ts'
import { type Dropped, droppedIn } from './dropped-settings.ts'
import { ignoredAmong } from './ignored-settings.ts'
import { meantKeys } from './meant-keys.ts'
import type { Configuration } from '../read/read-configuration.ts'
import { maxRefusals, sortOutRefused } from './refused-settings.ts'
import { isName, isPublic, isSimple, withoutWholeValues } from '../read/secrets.ts'
import type { Dump, ServerComplaint, Server } from './server.ts'
import { byId, idOf, spellPath, type SettingPath, type Setting, type SettingsById } from '../read/setting.ts'
import { notUnderstood, orElse } from '../read/launch.ts'
import { startProblems } from './start-rules.ts'

/** Asks the server which settings it refuses, and which it ignores. */
export const examineConfiguration = async (
  configuration: Configuration,
  server: Server,
): Promise<Examination> => {
  const { toml, invalid, fix } = configuration
  // The first run is alone, because it may download the program.
  const version = await server.version()
  const image = findImage(configuration)
  const notes = [...imageNotes(image, version), ...configuration.notes]
  const refused = (problems: readonly SettingProblem[], ...more: readonly string[]): Examination => ({
    version,
    problems,
    notes: [...more, ...notes],
    applied: null,
  })
  if (invalid !== null) return refused([invalid])
  const [plain, first] = await Promise.all([
    server.dump([]),
    server.dump(configuration.settings, toml?.source),
  ])
  if (first.kind === 'refusal' && first.message.startsWith('TOML parse error'))
    return refused([syntaxProblem(first, toml?.file ?? null)])
  const defaults: SettingsById = plain.kind === 'dump' ? plain.settings : new Map()
  const { problems, rest } = await sortOutRefused(server, configuration.settings, first, defaults)
  refuseOpen(
    configuration.settings.filter(({ key }) => problems.some((problem) => problem.key === key)),
    fix,
  )
  if (rest === null)
    return refused(
      problems,
      `Only the first ${maxRefusals} refused settings are listed. Correct them to see the rest.`,
    )
  const { settings, dump } = rest
  const current = settings.filter((setting) => droppedIn(version, setting) === undefined)
  const ignored = await ignoredAmong(server, current, settings, dump)
  const read = current.filter((setting) => !ignored.includes(setting))
  const unknown = ignored.filter(({ id }) => !dump.settings.has(id))
  refuseOpen(
    ignored.filter((setting) => !unknown.includes(setting)),
    fix,
  )
  // An ignored `type` stays, because the key that it lacks may be the misspelled one.
  const known = current.filter((setting) => !unknown.includes(setting))
  const meant = await meantKeys(server, unknown, known, dump)
  const values: Values = { dump, defaults, given: byId(read) }
  const secret = read.filter((setting) => !isPublic(setting, defaults))
  return {
    version,
    problems: [
      ...problems,
      // Without the refused settings, the others can seem incomplete.
      ...(first.kind === 'dump' ? startProblems(configuration, dump.settings, version) : []),
      ...settings.flatMap((setting) => droppedKey(setting, droppedIn(version, setting), values)),
      ...ignored.map((setting) =>
        unknown.includes(setting)
          ? ignoredKey(setting, meant.get(setting)?.filter((path) => isName(idOf(path))) ?? [], values)
          : ignoredValue(setting, values),
      ),
    ],
    notes: [
      ...read.flatMap((setting) => changedValue(setting, values)),
      ...[...new Set(dump.warnings)].map(
        (warning) => `Restate warns: ${withoutWholeValues(warning, secret)}`,
      ),
      ...notes,
    ],
    applied: first.kind === 'refusal' ? null : appliedIn(values),
    image,
  }
}

const findImage = ({ image }: Configuration): Image | undefined => {
  const [name, tag] =
    /^(?:[\w.:/-]+\/)?restate(?:-server)?:v?(\d+\.\d+(?:\.\d+)?)[\w.-]*/.exec(image?.text ?? '') ?? []
  if (image === undefined || name === undefined || tag === undefined) return undefined
  return { file: image.file, line: image.line, name, tag }
}

/** Versions differ in the keys that they read. */
const imageNotes = (image: Image | undefined, version: string): readonly string[] => {
  if (image === undefined || hasTag(version, image.tag)) return []
  const { file, line, name, tag } = image
  return [
    `${file}:${line} runs Restate ${tag}, but this answer is for ${version}. To test ${tag}, ask again with --server 'docker run ${name}'`,
  ]
}

/** If the server rejects a stand-in, that shows nothing about the real value. */
const refuseOpen = (rejected: readonly Setting[], fix: string | undefined): void => {
  const open = rejected.find(({ isOpen }) => isOpen)
  if (open !== undefined)
    throw notUnderstood(
      open,
      `the value of ${open.key} is only known at the start`,
      orElse('Set this variable in a further --extra-file.', fix),
    )
}

interface Values {
  readonly dump: Dump
  readonly defaults: SettingsById
  /** The settings of the user that the server reads. */
  readonly given: SettingsById
}

/** The lines of the message that start with `|` or a number repeat the file. */
const syntaxProblem = ({ message }: ServerComplaint, file: string | null): SettingProblem => {
  const [, line = '1', column = '1'] = /line (\d+), column (\d+)/.exec(message) ?? []
  const reasons = message
    .split('\n')
    .slice(1)
    .filter((text) => !/^[\s\d]*\|/.test(text))
    .map((text) => text.replaceAll(/`[^`]*`/g, (quote) => (quote.length > 5 ? '`…`' : quote)))
  const reason = [`invalid TOML in column ${column}`, ...reasons].join(': ')
  return settingProblem('file-refused', reason, { file, line: Number(line) })
}

const ignoredKey = (setting: Setting, candidates: readonly SettingPath[], values: Values): SettingProblem => {
  const problem = (more: Partial<SettingProblem>) =>
    settingProblem('key-ignored', `${setting.key} is ignored`, { ...setting, ...more })
  const [path, ...others] = candidates
  if (path === undefined) return problem({ details: ['No similar key was found.'] })
  if (others.length > 0) {
    const keys = candidates.map((one) => spellPath(one, setting.form)).toSorted((a, b) => a.length - b.length)
    const shown =
      keys.length > 3 ? [...keys.slice(0, 2), `the key in one of ${keys.length - 2} other tables`] : keys
    return problem({ details: [`Did you mean ${list(shown, 'or')}?`] })
  }
  const meant = spellPath(path, setting.form)
  const { applies, sentence } = instead(idOf(path), values)
  return problem({ meant, applies, details: [`Did you mean ${meant}? ${sentence}`] })
}

const droppedKey = (
  setting: Setting,
  dropped: Dropped | undefined,
  values: Values,
): readonly SettingProblem[] => {
  if (dropped === undefined) return []
  const problem = (advice: string, more: Partial<SettingProblem> = {}) =>
    settingProblem('key-ignored', `${setting.key} is ignored`, {
      ...setting,
      ...more,
      details: [`It has no effect since Restate ${dropped.since}. ${advice}`],
    })
  if (dropped.instead === undefined) return [problem('Remove it.')]
  const meant = spellPath(dropped.instead, setting.form)
  const { applies, sentence } = instead(idOf(dropped.instead), values)
  return [problem(`Use ${meant}. ${sentence}`, { meant, applies })]
}

const ignoredValue = (setting: Setting, values: Values): SettingProblem => {
  const { applies, sentence } = instead(setting.id, values)
  return settingProblem('value-ignored', `the value of ${setting.key} is ignored`, {
    ...setting,
    applies,
    details: [`${sentence} Check the spelling, and the keys that this value needs.`],
  })
}

const instead = (
  id: string,
  { dump, defaults, given }: Values,
): { applies: string | null; sentence: string } => {
  const applied = dump.settings.get(id)
  if (applied === undefined) return { applies: null, sentence: 'It is not set.' }
  const text = applied.text
    .replaceAll(/\s*\n\s*/g, ' ')
    .replace('[ ', '[')
    .replace(', ]', ']')
  const applies = isPublic(applied, defaults) || applied.contents.length === 0 ? text : null
  const origin = given.get(id)
  const value = applies === null ? 'Another value' : `The value ${applies}`
  return {
    applies,
    sentence: `${value}${origin === undefined ? '' : ` from ${placeOf(origin)}`} applies instead.`,
  }
}

/** Some sizes and numbers are limited by other settings. */
const changedValue = (setting: Setting, values: Values): readonly string[] => {
  const applied = values.dump.settings.get(setting.id)
  if (applied === undefined || !isPublic(setting, values.defaults)) return []
  const [wanted, used] = [amountOf(setting), amountOf(applied)]
  // Sizes are printed with one decimal.
  if (wanted === null || used === null || Math.abs(wanted - used) <= wanted * 0.05) return []
  return [`${placeOf(setting)}: Restate changes ${setting.key} from ${setting.text} to ${applied.text}.`]
}

/** A number, or a size in bytes; null for other values. */
const amountOf = ({ scalar }: Setting): number | null => {
  const [, number, prefix = '', binary] = /^([\d.]+) ?(?:([kmgt])?(i)?b)?$/i.exec(scalar ?? '') ?? []
  if (number === undefined) return null
  const power = prefix === '' ? 0 : 'kmgt'.indexOf(prefix.toLowerCase()) + 1
  const amount = Number(number) * (binary === undefined ? 1000 : 1024) ** power
  return Number.isNaN(amount) ? null : amount
}

const appliedIn = ({ dump, given }: Values): Examination['applied'] => {
  const originOf = (id: string) =>
    given.get(id) ?? [...given.values()].find((one) => one.id.startsWith(`${id}.`))
  return new Map(
    [...dump.settings].map(([id, setting]) => [
      id,
      {
        value:
          setting.scalar ?? (setting.text.startsWith('[') ? JSON.stringify(setting.contents) : setting.text),
        ...(!isSimple(setting) && { isHidden: true }),
        origin: originOf(id) ?? null,
        ...(originOf(id)?.isOpen && { isOpen: true }),
      },
    ]),
  )
}
