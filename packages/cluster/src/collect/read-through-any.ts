import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import { errorCodes, errorGroups } from '@restate-preflight/core/host'
import type { Reply } from '../transport/reply.ts'
import { endOfRun } from '../transport/session.ts'
import type { Route } from './contact.ts'

/** Time before another route is tried as well. A healthy store answers within 50 ms. */
const hedgeAfterMs = 250
const maxRoutes = 3

/** The result of a read through any node. */
export interface StoreRead<T> {
  readonly reply: Reply<T>
  /** The route that was used; null if there was none. */
  readonly via: Route | null
}

/** The best route that was not tried yet; null if there will be no other one. It must not use a silent node. */
export type NextRoute = (tried: ReadonlySet<Route>) => Promise<Route | null>

/**
 * Tries the routes one after the other and returns the first answer. The next route starts when the last one has failed or was silent
 * for a short time. Nodes and the leader can hang independently: a node that answers GetIdent may wait for a leader that hangs.
 * `isNeeded` is false once another route has answered.
 */
export const readThroughAny = <T>(
  next: NextRoute,
  ask: (route: Route, isNeeded: () => boolean) => Promise<Reply<T>>,
  { now, signal }: { readonly now: () => Date; readonly signal: AbortSignal },
): Promise<StoreRead<T>> =>
  new Promise((resolve) => {
    const askedAt = now().toISOString()
    const tried = new Set<Route>()
    const refusals: StoreRead<T>[] = []
    let inFlight = 0
    let seeking = false
    let exhausted = false
    let finished = false
    let hedge: NodeJS.Timeout | undefined

    const finish = (read: StoreRead<T>) => {
      finished = true
      clearTimeout(hedge)
      if (read.reply.ok && read.via !== null) read.via.proven = true
      resolve(read)
    }
    const seek = async (): Promise<void> => {
      clearTimeout(hedge)
      if (finished || seeking || exhausted) return
      seeking = true
      const route = tried.size < maxRoutes ? await next(tried) : null
      seeking = false
      if (finished) return
      if (route === null) {
        exhausted = true
        return concludeIfOver()
      }
      tried.add(route)
      inFlight += 1
      hedge = setTimeout(() => void seek(), hedgeAfterMs)
      const reply = await ask(route, () => !finished)
      inFlight -= 1
      if (finished) return
      if (reply.ok) return finish({ reply, via: route })
      refusals.push({ reply, via: route })
      await seek()
      concludeIfOver()
    }
    const concludeIfOver = () => {
      if (finished || !exhausted || inFlight > 0) return
      const noRoute: StoreRead<T> = {
        via: null,
        reply: {
          ok: false,
          // No further requests after the end of the run.
          error: signal.aborted ? endOfRun(signal) : errorRecord('RP6004'),
          askedAt,
          gaveUpAt: now().toISOString(),
        },
      }
      finish(mostTelling(refusals, ({ reply }) => (reply.ok ? null : reply.error)) ?? noRoute)
    }
    void seek()
  })

/** The entry with the most informative error, or the first one of several. */
export const mostTelling = <T>(
  entries: readonly T[],
  errorOf: (entry: T) => ErrorRecord | null,
): T | undefined =>
  entries
    .flatMap((entry) => {
      const error = errorOf(entry)
      return error === null ? [] : [{ entry, rank: tellingRank(error) }]
    })
    .toSorted((a, b) => a.rank - b.rank)[0]?.entry

/**
 * The order of errors by relevance: the end of the run, errors of the store, timeouts, "not provisioned" (valid only if no node
 * disagrees), and failed connections.
 */
const tellingRank = ({ code }: ErrorRecord): number => {
  if (code === errorCodes.runTimedOut || code === errorCodes.interrupted) return 0
  if (code === errorCodes.storeNotProvisioned) return 4
  // An error of a node that is just not the leader does not describe the store.
  if (code === errorCodes.notMetadataLeader || code === errorCodes.notStoreMember) return 5
  if (code.startsWith(errorGroups.restate)) return 1
  if (code.startsWith(errorGroups.decoding)) return 2
  return code === errorCodes.noAnswer ? 3 : 6
}
