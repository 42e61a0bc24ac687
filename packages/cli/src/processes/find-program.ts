import { existsSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'

/** The file that a shell would start for this word. Windows also searches the working directory, and adds extensions. */
export const findProgram = (word: string): string | undefined => {
  const { PATH = '/usr/bin:/bin', PATHEXT = '.COM;.EXE;.BAT;.CMD' } = process.env
  const isWindows = process.platform === 'win32'
  const folders = isPath(word) ? ['.'] : [...(isWindows ? ['.'] : []), ...PATH.split(delimiter)]
  const names = ['', ...(isWindows ? PATHEXT.split(';') : [])].map((extension) => word + extension)
  return folders.flatMap((folder) => names.map((name) => resolve(folder, name))).find(existsSync)
}

/** Whether a word names a file, and is not looked up in the PATH. */
export const isPath = (word: string): boolean => /^[^:]*\/|\\/.test(word)
