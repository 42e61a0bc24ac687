import { existsSync } from 'node:fs'
import { variablesInFile } from './env-settings.ts'
import { assignment, flagsIn, type Launch, nextTo, notUnderstood, openPart, wordsOf } from './launch.ts'

/** Reads a unit or a drop-in. As in systemd, files of variables override `Environment`, and an empty directive resets its list. */
export const systemdLaunch = (source: string, file: string): Launch => {
  const all = directivesIn(source, file)
  const named = (wanted: string) => {
    const own = all.filter(({ name }) => name === wanted)
    return own.slice(own.findLastIndex(({ value }) => value === '') + 1)
  }
  const inUnit = named('Environment').flatMap(({ value, line }) =>
    wordsOf(value).map((word) => assignment(word, { file, line })),
  )
  const notes: string[] = []
  const inFiles = named('EnvironmentFile').flatMap(({ value, line }) => {
    const path = nextTo(file, value.replace(/^-/, ''))
    if (existsSync(path)) return variablesInFile(path)
    const reason = `${path} was not found on this machine`
    if (!value.startsWith('-'))
      throw notUnderstood(
        { file, line },
        reason,
        'Ask on the machine of the node, or pass a copy of that file instead of the unit.',
      )
    notes.push(`${file}:${line}: ${reason}, and was left out.`)
    return []
  })
  const { value: command = '', line = 1 } = named('ExecStart').at(-1) ?? {}
  const [program = '', ...words] = wordsOf(command.replaceAll(/\$\{?\w+\}?/g, openPart))
  if (program !== '' && !/restate-server[^/]*$/.test(program))
    throw notUnderstood(
      { file, line },
      'ExecStart does not run restate-server directly, so its settings are not known',
    )
  const flags = flagsIn(words, { file, line })
  const variables = [...inUnit, ...inFiles, ...flags.variables]
  if (!variables.some(({ key }) => key.startsWith('RESTATE_')))
    throw notUnderstood({ file }, 'no settings of Restate were found in this unit')
  return { variables, notes: [...notes, ...flags.notes] }
}

/** A backslash continues a line, and `%H` is a specifier. */
const directivesIn = (source: string, file: string) => {
  let next = 1
  return source
    .replaceAll(/(?<=\\\n)[ \t]*[#;].*/g, '\\')
    .replaceAll(/^[ \t]*[#;].*/gm, '')
    .split(/(?<!\\)\n/)
    .map((text) => {
      const line = next
      next += text.split('\n').length
      const { key, text: value = '' } = assignment(text.replaceAll('\\\n', ' '), { file, line })
      const name = key.trim()
      if (/RESTATE_/.test(text) && !/^(?:Environment|Description|Exec\w+)$/.test(name))
        throw notUnderstood({ file, line }, 'expected Environment="NAME=VALUE"')
      return {
        name,
        line,
        value: value.trim().replaceAll(/%[%a-zA-Z]/g, (specifier) => (specifier === '%%' ? '%' : openPart)),
      }
    })
}
