import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { earlierPackages, type RunnableVersion, serverPackages } from './versions.ts'

/** The path of the server binary for this platform. */
export function serverBinary(version: RunnableVersion): string {
  const folder = version in earlierPackages ? install(earlier) : installBinaries()
  return platformBinary(folder, { ...serverPackages, ...earlierPackages }[version], 'restate-server')
}

/** The path of the `restate` command for this platform. */
export function restateBinary(): string {
  return platformBinary(installBinaries(), '@restatedev/restate', 'restate')
}

/** The path of restatectl for this platform. */
export function restatectlBinary(): string {
  return platformBinary(installBinaries(), '@restatedev/restatectl', 'restatectl')
}

/**
 * Installs the binaries unless they are in the cache, and returns their folder. They take 900 MB, so they are not dependencies of the
 * workspace: npm would download them for every installation from Git. Checkouts with the same lock file share the folder.
 */
export function installBinaries(): string {
  return install(tested)
}

/** A folder with a lock file, and the programs that it must provide. */
interface Pinned {
  readonly path: string
  readonly servers: Readonly<Record<string, string>>
  readonly tools: readonly string[]
}

const pinned = join(import.meta.dirname, '../binaries')
const tested: Pinned = { path: pinned, servers: serverPackages, tools: ['restate', 'restatectl'] }
const earlier: Pinned = { path: join(pinned, 'earlier'), servers: earlierPackages, tools: [] }

function install(wanted: Pinned): string {
  const lock = createHash('sha256').update(readFileSync(join(wanted.path, 'package-lock.json')))
  const cache = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache')
  const name = `${process.platform}-${process.arch}-${lock.digest('hex').slice(0, 16)}`
  const folder = join(cache, 'restate-preflight-binaries', name)
  if (!existsSync(folder)) installInto(folder, wanted)
  return folder
}

const installTimeoutMs = 600_000

/** The folder appears only when it is complete, so concurrent and interrupted installations are safe. */
function installInto(folder: string, { path, servers, tools }: Pinned): void {
  process.stderr.write(`Installing the Restate binaries into ${folder} …\n`)
  mkdirSync(dirname(folder), { recursive: true })
  const draft = mkdtempSync(`${folder}.draft-`)
  try {
    for (const file of ['package.json', 'package-lock.json']) cpSync(join(path, file), join(draft, file))
    // Like `npm ci`, this installs what the lock file pins. It also accepts a release that lacks the build for another platform.
    execFileSync(
      'npm',
      ['install', '--prefix', draft, '--ignore-scripts', '--no-audit', '--prefer-offline'],
      {
        stdio: ['ignore', 'ignore', 'inherit'],
        timeout: installTimeoutMs,
      },
    )
    for (const owner of Object.values(servers)) platformBinary(draft, owner, 'restate-server')
    for (const program of tools) platformBinary(draft, `@restatedev/${program}`, program)
    renameSync(draft, folder)
  } catch (error) {
    // Another process may have finished first.
    if (!existsSync(folder)) throw error
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
}

/**
 * Each package has an optional dependency with the binary for each platform. It must be resolved from the package, because several
 * versions are installed.
 */
function platformBinary(folder: string, owner: string, program: string): string {
  const fromOwner = createRequire(join(folder, 'node_modules', owner, 'package.json'))
  const platform = `@restatedev/${program}-${process.platform}-${process.arch}`
  const { version } = fromOwner('./package.json') as { readonly version: string }
  try {
    const found = fromOwner(`${platform}/package.json`) as { readonly version: string }
    // If the nested package is missing, another version is found.
    if (found.version !== version) throw new Error(`found version ${found.version}`)
    return fromOwner.resolve(`${platform}/bin/${program}`)
  } catch (cause) {
    throw new Error(
      `${platform}@${version} is not installed. npm skips optional dependencies if there is no build for this platform or the download fails. Check the connection to the registry, and try again.`,
      { cause },
    )
  }
}
