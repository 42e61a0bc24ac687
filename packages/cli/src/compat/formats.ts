import { type Format, type FormatName, formatNames, formatOf } from '@restate-preflight/reporters/formats'
import { deprecated } from './notice.ts'

const replacements = {
  short: 'Use -o json with jq, or -q.',
  ndjson: 'Use -o json with jq.',
  tap: 'Use -o junit.',
  openmetrics: 'Use -o prometheus.',
} as const

type EarlierFormat = keyof typeof replacements

/** A current format of a report, or one of an earlier version. */
export type AnyFormat = FormatName | EarlierFormat

const isEarlier = (name: string): name is EarlierFormat => Object.hasOwn(replacements, name)

/** The formats to accept for these values of `-o`. Earlier ones are only included if they are used, so that errors do not suggest them. */
export const formatsFor = (outputs: readonly string[] = []): readonly [AnyFormat, ...AnyFormat[]] => [
  ...formatNames,
  ...outputs.map((output) => output.split('=')[0] ?? '').filter(isEarlier),
]

/** How to write a format. */
export const anyFormatOf = (name: AnyFormat): Pick<Format, 'load' | 'withPages'> => {
  if (!isEarlier(name)) return formatOf(name)
  deprecated(`the format ${name}`, replacements[name])
  return { load: async () => (await import('./reporters.ts'))[name] }
}
