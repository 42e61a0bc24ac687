import { errorRecord, type ErrorCode, type ErrorRecord } from '@restate-preflight/core'
import { errorCodes, maskText } from '@restate-preflight/core/host'
import { plainAddress } from '@restate-preflight/core/model'
import {
  innermost,
  notLeaderText,
  ofTheAsked,
  peerIn,
  peerTexts,
  rolesOfServices,
  serviceTexts,
} from './services.ts'

/** A failed call on an open connection, as reported by grpc-js. */
export interface CallFailure {
  /** The address that was called. */
  readonly url: string
  /** `NodeCtlSvc/GetIdent`. */
  readonly method: string
  /** The gRPC status code. */
  readonly status: number
  readonly details: string
  /** The metadata leader in the trailer of a member that is not the leader; null if there is none. */
  readonly leader: string | null
  /** The content type of the response; null if there was no response. */
  readonly contentType: string | null
  /** How long the call waited for the answer. */
  readonly waitedMs: number
}

/** The content type of a response without one, such as those of the admin port. */
export const noContentType = 'no content type'

/** Maps a failed call to an error of the catalogue. Pure. */
export const classifyCall = (raw: CallFailure): ErrorRecord => {
  const failure = { ...raw, details: maskText(raw.details) }
  const { code, target, message } = meaningOf(failure)
  const name = statusNames[failure.status] ?? String(failure.status)
  const peer = peerIn(failure.details)
  return errorRecord(code, {
    target: target ?? failure.url,
    message,
    layers: [
      failure.url,
      failure.method,
      `gRPC ${name}`,
      ...(failure.details === '' ? [] : [failure.details]),
    ],
    grpcStatus: name,
    ...(peer === null ? {} : { peer }),
  })
}

interface Meaning {
  readonly code: ErrorCode
  readonly message: string
  readonly target?: string
}

const meaningOf = (failure: CallFailure): Meaning =>
  // A web page can look like a gRPC message, but its headers do not.
  (failure.contentType?.startsWith('application/grpc') === true
    ? (serviceMeaning(failure) ?? statusMeaning(failure))
    : foreignMeaning(failure)) ?? {
    code: errorCodes.grpcError,
    message: `${failure.url}: ${failure.details}`,
  }

/** The meaning of a response that is not gRPC, or of no response. */
const foreignMeaning = (failure: CallFailure): Meaning | null => {
  const { url, method, status, details, contentType } = failure
  if (ours.has(status)) return statusMeaning(failure)
  const [service = ''] = method.split('/')
  const role = rolesOfServices[service]
  // grpc-js reports HTTP 404 as UNIMPLEMENTED.
  if (role !== undefined && status === codes.unimplemented)
    return {
      code: errorCodes.notImplemented,
      message: `${url} does not provide ${service}, because it does not have the role ${role}`,
    }
  if (contentType !== null)
    return { code: errorCodes.notFabricPort, message: `${url} ${foreignAnswer(contentType, details)}` }
  return status === codes.internal
    ? { code: errorCodes.http2Failed, message: `${url}: ${details}` }
    : {
        code: errorCodes.connectionClosed,
        message: `${url} closed the connection before it answered ${method}`,
      }
}

/** `answers with HTTP 404 instead of gRPC`. grpc-js reports the HTTP status only as text, and only if it is an error. */
const foreignAnswer = (contentType: string, details: string): string => {
  const status = /HTTP status code (\d+)/.exec(details)?.[1]
  if (contentType === noContentType)
    return status === undefined ? 'does not answer with gRPC' : `answers with HTTP ${status} instead of gRPC`
  return `answers with ${status === undefined ? contentType : `HTTP ${status} (${contentType})`} instead of gRPC`
}

/** The meaning of an error text of Restate, independent of its gRPC code. */
const serviceMeaning = ({ url, details, leader, status }: CallFailure): Meaning | null => {
  const peer = peerIn(details)
  const through = peer === null || peer === url ? url : `${peer} (through ${url})`
  const target = peer ?? url
  if (notLeaderText.test(details)) {
    return leader === null
      ? { code: errorCodes.noMetadataLeader, target, message: `${through} does not know a metadata leader` }
      : {
          code: errorCodes.notMetadataLeader,
          target,
          message: `${through} is not the metadata leader; the leader is ${namedIn(leader)}`,
        }
  }
  const known = serviceTexts.find(({ pattern }) => pattern.test(details))
  if (known !== undefined) {
    return {
      code: known.code,
      target: ofTheAsked.has(known.code) ? url : target,
      message: `${through} reports: ${shortened(innermost(details))}`,
    }
  }
  if (peer === null) return null
  const transport = peerTexts.find(({ pattern }) => pattern.test(details))
  if (transport !== undefined) {
    const verb = transport.code === errorCodes.peerUnreachable ? 'cannot reach' : 'gets no answer from'
    return { code: transport.code, target: peer, message: `${url} ${verb} ${peer}` }
  }
  return status === 4 ? null : { code: errorCodes.restateError, message: `${url}: ${shortened(details)}` }
}

/** Parses `{"node_id":1,"address":"http://10.0.0.1:5122/"}`. */
const namedIn = (leader: string): string => {
  const id = /"node_id":\s*(\d{1,10})\b/.exec(leader)?.[1]
  const address = /"address":\s*"([^"\s]{1,300})"/.exec(leader)?.[1]
  const named = [
    ...(id === undefined ? [] : [`N${id}`]),
    ...(address === undefined ? [] : [`at ${plainAddress(address)}`]),
  ]
  return named.length === 0 ? 'another' : named.join(' ')
}

const statusMeaning = ({ url, method, status, details, waitedMs }: CallFailure): Meaning | null => {
  // The ingress port answers like this since 1.8.
  if (status === codes.unimplemented && onEveryFabricPort.has(method)) {
    return {
      code: errorCodes.notFabricPort,
      message: `${url} answers with gRPC, but not as the fabric port of a Restate node`,
    }
  }
  // grpc-js has no specific code for this.
  const [isTooLarge, maxBytes] =
    /received message larger than max(?: \(\d+ vs\.? (\d+)\))?/i.exec(details) ?? []
  if (isTooLarge !== undefined) {
    const limit = maxBytes === undefined ? 'the size limit' : `the limit of ${Number(maxBytes) / 2 ** 20} MiB`
    return { code: errorCodes.replyTooLarge, message: `the reply of ${url} to ${method} exceeds ${limit}` }
  }
  // The server also applies our deadline, and may be faster.
  const code = /timeout expired/i.test(details) ? errorCodes.noAnswer : statusCodes[status]
  if (code === undefined) return null
  return {
    code,
    message:
      code === errorCodes.noAnswer
        ? `${url} accepted ${method} but did not answer within ${Math.round(waitedMs)} ms`
        : `${url} ${method}: ${shortened(details)}`,
  }
}

const onEveryFabricPort: ReadonlySet<string> = new Set(['NodeCtlSvc/GetIdent', 'MetadataProxySvc/Get'])

/** gRPC status codes with special handling. */
const codes = { deadlineExceeded: 4, outOfRange: 11, unimplemented: 12, internal: 13 } as const

/** Codes with which this client ends a call itself. */
const ours: ReadonlySet<number> = new Set([codes.deadlineExceeded, codes.outOfRange])

/** The meaning of a gRPC code if no text matches. */
const statusCodes: Readonly<Record<number, ErrorCode>> = {
  1: errorCodes.callCancelled,
  2: errorCodes.restateError,
  3: errorCodes.restateError,
  4: errorCodes.noAnswer,
  5: errorCodes.restateError,
  6: errorCodes.restateError,
  7: errorCodes.accessDenied,
  8: errorCodes.tooManyRequests,
  9: errorCodes.restateError,
  11: errorCodes.replyTooLarge,
  12: errorCodes.notImplemented,
  13: errorCodes.restateError,
  14: errorCodes.restateError,
  16: errorCodes.accessDenied,
}

const statusNames: Readonly<Record<number, string>> = {
  1: 'CANCELLED',
  2: 'UNKNOWN',
  3: 'INVALID_ARGUMENT',
  4: 'DEADLINE_EXCEEDED',
  5: 'NOT_FOUND',
  6: 'ALREADY_EXISTS',
  7: 'PERMISSION_DENIED',
  8: 'RESOURCE_EXHAUSTED',
  9: 'FAILED_PRECONDITION',
  10: 'ABORTED',
  11: 'OUT_OF_RANGE',
  12: 'UNIMPLEMENTED',
  13: 'INTERNAL',
  14: 'UNAVAILABLE',
  15: 'DATA_LOSS',
  16: 'UNAUTHENTICATED',
}

const shortened = (text: string): string => (text.length <= 300 ? text : `${text.slice(0, 299)}…`)
