/**
 * What Restate's CLI would use on this machine. Source: `cli/src/cli_env.rs` of restatedev/restate, at v1.8.1 and v1.8.2.
 * @packageDocumentation
 */

import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { PreflightError } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import { codeOf, fileProblem } from '@restate-preflight/core/host'
import { decodeText } from '@restate-preflight/core/text'
import { getStaticTOMLValue, ParseError, parseTOML } from 'toml-eslint-parser'
import { readDotenv } from './dotenv.ts'
import { findCliVersion } from './installed-cli.ts'

/** The Admin API and the token that `restate` uses without further arguments. */
export interface RestateCli {
  /** The name of the selected environment, which the CLI calls a profile since 1.8.2. */
  readonly environment: string
  /** Undefined if the environment has none. */
  readonly adminUrl: string | undefined
  /** The token in its files. */
  readonly stored: StoredToken | undefined
  /** Whether `stored` has priority over the variable `RESTATE_AUTH_TOKEN` of the process. */
  readonly ignoresVariable: boolean
}

interface StoredToken {
  readonly token: string
  /** The URL that the token was stored for. */
  readonly url: string | undefined
  /** Null for a token in a `.env` file. */
  readonly environment: string | null
  readonly isLogin: boolean
}

/** The variables and the working directory of a process. */
export interface Shell {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly cwd: string
}

/**
 * Reads the variables and the files of the CLI. `named` is the value of its flag `--environment`. The rules have changed with 1.8.2, so where
 * they disagree, the version of `restate` on the PATH decides. Without one, the older rules apply, to the names of both.
 * @throws PreflightError RP1048
 */
export const restateCliIn = (shell: Shell, named: string | null = null): RestateCli => {
  const older = (): RestateCli => readLayered(shell, named, selectEnvironment)
  const newer = (): RestateCli => readExclusive(shell, named)
  const agreed = findAgreement(older, newer)
  if (agreed !== undefined) return agreed
  const version = findCliVersion(shell.env)
  if (version === undefined) return readLayered(shell, named, selectProfile)
  return hasAbility(version, 'cli-profiles') ? newer() : older()
}

/**
 * The Admin API that the CLI would use.
 * @throws PreflightError RP1048
 */
export const adminUrlOfCli = (shell: Shell, named: string | null = null): string => {
  const { adminUrl, environment } = restateCliIn(shell, named)
  if (adminUrl !== undefined) return adminUrl
  const problem =
    named === null
      ? `has the environment "${environment}" selected, but no admin_base_url for it`
      : `has no environment "${environment}" with an admin_base_url`
  throw new PreflightError('RP1048', `Restate's CLI ${problem}.`, { target: environment })
}

/** The Admin API that the variables of the CLI name. */
export const adminUrlIn = (env: Shell['env']): string | undefined => {
  const host = env['RESTATE_HOST'] ?? ''
  return (
    env['RESTATE_ADMIN_URL'] ||
    (host === '' ? undefined : `${env['RESTATE_HOST_SCHEME'] || 'http'}://${host}:9070`)
  )
}

const localUrl = 'http://127.0.0.1:9070'

/** A file that cannot be read may only concern the other version. */
const findAgreement = (older: () => RestateCli, newer: () => RestateCli): RestateCli | undefined => {
  try {
    const cli = older()
    return isDeepStrictEqual(cli, newer()) ? cli : undefined
  } catch {
    return undefined
  }
}

/** Before 1.8.2: each variable, also one from the nearest `.env` file, replaces one value of the environment. */
const readLayered = (shell: Shell, named: string | null, select: (files: CliFiles) => string): RestateCli => {
  const files = readFiles(readDotenv(nearestDotenv(shell.cwd) ?? Buffer.alloc(0), shell.env), shell.cwd)
  const own = readEnvironment(files, named ?? select(files))
  const adminUrl = adminUrlIn(files.env) ?? own.adminUrl
  const token = shell.env['RESTATE_AUTH_TOKEN'] ? undefined : files.env['RESTATE_AUTH_TOKEN']
  const stored =
    token === undefined
      ? own.stored && { ...own.stored, url: own.adminUrl ?? adminUrl }
      : { token, url: adminUrl, environment: null, isLogin: false }
  return { ...own, adminUrl, stored }
}

/**
 * Since 1.8.2: the flag, or else the variables, or else the selected profile name the whole server. An empty token counts as a variable.
 * The token of a profile that the variables hide still belongs to the URL of that profile.
 */
const readExclusive = (shell: Shell, named: string | null): RestateCli => {
  const files = readFiles(shell.env, shell.cwd)
  const name = named ?? selectProfile(files)
  const exists = name.toLowerCase() === 'local' || (!isReserved(name) && files.table(name) !== undefined)
  const isSaved = named === null && nameInVariables(files.env) === undefined
  const own: RestateCli =
    exists || isSaved
      ? readEnvironment(files, exists ? name : 'local')
      : { environment: name, adminUrl: undefined, stored: undefined, ignoresVariable: false }
  if (named !== null) return { ...own, ignoresVariable: Boolean(shell.env['RESTATE_AUTH_TOKEN']) }
  const hasOtherVariable = (files.env['RESTATE_INGRESS_URL'] ?? shell.env['RESTATE_AUTH_TOKEN']) !== undefined
  return { ...own, adminUrl: adminUrlIn(files.env) ?? (hasOtherVariable ? localUrl : own.adminUrl) }
}

const isReserved = (name: string): boolean => /^(?:global$|default$|__)/i.test(name)

const selectEnvironment = (files: CliFiles): string =>
  files.env['RESTATE_ENVIRONMENT'] ?? readSavedName(files)

const selectProfile = (files: CliFiles): string =>
  nameInVariables(files.env) ?? (findText(files.table('global'), ['profile'])?.trim() || readSavedName(files))

const nameInVariables = (env: Shell['env']): string | undefined =>
  env['RESTATE_PROFILE'] ?? env['RESTATE_ENVIRONMENT']

const readSavedName = ({ folder }: CliFiles): string => textOf(join(folder, 'environment'))?.trim() ?? 'local'

/** The values in the configuration alone. Since 1.8.2, each user of Restate Cloud has a token. */
const readEnvironment = ({ table }: CliFiles, environment: string): RestateCli => {
  const builtIn = environment.toLowerCase() === 'local' ? { admin_base_url: localUrl } : {}
  const setting = (...path: readonly string[]): string | undefined =>
    [table('global'), table(environment), builtIn, table('default')]
      .map((part) => findText(part, path))
      .find((value) => value !== undefined)
  const user = setting('cloud', 'user_id')
  const login = setting('cloud', ...(user === undefined ? [] : ['users', user]), 'access_token')
  const token = setting('bearer_token') ?? (setting('environment_type') === 'cloud' ? login : undefined)
  const adminUrl = setting('admin_base_url')
  return {
    environment,
    adminUrl,
    stored: token === undefined ? undefined : { token, url: adminUrl, environment, isLogin: token === login },
    ignoresVariable: false,
  }
}

const findText = (table: unknown, path: readonly string[]): string | undefined => {
  const found = path.reduce((value, key) => (Object(value) as Record<string, unknown>)[key], table)
  return typeof found === 'string' ? found : undefined
}

interface CliFiles {
  /** Without empty variables. */
  readonly env: Shell['env']
  readonly folder: string
  readonly table: (name: string) => unknown
}

const readFiles = (variables: Shell['env'], cwd: string): CliFiles => {
  const env = Object.fromEntries(Object.entries(variables).filter(([, value]) => (value ?? '') !== ''))
  const folder = resolve(cwd, env['RESTATE_CLI_CONFIG_HOME'] ?? defaultFolder(env))
  const tables = Object.entries(
    tablesOf(resolve(cwd, env['RESTATE_CLI_CONFIG'] ?? join(folder, 'config.toml'))),
  )
  return {
    env,
    folder,
    table: (name) => tables.find(([own]) => own.toLowerCase() === name.toLowerCase())?.[1],
  }
}

/** The CLI ignores a `.env` file that it cannot read. */
const nearestDotenv = (folder: string): Buffer | undefined => {
  try {
    const bytes = bytesOf(join(folder, '.env'))
    if (bytes !== undefined) return bytes
    return dirname(folder) === folder ? undefined : nearestDotenv(dirname(folder))
  } catch {
    return undefined
  }
}

const defaultFolder = (env: Shell['env']): string =>
  process.platform === 'win32'
    ? join(env['LOCALAPPDATA'] ?? homedir(), 'Restate')
    : join(env['HOME'] ?? homedir(), '.config', 'restate')

/** Errors of the parser quote the file, which has tokens. So only the line is reported. */
const tablesOf = (file: string): Readonly<Record<string, unknown>> => {
  try {
    return getStaticTOMLValue(parseTOML(textOf(file) ?? '', { tomlVersion: '1.1' }))
  } catch (error) {
    throw error instanceof ParseError ? unusable(file, `invalid TOML in line ${error.lineNumber}`) : error
  }
}

const textOf = (file: string): string | undefined => {
  const bytes = bytesOf(file)
  return bytes && decodeText(bytes)
}

const maxBytes = 1_048_576

/** Undefined if there is no such file. */
const bytesOf = (file: string): Buffer | undefined => {
  try {
    const status = statSync(file)
    if (!status.isFile()) return undefined
    if (status.size <= maxBytes) return readFileSync(file)
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(codeOf(error))) return undefined
    throw unusable(file, fileProblem(error))
  }
  throw unusable(file, 'it is larger than 1 MiB')
}

const unusable = (file: string, reason: string): PreflightError =>
  new PreflightError(
    'RP1048',
    `Cannot read ${file}, which selects the cluster for Restate's CLI: ${reason}.`,
    {
      target: file,
    },
  )
