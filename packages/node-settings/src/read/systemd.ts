import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, isAbsolute, join, resolve } from 'node:path'
import { readServerFlags, splitWords } from './command-line.ts'
import {
  assignment,
  type Launch,
  notUnderstood,
  openPart,
  type SourcePlace,
  type Variable,
} from './launch.ts'
import { shownPath } from './secrets.ts'
import { matchesIn, type Source, stdin, readSettingsText } from './settings-file.ts'

/** Reads a unit with its drop-ins. As in systemd, files of variables override `Environment`, and an empty directive resets its list. */
export const systemdLaunch = (sources: readonly Source[], file: string): Launch => {
  const all = withDropIns(sources).flatMap((source) => directivesIn(source, sources.length === 1))
  const named = (wanted: string): readonly Directive[] => {
    const own = all.filter(({ name }) => name === wanted)
    return own.slice(own.findLastIndex(({ value }) => value === '') + 1)
  }
  const inUnit = named('Environment').flatMap((one) =>
    assignmentsIn(one).flatMap((word) => ifValid(assignment(word, one))),
  )
  const files = named('EnvironmentFile').map(environmentFile)
  const notes = files.flatMap((one) => one.notes ?? [])
  const set = [...inUnit, ...files.flatMap((one) => one.variables)]
  const unset = named('UnsetEnvironment').flatMap(splitDirective)
  const environment = set.filter(
    ({ key }) => !unset.includes(key) && !unset.includes(`${key}=${valueIn(set, key)}`),
  )
  const [start = { file, line: 1, value: '' }, second] = named('ExecStart')
  if (second !== undefined)
    throw notUnderstood(
      second,
      'systemd refuses a second ExecStart',
      'Put an empty `ExecStart=` before this line.',
    )
  const [program, ...words] = splitDirective(start)
  const args = /^[-+!]*:/.test(program ?? '')
    ? words
    : words.flatMap((word) => expanded({ ...start, value: word }, environment, notes.length > 0))
  const flags = readServerFlags(
    { entrypoint: program === undefined ? [] : [program.replace(/^[-+!:]+/, '')], args },
    start,
    'ExecStart',
  )
  const variables = [...environment, ...flags.variables]
  if (!variables.some(({ key }) => key.startsWith('RESTATE_')))
    throw notUnderstood({ file }, 'no settings of Restate were found in this unit')
  const folder = named('WorkingDirectory').at(-1)?.value.replace(/^-/, '') ?? ''
  const seesOtherFiles = all.some(({ name }) => /^(?:Root(?:Directory|Image)|Bind\w*Paths)$/.test(name))
  return {
    ...flags,
    variables,
    notes,
    mounted: (path) => (seesOtherFiles ? undefined : resolve('/', folder, path)),
  }
}

/** Reads an `EnvironmentFile`. It has no `export`, no placeholders, and no comments after a value. */
export const systemdVariables = ({ file, text }: Source): readonly Variable[] =>
  matchesIn(text, entry).flatMap(({ line, match: [whole, key, inQuotes = '', rest = ''] }) => {
    if (/^\s*[#;].*\\\n/.test(whole))
      throw notUnderstood(
        { file, line },
        'some versions of systemd continue this comment on the next line',
        'Remove the backslash.',
      )
    if (/^\s*(?:[#;]|$)/.test(whole)) return []
    if (key === undefined) return ifValid({ file, line, key: whole, text: undefined })
    if (/^["']/.test(rest)) throw notUnderstood({ file, line }, 'a quote is not closed', correctIt)
    const start = inQuotes.replaceAll(new RegExp(quoted, 'g'), (part) =>
      (part.endsWith("'") ? part : part.replaceAll(/\\(?:\n|(["\\`$]))/g, '$1')).trim().slice(1, -1),
    )
    return ifValid({
      file,
      line,
      key: key.trim(),
      text: start + rest.replaceAll(/\\(?:\n|(.))|[ \t]+$/g, '$1'),
    })
  })

interface Directive extends SourcePlace {
  readonly value: string
}

const correctIt = 'Correct this line, and ask again.'
const quoted = String.raw`[ \t]*(?:'[^']*'|"(?:[^"\\]|\\[^])*")`
const entry = new RegExp(
  String.raw`(?![ \t]*[#;])([^=\n]+)=((?:${quoted})*)[ \t]*((?:[^\\\n]|\\[^])*)\n?|[^\n]+\n?|\n`,
  'g',
)

const valueIn = (variables: readonly Variable[], name: string): string | undefined =>
  variables.findLast(({ key }) => key === name)?.text

const ifValid = (variable: Variable): readonly Variable[] => {
  if (/^[a-z_]\w*$/i.test(variable.key) && variable.text !== undefined) return [variable]
  if (!/RESTATE_/i.test(variable.key)) return []
  throw notUnderstood(variable, 'systemd ignores this assignment', 'Write NAME=VALUE, without `export`.')
}

/** systemd drops the words that are not assignments, so the rest of a value with a space would be lost. */
const assignmentsIn = (directive: Directive): readonly string[] => {
  const words = splitDirective(directive)
  if (words.some((word, index) => !word.includes('=') && /^RESTATE_\w+=/.test(words[index - 1] ?? '')))
    throw notUnderstood(
      directive,
      'systemd ends the value at the space, and ignores the rest',
      'Put the whole assignment in quotes: Environment="NAME=A B".',
    )
  return words
}

const splitDirective = (directive: Directive): readonly string[] => {
  const words = splitWords(directive.value)
  if (words === null)
    throw notUnderstood(directive, 'a quote is not closed, or an escape is not supported', correctIt)
  return words
}

/** `$NAME` alone becomes any number of words, and `${NAME}` a part of one. systemd sets some variables itself. */
const expanded = (word: Directive, variables: readonly Variable[], lacksFile: boolean): readonly string[] =>
  /^\$\w+$/.test(word.value)
    ? splitDirective({
        ...word,
        value:
          valueIn(variables, word.value.slice(1)) ??
          (lacksFile || /^\$(?:HOME|USER|\w+_DIRECTORY)$/.test(word.value) ? openPart : ''),
      })
    : [
        word.value.replaceAll(/\$\$|\$\{(\w+)\}/g, (_, name?: string) =>
          name === undefined ? '$' : (valueIn(variables, name) ?? openPart),
        ),
      ]

const environmentFile = (directive: Directive): Launch => {
  const path = directive.value.replace(/^-/, '')
  const passCopy = 'Ask on the machine of the node, or pass a copy of that file instead of the unit.'
  if (/[*?[]/.test(path) || path.includes(openPart))
    throw notUnderstood(
      directive,
      'wildcards and specifiers in this path are not resolved',
      'Pass those files instead of the unit.',
    )
  if (!isAbsolute(path))
    throw notUnderstood(directive, 'systemd ignores an EnvironmentFile without an absolute path', correctIt)
  if (existsSync(path)) return { variables: systemdVariables({ file: path, text: readSettingsText(path) }) }
  const reason = `the file ${shownPath(path)} was not found on this machine`
  if (path === directive.value) throw notUnderstood(directive, reason, passCopy)
  return { variables: [], notes: [`${directive.file}:${directive.line}: ${reason}, and was left out.`] }
}

/** Drop-ins apply in the order of their names. One that the user gives replaces the one of that name next to the unit. */
const withDropIns = (sources: readonly Source[]): readonly Source[] => {
  const isDropIn = ({ file }: Source): boolean => file.endsWith('.conf')
  const found = sources
    .map(({ file }) => `${file}.d`)
    .filter((folder) => statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    .flatMap((folder) =>
      readdirSync(folder).flatMap((name) => (/^[^.].*\.conf$/.test(name) ? join(folder, name) : [])),
    )
    .map((file) => ({ file, text: readSettingsText(file) }))
  const byName = new Map([...found, ...sources.filter(isDropIn)].map((one) => [basename(one.file), one]))
  return [
    ...sources.filter((one) => !isDropIn(one)),
    ...[...byName.keys()].toSorted().flatMap((name) => byName.get(name) ?? []),
  ]
}

/** The directives in `[Service]`. A backslash continues a line, and `%H` is a specifier. */
const directivesIn = (
  { file, text }: Source,
  isAlone: boolean,
): readonly (Directive & { readonly name: string })[] => {
  // As `systemctl show -p Environment` prints it.
  const isExcerpt = isAlone && !/\.(?:service|conf)$/.test(file) && !/^\s*\[/m.test(text)
  let isInService = isExcerpt
  // `systemctl cat` starts each file with its path.
  const joined = (file === stdin ? text.replaceAll(/^# \/\S+\.d\/\S+\.conf$/gm, '[]') : text)
    .replaceAll(/(?<=^[ \t]*[^#;\s].*\\\n)(?:[ \t]*[#;].*\n)+/gm, (comments) =>
      comments.replaceAll(/.+/g, '\\'),
    )
    .replaceAll(/^[ \t]*[#;].*/gm, '')
  return matchesIn(joined, /(?:[^\\\n]|\\[^]?)+\n?|\n/g).flatMap(({ line, match: [whole] }) => {
    const place = { file, line }
    const { key, text: value = '' } = assignment(whole.replaceAll('\\\n', ' '), place)
    const name = key.trim()
    if (name.startsWith('[')) isInService = name === '[Service]'
    if (whole.includes('RESTATE_') && !/^(?:(?:Unset)?Environment|Description|Exec\w+)$/.test(name))
      throw notUnderstood(place, 'expected Environment="NAME=VALUE"', correctIt)
    if (!isInService && /^(?:Environment|EnvironmentFile|ExecStart)$/.test(name))
      throw notUnderstood(
        place,
        `systemd ignores ${name} outside of [Service]`,
        'Move this line below [Service].',
      )
    if (whole.includes('RESTATE_') && /%[\dekxzFKOQXZ]/.test(value.replaceAll('%%', '')))
      throw notUnderstood(
        place,
        'systemd takes % for the start of a specifier',
        'Write %% for a percent sign.',
      )
    const filled = value
      .trim()
      .replaceAll(/%[%a-zA-Z]/g, (specifier) => (specifier === '%%' ? '%' : openPart))
    return isInService ? { ...place, name, value: filled } : []
  })
}
