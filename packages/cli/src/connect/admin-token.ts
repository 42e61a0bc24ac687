/**
 * Which token belongs to an Admin API, for our requests and for the commands that we print.
 * @packageDocumentation
 */

import { resolve } from 'node:path'
import type { Settings } from '@restate-preflight/config'
import { shellWord } from '@restate-preflight/core/host'
import { adminUrlIn, type RestateCli, restateCliIn, type Shell } from './restate-cli.ts'

/** Where the token for a URL is. `environment`: null for a `.env` file. `isAtRisk`: Restate's CLI would send the token of another URL. */
export type TokenSource =
  | { readonly from: 'file'; readonly file: string }
  | { readonly from: 'variable'; readonly token: string }
  | {
      readonly from: 'cli'
      readonly token: string
      readonly environment: string | null
      readonly isLogin: boolean
    }
  | { readonly from: 'none'; readonly isAtRisk: boolean }

/** The variables and the working directory of this process. */
export const ownShell = (): Shell => ({ env: process.env, cwd: process.cwd() })

/**
 * The token for the Admin API in the settings. One that was found from the nodes gets none. `RESTATE_AUTH_TOKEN` belongs to the URL in
 * `RESTATE_ADMIN_URL` or `RESTATE_HOST`; without these, to the URL of the settings, unless they withhold it.
 */
export const tokenSourceOf = (
  {
    adminUrl = null,
    adminTokenFile = null,
    environment: named = null,
    withholdsToken = false,
  }: Partial<Pick<Settings, 'adminUrl' | 'adminTokenFile' | 'environment' | 'withholdsToken'>>,
  shell: Shell,
): TokenSource => {
  if (adminUrl !== null && adminTokenFile !== null) return { from: 'file', file: adminTokenFile }
  const isMeant = (url: string | undefined): boolean =>
    adminUrl !== null && url !== undefined && plain(url) === plain(adminUrl)
  const token = shell.env['RESTATE_AUTH_TOKEN'] ?? ''
  if (token !== '' && (named === null || readable(shell, named)?.ignoresVariable !== true))
    return isMeant(adminUrlIn(shell.env) ?? (withholdsToken ? undefined : (adminUrl ?? undefined)))
      ? { from: 'variable', token }
      : { from: 'none', isAtRisk: true }
  const stored = readable(shell, named)?.stored
  if (stored === undefined) return { from: 'none', isAtRisk: token !== '' }
  return isMeant(stored.url)
    ? { from: 'cli', token: stored.token, environment: stored.environment, isLogin: stored.isLogin }
    : { from: 'none', isAtRisk: true }
}

/**
 * The variables with which `restate` sends this token and no other, also in another shell. They never contain the token. An environment
 * needs the flag instead: since 1.8.2, the CLI ignores a variable that selects one next to `RESTATE_ADMIN_URL`.
 */
export const tokenVariables = (source: TokenSource): readonly string[] => {
  switch (source.from) {
    case 'file':
      // Like `parseToken`, it ignores white space, the word Bearer, and the further bytes of UTF-16.
      return [
        `RESTATE_AUTH_TOKEN="$(LC_ALL=C tr -cd '[:graph:][:space:]' < ${shellWord(resolve(source.file))} | grep -o '[[:graph:]]*' | tail -1)"`,
      ]
    case 'variable':
      // If the variable is not set there, it becomes empty, and the CLI does not fall back on its selected environment.
      return ['RESTATE_AUTH_TOKEN="$RESTATE_AUTH_TOKEN"']
    case 'cli':
      return []
    case 'none':
      return source.isAtRisk ? ['RESTATE_AUTH_TOKEN='] : []
  }
}

/** Whether Restate's CLI would use this Admin API. False if its files cannot be read. */
export const isUrlOfCli = (url: string, shell: Shell): boolean => {
  const ofCli = readable(shell, null)?.adminUrl
  return ofCli !== undefined && plain(ofCli) === plain(url)
}

/** A cluster that the user has named does not depend on the files of another program. */
const readable = (shell: Shell, named: string | null): RestateCli | undefined => {
  try {
    return restateCliIn(shell, named)
  } catch {
    return undefined
  }
}

/** The same for all spellings of a URL. A host alone has the port of the Admin API. */
const plain = (text: string): string => {
  const written = text.trim()
  const url = URL.parse(
    written.includes('://') ? written : `http://${written.replace(/^[^/:]*(?=\/|$)/, '$&:9070')}`,
  )
  return url === null ? written : `${url.origin}${url.pathname.replace(/^\/ui(?:\/.*)?$|\/+$/, '')}`
}
