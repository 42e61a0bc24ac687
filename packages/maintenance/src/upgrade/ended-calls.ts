import { type ErrorRecord, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { errorCodes, factOf, storedCalls } from '@restate-preflight/core/host'
import { releasesAhead } from './path.ts'

/** The newest service protocol whose open calls this upgrade ends; null if it ends none. */
export const endedProtocol = (snapshot: Snapshot, to: string): number | null => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const ahead = configuration === undefined ? [] : releasesAhead(configuration, to)
  return ahead.findLast(({ endsProtocol }) => endsProtocol !== undefined)?.endsProtocol ?? null
}

/** False if the deployments were read, and none of them can run a call with this protocol or an older one. */
export const mayHaveEndedCalls = (snapshot: Snapshot, protocol: number): boolean =>
  valueOf(snapshot, facts.deployments)?.some(({ minProtocol }) => minProtocol <= protocol) ?? true

/** Null unless this upgrade ends certain calls, and it could not be read whether there are any. */
export const findUnreadCalls = (
  snapshot: Snapshot,
  to: string,
): { readonly protocol: number; readonly because: string } | null => {
  const protocol = endedProtocol(snapshot, to)
  const calls = factOf(snapshot, storedCalls)
  if (protocol === null || calls.status === 'collected' || !mayHaveEndedCalls(snapshot, protocol)) return null
  const because = `Restate ${to} ends open calls with service protocol ${protocol} or older, and the calls could not be read: ${whyUncounted(calls.error)}`
  return { protocol, because }
}

/** Why the calls were not counted, as a clause. Saved snapshots never have them. */
export const whyUncounted = ({ code, message }: ErrorRecord): string =>
  code === errorCodes.notInSnapshot ? 'the snapshot does not contain them' : message
