import { existsSync, readFileSync, statSync } from 'node:fs'

/**
 * The password in a file such as `~/.pgpass`, for host, port, database and user. `pg` reads only the default file, and prints a warning
 * that it will stop doing so.
 * @throws Error if the file has none, or if other users can read it.
 */
export const passwordIn = (file: string, wanted: readonly [string, string, string, string]): string => {
  const missing = 'the server requires a password'
  if (!existsSync(file)) throw new Error(missing)
  if (process.platform !== 'win32' && (statSync(file).mode & 0o077) !== 0)
    throw new Error(`${missing}, and ${file} is ignored because other users have access to it`)
  const password = readFileSync(file, 'utf8')
    .split(/\r?\n/)
    .map((line) => Array.from(line.matchAll(/((?:\\.|[^:\\])*)(?::|$)/g), ([, field = '']) => field))
    .find((fields) =>
      wanted.every((value, index) => fields[index] === '*' || unescaped(fields[index]) === value),
    )?.[4]
  if (password === undefined) throw new Error(missing)
  return unescaped(password)
}

const unescaped = (field = ''): string => field.replaceAll(/\\(.)/g, '$1')
