/** The package file of packages/cli, which is the only package that is published. */
import { execFile } from 'node:child_process'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'

export const cli = join(import.meta.dirname, '../packages/cli')

/** Packs the built package into an empty folder, and returns the path of the file. */
export const pack = async (folder: string): Promise<string> => {
  await run('npm', ['pack', '--ignore-scripts', '--pack-destination', folder], { cwd: cli, timeout: limitMs })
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

const run = promisify(execFile)
const limitMs = 300_000

const complaintOf = async (command: string, args: readonly string[]): Promise<string> => {
  try {
    await run(command, args, { timeout: limitMs })
    return ''
  } catch (error) {
    const {
      stdout = '',
      stderr = '',
      message,
    } = error as Error & { readonly stdout?: string; readonly stderr?: string }
    return [`${command}:`, stdout.trim() || message, stderr.trim()].filter((part) => part !== '').join('\n')
  }
}
