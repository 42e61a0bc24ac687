import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { PluginNames } from './names.ts'

/** Files by their path in the package. */
export type Files = ReadonlyMap<string, string>

/** The names of the package and its check in the template. */
export const templateNames = {
  name: 'a-plugin-of-your-own',
  namespace: 'acme',
} as const satisfies PluginNames
export const templateCheck = 'node-roles'

/** Files that are shipped under another name, because npm and other tools treat their real names specially. */
const renamed: Readonly<Record<string, string>> = {
  gitignore: '.gitignore',
  'manifest.json': 'package.json',
}

/** The files of the template with the names of the new plugin. */
export const filesOf = (template: string, names: PluginNames): Files =>
  new Map(
    readdirSync(template, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .toSorted()
      .map((file) => {
        const path = relative(template, file)
        return [renamed[path] ?? path, renamedIn(readFileSync(file, 'utf8'), names)] as const
      }),
  )

const ofTemplate = new RegExp(`\\b(?:${templateNames.name}|${templateNames.namespace})\\b`, 'g')

/** Replaces all names in a single pass, so that inserted names are not replaced again. */
const renamedIn = (text: string, { name, namespace }: PluginNames): string =>
  text.replaceAll(ofTemplate, (word) => (word === templateNames.name ? name : namespace))
