import { errorRecord, type ErrorCode, type FactDefinition, type Snapshot } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'

/** A way in which a fact cannot be read. */
export interface Fault {
  /** A short description for messages. */
  readonly name: string
  /** Null if the snapshot does not contain the fact. */
  readonly code: ErrorCode | null
  /** Whether a request was sent: a refused connection is an observation, a request that was never sent is not. */
  readonly observed: boolean
}

/** An example of each kind of error that checks may treat differently. `restate-preflight explain CODE` describes them. */
export const faultCatalogue: readonly Fault[] = [
  { name: 'not captured', code: null, observed: false },
  { name: 'not requested', code: errorCodes.nodeSkipped, observed: false },
  { name: 'unreachable from this machine only', code: errorCodes.outOfReach, observed: true },
  { name: 'cut off by the run timeout', code: errorCodes.runTimedOut, observed: false },
  { name: 'interrupted', code: errorCodes.interrupted, observed: false },
  { name: 'behind an untrusted certificate', code: errorCodes.certificateNotTrusted, observed: true },
  { name: 'access denied', code: errorCodes.accessDenied, observed: true },
  { name: 'undecodable', code: errorCodes.replyUndecodable, observed: true },
  { name: 'unreachable', code: errorCodes.connectionRefused, observed: true },
  { name: 'on an unknown host', code: errorCodes.hostNameNotFound, observed: true },
  { name: 'hung', code: errorCodes.noAnswer, observed: true },
  { name: 'not served yet', code: errorCodes.serviceNotReady, observed: true },
]

/** Makes a fact unavailable, for all subjects or for one. */
export const withFault = (
  snapshot: Snapshot,
  fact: FactDefinition<unknown>,
  fault: Fault,
  only?: string,
): Snapshot => {
  if (fault.code === null && only === undefined) {
    const { [fact.id]: _, ...others } = snapshot.facts
    return { ...snapshot, facts: others }
  }
  const present = Object.entries(snapshot.facts[fact.id] ?? {})
  const { takenAt, endedAt } = snapshot
  const faulted = present.flatMap(([subject, value]) => {
    if (only !== undefined && subject !== only) return [[subject, value] as const]
    if (fault.code === null) return []
    const error = errorRecord(fault.code, { target: subject })
    return [[subject, { status: 'unavailable', error, askedAt: takenAt, gaveUpAt: endedAt }] as const]
  })
  return { ...snapshot, facts: { ...snapshot.facts, [fact.id]: Object.fromEntries(faulted) } }
}
