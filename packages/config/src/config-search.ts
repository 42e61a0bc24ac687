import { existsSync, readdirSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { hasEntry } from './file/exists.ts'

export type Environment = { readonly [name: string]: string | undefined }

export const moduleName = 'restate-preflight'

const dataExtensions = ['json', 'yaml', 'yml']
const moduleExtensions = ['js', 'mjs', 'ts', 'cjs', 'mts', 'cts']

/** With a leading dot, or in the folder `.config`. */
const rcNames = [
  `${moduleName}rc`,
  ...[...dataExtensions, ...moduleExtensions].map((extension) => `${moduleName}rc.${extension}`),
]

/** In order of priority within a folder. */
const searchPlaces = [
  'package.json',
  ...rcNames.map((name) => `.${name}`),
  ...[...moduleExtensions, ...dataExtensions].map((extension) => `${moduleName}.config.${extension}`),
]

/** For the folder of the user configuration, which contains nothing else. */
const userSearchPlaces = [...dataExtensions, ...moduleExtensions].map((extension) => `config.${extension}`)

/** One search of cosmiconfig. */
export interface Search {
  readonly folder: string
  /** In order of priority. */
  readonly names: readonly string[]
}

/**
 * Where to search for a configuration, in order of priority.
 *
 * These are the working directory and its parents up to the root of the repository, or else up to the home directory. Outside of both,
 * only the working directory is searched, because a configuration can run code, and other users can write to a shared parent such as
 * a temporary directory. They can also create a `.git` there, so it does not count. The strategies of cosmiconfig have no such limit.
 */
export const planSearches = (cwd: string, env: Environment): readonly Search[] => {
  const home = resolve(env['HOME'] || env['USERPROFILE'] || homedir())
  const userFolder = join(env['XDG_CONFIG_HOME'] || env['APPDATA'] || join(home, '.config'), moduleName)
  const folders = projectFolders(resolve(cwd), home)
  return [
    ...folders.map((folder) => ({ folder, names: searchPlaces })),
    { folder: userFolder, names: userSearchPlaces },
    ...folders.map((folder) => ({ folder: join(folder, '.config'), names: rcNames })),
    { folder: userFolder, names: ['config'] },
  ]
}

/** The files that a search would open. */
export const listCandidates = ({ folder, names }: Search): readonly string[] =>
  names.map((name) => join(folder, name)).filter(hasEntry)

/** The files that may contain the configuration of this folder itself. */
export const configFilesIn = (folder: string): readonly string[] => [
  ...listCandidates({ folder, names: searchPlaces }),
  ...listCandidates({ folder: join(folder, '.config'), names: rcNames }),
]

/** A JSON file with such a name is usually a report. */
const misnamed = ['yaml', 'yml'].flatMap((extension) => [
  `${moduleName}.${extension}`,
  `.${moduleName}.${extension}`,
])

/** A file in this folder that is named like a configuration, but is not searched for. */
export const findMisnamedFile = (folder: string): string | undefined => {
  const similar = [...misnamed, ...searchPlaces.slice(1)]
  const found = namesIn(folder).find(
    (name) => similar.includes(name.toLowerCase()) && !searchPlaces.includes(name),
  )
  return found && join(folder, found)
}

/** A file that loses to the used file, although that is not nearer: in the same folder, or in a `.config` folder. */
export const hiddenBy = (used: string, files: readonly string[]): string | undefined =>
  files
    .slice(files.indexOf(used) + 1)
    .find(
      (file) =>
        dirname(file) === dirname(used) ||
        (basename(dirname(file)) === '.config' && !dirname(used).startsWith(dirname(dirname(file)) + sep)),
    )

const projectFolders = (start: string, home: string): readonly string[] => {
  const found: string[] = []
  for (const path of ancestors(start)) {
    if (path !== start && isShared(path)) break
    found.push(path)
    // Without a home directory, `home` is the root, which contains the folders of all users.
    if (existsSync(join(path, '.git')) || (path === home && dirname(home) !== home)) return found
  }
  return [start]
}

/**
 * Whether all users can create files in the folder, but only delete their own, as in /tmp (the sticky bit). Folders without this restriction are
 * searched: some CI systems create repositories like that, and other users could replace the working directory anyway.
 */
const isShared = (path: string): boolean => {
  try {
    return (statSync(path).mode & 0o1002) === 0o1002
  } catch {
    return false
  }
}

const ancestors = (path: string): readonly string[] => {
  const parent = dirname(path)
  return parent === path ? [path] : [path, ...ancestors(parent)]
}

/** A folder that cannot be read is treated as empty. */
const namesIn = (path: string): readonly string[] => {
  try {
    return readdirSync(path)
  } catch {
    return []
  }
}
