/**
 * Downloads each program of Restate from npm when it is first needed. A server takes 250 MB, so they are not dependencies of the
 * workspace: npm would download all of them for every installation from Git.
 */
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { skippedFor } from './skip.ts'
import {
  defaultVersion,
  type RunnableVersion,
  type ServerVersion,
  serverVersions,
  toolsVersion,
  trialBuilds,
} from './versions.ts'

/** The path of the server binary for this platform. */
export const serverBinary = (version: RunnableVersion): string => binary('restate-server', version)

/** The path of the `restate` command for this platform. Later versions cannot pause or resume calls on Restate 1.6. */
export const restateBinary = (server?: ServerVersion): string =>
  binary('restate', server === '1.6.2' ? server : findToolVersion('restate'))

/** The path of restatectl for this platform. */
export const restatectlBinary = (): string => binary('restatectl', findToolVersion('restatectl'))

/** Whether to skip tests that need this server. It prints the reason, or throws it if CI=true. */
export const lacksServer = (version: RunnableVersion): boolean =>
  checksumOf('restate-server', version) === undefined &&
  skippedFor(noBuild('restate-server', version)) !== undefined

/** The tested versions that run on this platform, or else the trial build. */
export const availableVersions = (): readonly ServerVersion[] =>
  'restate-server' in trialBuilds
    ? [defaultVersion]
    : serverVersions.filter((version) => !lacksServer(version))

const findToolVersion = (program: string): string => trialBuilds[program]?.version ?? toolsVersion

type Checksums = Readonly<Record<string, Readonly<Record<string, string>>>>

const checksums = JSON.parse(
  readFileSync(join(import.meta.dirname, '../checksums.json'), 'utf8'),
) as Checksums
const timeoutMs = 600_000

const platform = (): string => `${process.platform}-${process.arch}`

const checksumOf = (program: string, version: string): string | undefined =>
  checksums[`${program}@${version}`]?.[platform()] ??
  (trialBuilds[program]?.version === version ? trialBuilds[program].checksum : undefined)

const noBuild = (program: string, version: string): string =>
  `checksums.json lists no build of ${program} ${version} for ${platform()}`

const binary = (program: string, version: string): string => {
  const checksum = checksumOf(program, version)
  if (checksum === undefined) throw new Error(noBuild(program, version))
  const name = `${program}-${platform()}@${version}`
  const cache = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache')
  const folder = join(cache, 'restate-preflight-binaries', name)
  if (!existsSync(folder)) install(`@restatedev/${name}`, checksum, folder)
  return join(folder, 'bin', program)
}

/** The folder appears only when it is complete, so concurrent and interrupted installations are safe. */
const install = (name: string, checksum: string, folder: string): void => {
  process.stderr.write(`Installing ${name} into ${dirname(folder)} …\n`)
  mkdirSync(dirname(folder), { recursive: true })
  const draft = mkdtempSync(`${folder}.draft-`)
  const run = (command: string, ...args: readonly string[]) =>
    execFileSync(command, args, { cwd: draft, stdio: ['ignore', 'ignore', 'inherit'], timeout: timeoutMs })
  try {
    run('npm', 'pack', name, '--prefer-offline', '--loglevel=error')
    const [file = ''] = readdirSync(draft)
    if (`sha512-${hash('sha512', readFileSync(join(draft, file)), 'base64')}` !== checksum)
      throw new Error(`The download of ${name} does not match checksums.json.`)
    run('tar', '--no-same-owner', '-xzf', file)
    renameSync(join(draft, 'package'), folder)
  } catch (error) {
    // Another process may have finished first.
    if (!existsSync(folder)) throw error
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
}
