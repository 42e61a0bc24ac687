import { errorRecord, type ErrorCode, type ErrorRecord } from '@restate-preflight/core'
import { codeOf, errorCodes, messageOf, formatUtcSecond } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'

/** The stage of a connection attempt. */
export type ConnectionStage = 'dns' | 'tcp' | 'socket' | 'tls' | 'http2'

/** The result of connecting to a node layer by layer. */
export interface Diagnosis {
  /** The layer that failed. */
  readonly stage: ConnectionStage
  /** The layers that worked, as text, outermost first. */
  readonly passed: readonly string[]
  readonly obstacle: Obstacle
  /** The IP address that was tried; undefined for a socket, or if the name could not be resolved. */
  readonly ip?: string | undefined
  /** The certificate of the node, if it is valid and the connection uses TLS. */
  readonly certificate?: SeenCertificate
}

/** A certificate that a server presented. */
export interface SeenCertificate {
  readonly validFrom: Instant
  readonly validTo: Instant
  /** For example `DNS:n1.example, IP Address:10.0.0.1`. */
  readonly hosts: string
  /** The common name of the authority. */
  readonly issuer: string
}

export type Obstacle =
  /** The layer did not answer in time. */
  | { readonly kind: 'silence'; readonly waitedMs: number }
  /** The operating system, OpenSSL or the resolver returned an error code. */
  | {
      readonly kind: 'error'
      readonly code: string
      readonly text: string
      /** The certificate that is not valid. */
      readonly certificate?: SeenCertificate
    }
  | { readonly kind: 'closed' }
  /** The answer belongs to another protocol. */
  | { readonly kind: 'answered-as'; readonly protocol: 'http1' | 'tls' | 'plaintext' | 'other' }
  /** All layers work now, so the problem was temporary. */
  | { readonly kind: 'none' }

/** The error of the catalogue for a failed connection. */
export const classifyConnection = (url: string, diagnosis: Diagnosis): ErrorRecord => {
  const { code, what } = explanationOf(diagnosis)
  const failedLayer = `${stageNames[diagnosis.stage]}: ${what}`
  return errorRecord(code, {
    target: url,
    message: `${url}: ${what}`,
    layers: [url, ...diagnosis.passed, failedLayer],
    failedLayer,
  })
}

/** The diagnosis for an error of an HTTP client. Only its code shows the layer that failed. */
export const diagnosisOf = (error: unknown): Diagnosis => {
  const code = codeOf(error)
  return { stage: stageOf(code), passed: [], obstacle: { kind: 'error', code, text: messageOf(error) } }
}

const stageOf = (code: string): ConnectionStage => {
  if (/ENOTFOUND|ENODATA|EAI_/.test(code)) return 'dns'
  return /TLS|SSL|CERT|ISSUER|SIGN|INVALID_CA|EPROTO/.test(code) ? 'tls' : 'tcp'
}

const stageNames: Readonly<Record<ConnectionStage, string>> = {
  dns: 'DNS',
  tcp: 'TCP',
  socket: 'Unix socket',
  tls: 'TLS',
  http2: 'HTTP/2',
}

interface Explanation {
  readonly code: ErrorCode
  readonly what: string
}

const explanationOf = ({ stage, obstacle }: Diagnosis): Explanation => {
  switch (obstacle.kind) {
    case 'silence':
      return silence(stage, obstacle.waitedMs)
    case 'error':
      return fromCode(stage, obstacle)
    case 'closed':
      return { code: errorCodes.connectionClosed, what: 'the peer closed the connection before it answered' }
    case 'answered-as':
      return foreign[obstacle.protocol]
    case 'none':
      return { code: errorCodes.http2Failed, what: 'the HTTP/2 connection was not established in time' }
  }
}

const silence = (stage: ConnectionStage, waitedMs: number): Explanation => {
  const ms = Math.round(waitedMs)
  if (stage === 'dns')
    return { code: errorCodes.dnsDidNotAnswer, what: `the DNS server did not answer within ${ms} ms` }
  if (stage === 'tcp' || stage === 'socket')
    return { code: errorCodes.connectionTimedOut, what: `no connection within ${ms} ms` }
  return { code: errorCodes.noAnswer, what: `it accepted the connection but did not answer within ${ms} ms` }
}

const foreign: Readonly<Record<'http1' | 'tls' | 'plaintext' | 'other', Explanation>> = {
  http1: { code: errorCodes.notHttp2, what: 'it supports HTTP/1, but not HTTP/2' },
  other: { code: errorCodes.notHttp2, what: 'it does not support HTTP/2' },
  tls: { code: errorCodes.plaintextForTlsPort, what: 'it requires TLS, but the address starts with http://' },
  plaintext: {
    code: errorCodes.tlsForPlaintextPort,
    what: 'it does not use TLS, but the address starts with https://',
  },
}

type ErrorObstacle = Extract<Obstacle, { readonly kind: 'error' }>

const fromCode = (stage: ConnectionStage, { code, text, certificate }: ErrorObstacle): Explanation => {
  const known = codes.find(({ pattern }) => pattern.test(code) || pattern.test(text))
  if (known !== undefined) {
    const detail = certificate === undefined ? undefined : certificateDetails[known.code]?.(certificate)
    return { code: known.code, what: `${known.what} (${code})${detail === undefined ? '' : `: ${detail}`}` }
  }
  if (stage === 'dns') return { code: errorCodes.dnsDidNotAnswer, what: `the DNS server failed: ${text}` }
  if (stage === 'tls')
    return { code: errorCodes.certificateNotTrusted, what: `the TLS handshake failed: ${text}` }
  return {
    code: stage === 'tcp' || stage === 'socket' ? errorCodes.hostUnreachable : errorCodes.connectionClosed,
    what: text,
  }
}

/** What is needed to fix the certificate. */
const certificateDetails: { readonly [Code in ErrorCode]?: (certificate: SeenCertificate) => string } = {
  RP2202: ({ issuer }) => `it was issued by "${issuer.slice(0, 100)}"`,
  RP2203: ({ hosts }) =>
    hosts === '' ? 'it names no host' : `it is for "${hosts.replaceAll('"', '').slice(0, 200)}"`,
  RP2204: ({ validFrom, validTo }) =>
    `it is valid from ${formatUtcSecond(validFrom)} to ${formatUtcSecond(validTo)}`,
}

const codes: readonly (Explanation & { readonly pattern: RegExp })[] = [
  { pattern: /ENOTFOUND|ENODATA/, code: errorCodes.hostNameNotFound, what: 'host name not found' },
  {
    pattern: /EAI_AGAIN|EAI_FAIL|ESERVFAIL|ETIMEOUT\b/,
    code: errorCodes.dnsDidNotAnswer,
    what: 'the DNS server did not answer',
  },
  { pattern: /ENOENT/, code: errorCodes.hostUnreachable, what: 'there is no such socket on this machine' },
  { pattern: /EACCES|EPERM/, code: errorCodes.hostUnreachable, what: 'this user may not open the socket' },
  { pattern: /ECONNREFUSED/, code: errorCodes.connectionRefused, what: 'connection refused' },
  {
    pattern: /EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|ENETDOWN|EADDRNOTAVAIL/,
    code: errorCodes.hostUnreachable,
    what: 'host unreachable',
  },
  { pattern: /ETIMEDOUT/, code: errorCodes.connectionTimedOut, what: 'connection timed out' },
  {
    pattern:
      /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST|BAD_RECORD_TYPE|wrong version number|packet length too long/,
    code: errorCodes.tlsForPlaintextPort,
    what: 'it does not use TLS, but the address starts with https://',
  },
  {
    pattern: /ERR_TLS_CERT_ALTNAME_INVALID/,
    code: errorCodes.certificateForAnotherHost,
    what: 'the certificate is for another host',
  },
  {
    pattern: /CERT_HAS_EXPIRED|CERT_NOT_YET_VALID/,
    code: errorCodes.certificateOutOfDate,
    what: 'the certificate is not valid at this time',
  },
  {
    pattern: /ALERT_CERTIFICATE_EXPIRED/,
    code: errorCodes.clientCertificateRejected,
    what: 'the client certificate has expired',
  },
  {
    pattern: /ALERT_BAD_CERTIFICATE|ALERT_UNKNOWN_CA|ALERT_CERTIFICATE_UNKNOWN/,
    code: errorCodes.clientCertificateRejected,
    what: 'it does not trust the client certificate',
  },
  {
    pattern: /ALERT_CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE/,
    code: errorCodes.clientCertificateRejected,
    what: 'it requires a trusted client certificate',
  },
  {
    pattern:
      /SELF_SIGNED|UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER|CERT_UNTRUSTED|INVALID_CA|CERT_SIGNATURE_FAILURE/,
    code: errorCodes.certificateNotTrusted,
    what: 'the certificate is not trusted',
  },
  {
    pattern: /ECONNRESET|EPIPE|ECONNABORTED/,
    code: errorCodes.connectionClosed,
    what: 'the peer closed the connection',
  },
]
