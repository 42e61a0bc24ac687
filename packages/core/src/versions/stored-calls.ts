import { declareFact } from '../facts/fact.ts'

/** The calls that an upgrade would end or migrate. */
export interface StoredCalls {
  /** The open calls that have started, by service protocol and deployment. */
  readonly started: readonly {
    readonly protocol: number
    readonly deployment: string
    readonly count: number
    /** The ID of one of them. */
    readonly example: string
  }[]
  /** The open and completed calls that are not in a virtual queue: in all partitions, and in the one that has most. */
  readonly unmigrated: { readonly total: number; readonly largest: number }
}

/** Takes two scans of all calls. It is not part of `facts`, so only questions about an upgrade read it. */
export const storedCalls = declareFact<StoredCalls, 'cluster'>({
  id: 'admin.stored-calls',
  per: 'cluster',
  summary: 'the open calls by service protocol, and the number of calls to migrate (POST /query)',
})

/** The recent delayed sends from one sender to one handler. */
export interface DelayedSends {
  /** The service that has made them; null for clients of the ingress. */
  readonly sender: string | null
  readonly service: string
  readonly handler: string
  readonly count: number
  readonly newestSeconds: number
}

/** Takes a scan of all calls, and only shows those that Restate retains. Like `storedCalls`, it is not part of `facts`. */
export const delayedSends = declareFact<readonly DelayedSends[], 'cluster'>({
  id: 'admin.delayed-sends',
  per: 'cluster',
  summary: 'the delayed sends of the last 24 hours by sender and handler, newest first (POST /query)',
})
