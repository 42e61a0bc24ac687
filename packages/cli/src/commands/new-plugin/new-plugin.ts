import { resolve } from 'node:path'
import { shellWord } from '@restate-preflight/core/host'
import { lastPart, pluginNames } from './names.ts'
import { filesOf, templateCheck } from './template.ts'
import { writeFiles } from './write-files.ts'

export interface NewPlugin {
  readonly name: string
  readonly namespace: string | undefined
  readonly dir: string | undefined
  /** The folder that `dir` is relative to. */
  readonly cwd: string
  /** The folder of the template. */
  readonly template: string
  /** Package names of the built-in plugins. */
  readonly packages: readonly string[]
}

/** The result. */
export interface WrittenPlugin {
  readonly folder: string
  readonly files: number
  /** The ID of its check. */
  readonly check: string
}

/**
 * Creates the package of a new plugin.
 * @throws PreflightError RP1120 to RP1124. In this case, no files are left behind.
 */
export const newPlugin = ({ name, namespace, dir, cwd, template, packages }: NewPlugin): WrittenPlugin => {
  const names = pluginNames(name, namespace, { packages, namespaces: packages.map(namespaceOfOurs) })
  const folder = resolve(cwd, dir ?? lastPart(name))
  const files = filesOf(template, names)
  writeFiles(folder, files)
  return { folder, files: files.size, check: `${names.namespace}/${templateCheck}` }
}

/**
 * The commands that install the dependencies of a new plugin, with a copy of the package in the folder `cli`. They do not need that
 * version in a registry. A link would not work: the test kit would search for vitest next to the command.
 */
export const installCommands = (cli: string, version: string): readonly string[] => [
  `npm pack --ignore-scripts --loglevel=error ${shellWord(cli)}`,
  `npm install --save-dev ./restate-preflight-${version}.tgz`,
]

/** The namespace of a built-in plugin is part of its package name. */
const namespaceOfOurs = (name: string): string => lastPart(name).replace(/^plugin-/, '')
