import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'

/** Installs the package file of an earlier release into a folder, and returns its bin script. A relative path starts where npm was called. */
export const installEarlierPackage = async (file: string, folder: string): Promise<string> => {
  const path = resolve(process.env['INIT_CWD'] ?? '.', file)
  if (!existsSync(path)) throw new Error(`There is no package file at ${path}.`)
  const args = ['install', '--prefer-offline', '--no-audit', '--prefix', folder, path]
  await execa('npm', args, { cwd: folder, stdin: 'ignore', timeout: 300_000 })
  return join(folder, 'node_modules/.bin/restate-preflight')
}
