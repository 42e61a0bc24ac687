import type { ErrorCode } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import { plainAddress } from '@restate-preflight/core/model'

/** Part of an error text that is stable across versions of Restate, with its meaning. */
export interface ServiceText {
  readonly pattern: RegExp
  readonly code: ErrorCode
}

/**
 * Texts of Restate 1.6 and 1.7. The first match wins. The gRPC code is ignored, because 1.6 uses INTERNAL where 1.7 uses UNAVAILABLE.
 * Errors of a peer come before transport errors, because a forwarded text contains both.
 */
export const serviceTexts: readonly ServiceText[] = [
  { pattern: /has not been provisioned yet/i, code: errorCodes.storeNotProvisioned },
  { pattern: /different cluster: cluster (name|fingerprint) mismatch/i, code: errorCodes.differentCluster },
  { pattern: /cannot serve read-only queries yet/i, code: errorCodes.metadataLeaderNotReady },
  { pattern: /lost leadership/i, code: errorCodes.metadataLeadershipLost },
  { pattern: /not being part of the metadata store cluster/i, code: errorCodes.notStoreMember },
  { pattern: /metadata server is shut down/i, code: errorCodes.metadataServerStopped },
  { pattern: /no known metadata server/i, code: errorCodes.noMetadataServerConfigured },
  { pattern: /svc is not ready yet/i, code: errorCodes.serviceNotReady },
  { pattern: /unknown metadata kind/i, code: errorCodes.notImplemented },
  { pattern: /\btable '[^']*' not found/i, code: errorCodes.notImplemented },
]

/** If the trailer is set, the member knows the leader. Otherwise, it does not. */
export const notLeaderText = /\bnot leader\b/i

/** Transport errors between a node and its peer, as worded by tonic. */
export const peerTexts: readonly ServiceText[] = [
  {
    pattern: /tcp connect error|dns error|connection refused|connect throttled/i,
    code: errorCodes.peerUnreachable,
  },
  {
    pattern:
      /http2 error|h2 protocol error|connection reset|broken pipe|keep-?alive timed out|timeout expired|transport error/i,
    code: errorCodes.peerSilent,
  },
]

/** Whether a peer dropped a query, for example after it hung for a while, or the connection was lost. */
export const isBrokenOff = (warning: string): boolean =>
  /no such scanner|connection (?:lost to|closed)/i.test(warning)

/** The peer in the error of a node: the last address in square brackets. */
export const peerIn = (text: string): string | null => {
  const found = [...text.matchAll(/\[((?:https?:\/\/(?:\[[^\]\s]*\])?|unix:)[^\],\s]+)/g)].at(-1)?.[1]
  return found === undefined ? null : plainAddress(found)
}

/**
 * The services that need a role. A node without the role answers like for an unknown path, with HTTP 404 and text instead of the gRPC
 * code UNIMPLEMENTED.
 */
export const rolesOfServices: Readonly<Record<string, string>> = {
  ClusterCtrlSvc: 'admin',
  MetadataServerSvc: 'metadata-server',
}

/** Errors about the called node, even if a peer reports them. All others are about the peer. */
export const ofTheAsked: ReadonlySet<ErrorCode> = new Set([
  errorCodes.storeNotProvisioned,
  errorCodes.noMetadataServerConfigured,
])

/** The end of an error text. The prefixes of Restate and tonic contain no information. */
export const innermost = (text: string): string =>
  text
    .replace(/^other error: /, '')
    .replace(/^(?:\[[^\]]*\] )*(?:The service is currently unavailable: )?/, '')
