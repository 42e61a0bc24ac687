import { existsSync } from 'node:fs'
import { cp, mkdir } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { repository } from '../../src/action-runner.ts'

/** An installation from source downloads and builds, which takes minutes on a busy machine. */
export const installTimeoutMs = 900_000

/** The versions of Node.js that users have, as npm names them. The first is the oldest that is supported. */
export const nodeVersions = ['26.0.0', 'latest'] as const

/** Runs a step of an installation, and returns its output. */
export const runIn = async (
  { cwd, env = {} }: { readonly cwd: string; readonly env?: Readonly<Record<string, string>> },
  command: string,
  ...args: readonly string[]
): Promise<string> => {
  const { stdout } = await execa(command, args, {
    cwd,
    env: { npm_config_prefer_offline: 'true', npm_config_audit: 'false', ...env },
    stdin: 'ignore',
    timeout: installTimeoutMs,
  })
  return stdout
}

/** Installs a version of Node.js below a folder, and returns the variable with which commands use it. */
export const installNode = async (folder: string, version: string): Promise<{ readonly PATH: string }> => {
  const cwd = join(folder, `node-${version}`)
  await mkdir(cwd, { recursive: true })
  await runIn({ cwd }, 'npm', 'install', '--prefix', cwd, `node@${version}`)
  return { PATH: `${join(cwd, 'node_modules/.bin')}${delimiter}${process.env['PATH'] ?? ''}` }
}

/** Commits the working tree to a new repository, so that a test includes changes that are not committed yet. */
export const copyRepository = async (copy: string): Promise<void> => {
  const listed = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  for (const file of (await runIn({ cwd: repository }, 'git', ...listed)).split('\0'))
    if (file !== '' && existsSync(join(repository, file))) await cp(join(repository, file), join(copy, file))
  const git = (...args: readonly string[]) => runIn({ cwd: copy }, 'git', ...args)
  await git('init', '--quiet')
  await git('add', '--all')
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false']
  await git(...settings.flatMap((setting) => ['-c', setting]), 'commit', '--no-verify', '-qm', 'test')
}
