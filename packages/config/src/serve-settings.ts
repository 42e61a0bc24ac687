import { resolve } from 'node:path'
import { PreflightError, type Severity } from '@restate-preflight/core'
import { type AlertFormat, fileProblem } from '@restate-preflight/core/host'
import type { Environment } from './config-search.ts'
import { parseDuration } from './duration.ts'
import { decodeText } from '@restate-preflight/core/text'
import { readAtMost } from './file/read-file.ts'
import { isLabel } from './label.ts'
import { isLoopback, type Listen, parseListen } from './listen.ts'
import type { LoadedConfig } from './load-config.ts'
import { defaultInterval } from './schedules/merge-schedules.ts'

/** The effective settings of `serve`. */
export interface ServeSettings {
  /** The value of `--interval`, a valid duration. */
  readonly interval?: string | undefined
  readonly listen: Listen
  /** Null if the gRPC health service is not served. */
  readonly grpc: Listen | null
  /** The token that requests need; null if they need none. */
  readonly token: string | null
  /** Absolute paths of PEM files. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string }
  readonly alerts: readonly Webhook[]
  /** The address of the dashboard in links, without a slash at its end; null for the one that it listens on. */
  readonly url: string | null
  /** The URL that is called after each round; null if there is none. */
  readonly heartbeat: string | null
  /** With a shared database, this process checks the clusters with one of these labels, and those without a label. */
  readonly labels: readonly string[]
}

/** A receiver of alerts. */
export interface Webhook {
  readonly url: string
  readonly format: AlertFormat
  readonly headers: Readonly<Record<string, string>>
  /** Null for all clusters. */
  readonly clusters: readonly string[] | null
  readonly minSeverity: Severity
}

/** The defaults, as they would be written in a configuration. */
export const serveDefaults = { interval: defaultInterval, listen: '127.0.0.1:9122' } as const

export interface ServeFlags {
  readonly interval?: string | undefined
  readonly listen?: string | undefined
  readonly label?: readonly string[] | undefined
}

/**
 * Determines the settings of `serve` from flags, environment and configuration.
 * @throws PreflightError RP1004 for variables that are not set, RP1007 for flags, RP1201 if the token cannot be read, RP1024 if other
 * machines could connect without a token or client certificate.
 */
export const serveSettings = (
  { config: { serve = {} }, directory, unset }: LoadedConfig,
  flags: ServeFlags,
  env: Environment,
): ServeSettings => {
  const refusal = unset?.get('serve')
  if (refusal !== undefined) throw refusal
  const at = (path: string) => resolve(directory, path)
  const token =
    env['RESTATE_PREFLIGHT_TOKEN']?.trim() || (serve.tokenFile && tokenIn(at(serve.tokenFile))) || null
  if (flags.interval !== undefined) valid('--interval', flags.interval, parseDuration, defaultInterval)
  const settings: ServeSettings = {
    interval: flags.interval,
    listen: valid(
      '--listen',
      flags.listen ?? serve.listen ?? serveDefaults.listen,
      parseListen,
      '127.0.0.1:9122',
    ),
    grpc: serve.grpc === undefined ? null : valid('serve.grpc', serve.grpc, parseListen, '127.0.0.1:9123'),
    token,
    tls: Object.fromEntries(Object.entries(serve.tls ?? {}).map(([name, path]) => [name, at(path)])),
    alerts: (serve.alerts ?? []).map((alert) => ({
      url: alert.url,
      format: alert.format ?? 'json',
      headers: alert.headers ?? {},
      clusters: alert.clusters ?? null,
      minSeverity: alert.minSeverity ?? 'info',
    })),
    url: serve.url?.replace(/\/+$/u, '') ?? null,
    heartbeat: serve.heartbeat ?? null,
    labels: (flags.label ?? [])
      .flatMap((list) => list.split(','))
      .map((label) => valid('--label', label.trim(), (text) => (isLabel(text) ? text : null), 'eu-west')),
  }
  refuseUnprotected(settings)
  return settings
}

/** The configuration has been validated, so only flags can be invalid. */
const valid = <T>(name: string, text: string, parse: (text: string) => T | null, example: string): T => {
  const value = parse(text)
  if (value !== null) return value
  throw new PreflightError(
    'RP1007',
    `Invalid value for ${name}: "${text}". Use a value such as ${example}.`,
    {
      target: name,
    },
  )
}

/** Node.js accepts no larger headers. */
const maxTokenBytes = 16 << 10

const tokenIn = (file: string): string => {
  const refuse = (reason: string, cause?: unknown) =>
    new PreflightError('RP1201', `serve.tokenFile ${file}: ${reason}`, { target: file, cause })
  let bytes: Buffer | null
  try {
    bytes = readAtMost(file, maxTokenBytes)
  } catch (cause) {
    throw refuse(fileProblem(cause), cause)
  }
  if (bytes === null) throw refuse('the file exceeds the limit of 16 KiB')
  const text = decodeText(bytes).trim()
  if (text === '') throw refuse('the file is empty')
  return text
}

const refuseUnprotected = ({ listen, grpc, token, tls }: ServeSettings): void => {
  const open = [listen, ...(grpc === null ? [] : [grpc])].find(({ host }) => !isLoopback(host))
  if (open === undefined || token !== null || tls.ca !== undefined) return
  const address = `${open.host}:${open.port}`
  throw new PreflightError(
    'RP1024',
    `Other machines can connect to ${address}, but neither a token nor a client certificate is required.`,
    {
      target: address,
    },
  )
}
