import { existsSync } from 'node:fs'
import { basename } from 'node:path'

/** The words of `--server`. Quotes group words, and nothing is expanded. The path of a program needs no quotes. */
export const commandWords = (text: string): readonly string[] =>
  existsSync(text)
    ? [text]
    : (text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
        word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'),
      )

/** The files of one run, on this machine. */
export interface RunFiles {
  readonly toml: string
  /** The variables, for a container. Arguments would show their values to other users. */
  readonly variables: string
}

/** The command that prints the configuration. A container also gets the file and the variables. */
export const dumpCommand = (words: readonly string[], files: RunFiles): readonly string[] => {
  const file = runsContainer(words) ? inContainer : files.toml
  const flags = ['--volume', `${files.toml}:${inContainer}:ro,z`, '--env-file', files.variables]
  return [...withContainerFlags(words, flags), '--dump-config', '--config-file', file]
}

/** The command that prints the version. */
export const versionCommand = (words: readonly string[]): readonly string[] => [
  ...withContainerFlags(words, []),
  '--version',
]

const inContainer = '/restate-preflight.toml'

const runsContainer = (words: readonly string[]): boolean => afterRun(words) > 0

const withContainerFlags = (words: readonly string[], flags: readonly string[]): readonly string[] =>
  runsContainer(words) ? words.toSpliced(afterRun(words), 0, '--rm', ...flags) : words

/** The position after `run` of a container engine; 0 for other commands. */
const afterRun = (words: readonly string[]): number => {
  const engine = words.findIndex((word) => /^(?:docker|podman|nerdctl)(?:\.exe)?$/.test(basename(word)))
  return engine < 0 || words.includes('compose') ? 0 : words.indexOf('run', engine) + 1
}
