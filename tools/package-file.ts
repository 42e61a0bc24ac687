/** The package file of packages/cli, which is the only package that is published. */
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'

export const cli = join(import.meta.dirname, '../packages/cli')

/** Packs the built package into an empty folder, and returns the path of the file. */
export const pack = async (folder: string): Promise<string> => {
  await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], {
    cwd: cli,
    timeout: limitMs,
  })
  const [name] = await readdir(folder)
  if (name === undefined) throw new Error('npm pack wrote nothing')
  return join(folder, name)
}

/** publint validates the files and the manifest, and attw resolves every entry point with TypeScript and Node.js. Empty if both pass. */
export const problemsOf = async (tarball: string): Promise<string> => {
  const complaints = await Promise.all([
    complaintOf('publint', ['run', tarball, '--strict']),
    complaintOf('attw', [tarball, '--profile', 'esm-only', '--no-emoji', '--format', 'ascii']),
  ])
  return complaints.filter((complaint) => complaint !== '').join('\n')
}

const limitMs = 300_000

const complaintOf = async (command: string, args: readonly string[]): Promise<string> => {
  const { failed, message } = await execa(command, args, { timeout: limitMs, reject: false })
  return failed ? (message ?? `${command} has failed`) : ''
}
