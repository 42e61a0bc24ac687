/**
 * What Restate's CLI would use on this machine. Source: `cli/src/cli_env.rs` of restatedev/restate.
 * @packageDocumentation
 */

import { readFileSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { codeOf, fileProblem } from '@restate-preflight/core/host'
import { decodeText } from '@restate-preflight/core/text'
import { getStaticTOMLValue, ParseError, parseTOML } from 'toml-eslint-parser'
import { readDotenv } from './dotenv.ts'

/** The Admin API and the token that `restate` uses without further arguments. */
export interface RestateCli {
  /** The name of the selected environment. */
  readonly environment: string
  /** Undefined if the environment has none. */
  readonly adminUrl: string | undefined
  /** The token in its files, and the URL that it was stored for. The variable `RESTATE_AUTH_TOKEN` of the process has priority. */
  readonly stored:
    { readonly token: string; readonly url: string | undefined; readonly isLogin: boolean } | undefined
}

/** The variables and the working directory of a process. */
export interface Shell {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly cwd: string
}

/**
 * Reads the variables of the CLI, the nearest `.env` file, and its configuration. `named` is the value of its flag `--environment`.
 * @throws PreflightError RP1048
 */
export const restateCliIn = (shell: Shell, named: string | null = null): RestateCli => {
  const env = variablesIn(shell)
  const folder = resolve(shell.cwd, env['RESTATE_CLI_CONFIG_HOME'] ?? defaultFolder(env))
  const environment =
    named ?? env['RESTATE_ENVIRONMENT'] ?? textOf(join(folder, 'environment'))?.trim() ?? 'local'
  const tables = tablesOf(resolve(shell.cwd, env['RESTATE_CLI_CONFIG'] ?? join(folder, 'config.toml')))
  const table = (name: string): unknown =>
    Object.entries(tables).find(([own]) => own.toLowerCase() === name.toLowerCase())?.[1]
  const builtIn = environment.toLowerCase() === 'local' ? { admin_base_url: localUrl } : {}
  const setting = (...path: readonly string[]): string | undefined =>
    [table('global'), table(environment), builtIn, table('default')]
      .map((part) =>
        path.reduce<unknown>((value, key) => (Object(value) as Record<string, unknown>)[key], part),
      )
      .find((value) => typeof value === 'string')
  const ownUrl = setting('admin_base_url')
  const adminUrl = adminUrlIn(env) ?? ownUrl
  const ofDotenv = env['RESTATE_AUTH_TOKEN']
  const token =
    ofDotenv ??
    setting('bearer_token') ??
    (setting('environment_type') === 'cloud' ? setting('cloud', 'access_token') : undefined)
  const url = ofDotenv === undefined ? (ownUrl ?? adminUrl) : adminUrl
  return {
    environment,
    adminUrl,
    stored:
      token === undefined ? undefined : { token, url, isLogin: token === setting('cloud', 'access_token') },
  }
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

/** Variables of the process have priority over those in `.env`. Empty ones are left out. */
const variablesIn = ({ env, cwd }: Shell): Shell['env'] => {
  const variables = readDotenv(nearestDotenv(cwd) ?? Buffer.alloc(0), env)
  return Object.fromEntries(Object.entries(variables).filter(([, value]) => (value ?? '') !== ''))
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
