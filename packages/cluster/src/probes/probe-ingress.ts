import { setTimeout as delay } from 'node:timers/promises'
import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import { errorCodes, type Passage } from '@restate-preflight/core/host'
import type { IngressProbes } from '@restate-preflight/core/model'
import { createLimiter } from '../transport/limiter.ts'
import type { Meter } from '../transport/meter.ts'
import { endOfRun } from '../transport/session.ts'
import type { Address } from '../address.ts'
import type { IngressClient, IngressResponse } from './ingress-client.ts'
import { invocationIdFor } from './invocation-id.ts'
import {
  rateLimitPauseMs,
  isLimit,
  mayBeLimit,
  type Probe,
  repeatSlowly,
  type Result,
} from './slow-probes.ts'

/** An open ingress, and what all its requests share. */
export interface Ingress {
  readonly client: IngressClient
  readonly address: Address
  readonly passage?: Passage<AbortSignal> | undefined
  /** Whether the user has named it. */
  readonly isConfigured?: boolean
  /** See `IngressOptions`. */
  readonly confirmMs?: number | undefined
  /** How long the first request took, including its connection. */
  readonly greetingMs?: number
  /** Each request adds its response. */
  readonly responses: IngressResponse[]
  readonly meter: Meter
  readonly signal: AbortSignal
}

/** What an ingress has shown. */
export type Results = Pick<IngressProbes, 'answered' | 'unanswered' | 'refusedWith' | 'isSilent' | 'error'>

/**
 * Null if a server accepts requests at the address, or else the refusal or the reason. The ingress answers this request by itself, so
 * silence here is not caused by a partition.
 */
export const greet = async (ingress: Ingress): Promise<Results | null> => {
  let response = await ask(ingress, '/restate/health')
  // Earlier probes may have used up the limit of a proxy.
  if (mayHaveProxy(ingress) && mayBeLimit(response)) {
    await pause(ingress, rateLimitPauseMs)
    response = await ask(ingress, '/restate/health')
  }
  // A proxy may forward only the path of the probes.
  if (response.kind === 'response') return response.status < 500 ? null : refused(response.status)
  const cause = await causeInPassage(ingress)
  return response.kind === 'silent' && cause === undefined
    ? { answered: [], unanswered: [], isSilent: true, error: null }
    : withoutResults(cause ?? errorOf(response, ingress))
}

/** The ports of the nodes are asked directly, so a refusal there is that of Restate. */
const mayHaveProxy = ({ isConfigured = false }: Pick<Ingress, 'isConfigured'>): boolean => isConfigured

/** What a proxy has refused in this read, which no later answer undoes. */
export const listProxyRefusals = (ingress: Ingress): Pick<IngressProbes, 'refusals'> => {
  const { responses } = ingress
  const refusals = responses.filter(mayBeLimit)
  const last = refusals.at(-1)
  if (last?.kind !== 'response' || !mayHaveProxy(ingress)) return {}
  return { refusals: { status: last.status, count: refusals.length, requests: responses.length } }
}

export const withoutResults = (error: ErrorRecord): Results => ({ answered: [], unanswered: [], error })

const refused = (status: number): Results => ({
  answered: [],
  unanswered: [],
  refusedWith: status,
  error: null,
})

const tooManyRequests = 429

/** Number of connections to an ingress while probes are answered. */
const lanes = 4
/** A probe that waits this long gives its place to the next one, so that unanswered probes wait at the same time. */
const turnMs = 20
/** Through a port-forward, answers take longer, and each further connection is a request to Kubernetes. */
const forwardedTurnMs = 300

const maxTurnsAtOnce = 8

/**
 * From a distance, no probe is answered within its turn, so the turns only delay the last probe. Several turns then start together. The
 * probes per second stay the same. A proxy may limit bursts, so it always gets single turns.
 */
export const choosePace = (
  ingress: Pick<Ingress, 'passage' | 'isConfigured' | 'greetingMs'>,
): { readonly lanes: number; readonly turnMs: number } => {
  if (ingress.passage?.isForwarded === true) return { lanes, turnMs: forwardedTurnMs }
  if (mayHaveProxy(ingress)) return { lanes, turnMs }
  const turns = Math.min(Math.max(Math.floor((ingress.greetingMs ?? 0) / turnMs), 1), maxTurnsAtOnce)
  return { lanes: lanes * turns, turnMs: turnMs * turns }
}

/** Tries partitions through an ingress. `keys` are partition keys by partition ID. */
export const probeThrough = async (ingress: Ingress, keys: ReadonlyMap<number, bigint>): Promise<Results> => {
  const probe = async (id: number): Promise<Probe> => {
    // Never `/attach`, which appends a command to the log even for an unknown ID.
    const response = await ask(ingress, `/restate/invocation/${invocationIdFor(keys.get(id) ?? 0n)}/output`)
    return { id, response, result: resultOf(response) }
  }
  const pace = choosePace(ingress)
  const limiter = createLimiter(pace.lanes)
  const burst = await Promise.all(
    [...keys.keys()].map((id) =>
      limiter.run((leave) => {
        const yielding = setTimeout(leave, pace.turnMs)
        return probe(id).finally(() => clearTimeout(yielding))
      }),
    ),
  )
  const { probes: results, refusedWith } = mayHaveProxy(ingress)
    ? await repeatSlowly(
        burst,
        (pauseMs, id) => pause(ingress, pauseMs).then(() => probe(id)),
        ingress.confirmMs,
      )
    : { probes: burst }
  // If some probes get through, the limit of a proxy may only have been reached by the others.
  if (results.length > 0 && results.every(({ response }) => isLimit(response)))
    return refused(tooManyRequests)
  const idsWith = (wanted: Result) => results.filter(({ result }) => result === wanted).map(({ id }) => id)
  if (refusedWith !== undefined) return { ...refused(refusedWith), answered: idsWith('answered') }
  const unclear = results.find(({ result }) => result === 'unclear')
  const cause = results.every(({ response }) => response.kind === 'response')
    ? undefined
    : await causeInPassage(ingress)
  if (cause !== undefined) return { answered: idsWith('answered'), unanswered: [], error: cause }
  return {
    answered: idsWith('answered'),
    unanswered: idsWith('unanswered'),
    error: unclear === undefined ? null : errorOf(unclear.response, ingress),
  }
}

/** If the passage has failed, silence shows nothing about the cluster. */
const causeInPassage = async ({ passage, address, signal }: Ingress): Promise<ErrorRecord | undefined> => {
  const cause = signal.aborted ? undefined : await passage?.causeOfFailure(signal)
  return cause && notReached(cause, address)
}

/** The error if a gateway does not lead to an ingress. */
export const notReached = ({ message }: ErrorRecord, { url }: Address): ErrorRecord =>
  errorRecord('RP2401', { target: url, message })

const pause = ({ signal }: Ingress, ms: number): Promise<void> =>
  delay(ms, undefined, { signal }).catch(() => undefined)

const ask = async ({ client, meter, responses }: Ingress, path: string): Promise<IngressResponse> => {
  const response = await client.get(path)
  responses.push(response)
  if (response.kind !== 'closed') meter.sent('local-read')
  if (response.kind === 'response') meter.received(response.body.length)
  return response
}

/** An ingress that cannot reach the leader retries without end. A proxy in front of it turns this silence into a status from 500. */
const resultOf = (response: IngressResponse): Result => {
  if (response.kind !== 'response') return response.kind === 'silent' ? 'unanswered' : 'unclear'
  if (response.status >= 500) return 'unanswered'
  return response.status === 404 && response.body.includes('invocation not found') ? 'answered' : 'unclear'
}

const errorOf = (
  response: IngressResponse,
  { address, signal, isConfigured = false }: Ingress,
): ErrorRecord => {
  if (signal.aborted) return endOfRun(signal)
  const { url: target } = address
  switch (response.kind) {
    case 'closed':
      return errorRecord('RP2401', { target, message: closedText(address, response.cause, isConfigured) })
    case 'silent':
      return errorRecord('RP2402', { target, message: `${target} delays requests` })
    case 'broken':
      return errorRecord('RP2402', { target, message: `${target} closed the connection` })
    case 'response': {
      const code =
        response.status === 401 || response.status === 403
          ? errorCodes.ingressDeniedAccess
          : errorCodes.unusableIngressResponse
      return errorRecord(code, { target, message: `${target} answers with HTTP ${response.status}` })
    }
  }
}

const blocked = new Set(['ECONNREFUSED', 'ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH'])

/** A closed port has the same text on all nodes, so that a report shows it once. */
const closedText = ({ url, port }: Address, cause: string, isConfigured: boolean): string =>
  blocked.has(cause) && !isConfigured
    ? `port ${port} is closed to this machine`
    : `the connection to ${url} failed (${cause})`
