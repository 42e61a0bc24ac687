import { PreflightError } from '@restate-preflight/core'
import {
  hasUnencodedPassword,
  maskAddress,
  maskText,
  unencodedPasswordText,
  withoutCredentials,
} from '@restate-preflight/core/host'

/** An endpoint, with the options that it will be registered with. */
export interface Candidate {
  /** A URL or an ARN, as `parseDeploymentAddress` returns it. It can contain secrets. */
  readonly address: string
  /** The address without secrets. */
  readonly shown: string
  /** Headers that Restate sends to the endpoint. They can contain secrets. */
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** A CA that this machine trusts for the endpoint, in addition to those of Node.js. */
  readonly ca?: Uint8Array | undefined
  readonly useHttp1?: boolean | undefined
  readonly assumeRoleArn?: string | undefined
  /** Set if Restate sends a Google ID token. The default audience is the origin of the address. */
  readonly idToken?:
    { readonly audience?: string | undefined; readonly serviceAccount?: string | undefined } | undefined
  readonly metadata?: Readonly<Record<string, string>> | undefined
  /** Whether the type of a service may change. */
  readonly isBreaking?: boolean | undefined
}

/**
 * Parses a URL or an ARN. Like Restate's CLI, it adds `http://` to a host alone. The URL is not normalized, because Restate compares hosts,
 * ports and paths as they were written.
 * @throws PreflightError RP1050
 */
export const parseDeploymentAddress = (text: string): Pick<Candidate, 'address' | 'shown'> => {
  const written = text.trim()
  if (written.startsWith('arn:')) {
    if (/^arn:[\w-]+:lambda:[\w-]+:\d+:function:[\w.-]+:[\w$.-]+$/.test(written))
      return { address: written, shown: written }
    throw invalid(written, 'an ARN has the form arn:aws:lambda:REGION:ACCOUNT:function:NAME:VERSION')
  }
  const address = /^[a-z][a-z0-9+.-]*:\/\//i.test(written) ? written : `http://${written}`
  if (hasUnencodedPassword(address)) throw invalid(written, unencodedPasswordText)
  const url = /[\s\\]/.test(address) ? null : URL.parse(address)
  if (url === null) throw invalid(written, 'it is not a URL')
  if (url.protocol !== 'http:' && url.protocol !== 'https:')
    throw invalid(written, 'it must start with http://, https:// or arn:')
  return { address, shown: maskAddress(address) }
}

const invalid = (text: string, reason: string): PreflightError => {
  const shown = maskText(withoutCredentials(text).replace(/[?#].*/s, ''))
  return new PreflightError('RP1050', `Invalid deployment address "${shown}": ${reason}.`, { target: shown })
}

/** A text of a server without secrets. Errors repeat the URL, and an endpoint or a proxy can repeat the headers. */
export const maskServerText = (text: string, { address, headers = {} }: Candidate, token = ''): string => {
  const { password = '', search = '' } = URL.parse(address) ?? {}
  const values = Object.values(headers).flatMap((value) => [value, value.replace(/^\w+ /, '')])
  const withoutSent = [token, password, search.slice(1), ...values]
    .filter((secret) => secret.length >= minSecretLength)
    .reduce((hidden, secret) => hidden.replaceAll(secret, '***'), text)
  return maskText(withoutSent)
}

/** Hiding a value such as `1` would only damage the text. */
const minSecretLength = 4
