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
