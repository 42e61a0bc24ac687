import type { PreflightError } from '@restate-preflight/core'
import type { Generated, Kysely, TransactionBuilder } from 'kysely'
import type { PeriodKind } from '../rules/period.ts'
import type { RecordedRun } from './history.ts'
import type { FleetParts } from './watch.ts'

/** What differs between SQLite and PostgreSQL. */
export interface Backend {
  /** Connects, and creates or migrates the tables. */
  open(): Promise<Queries>
  /** Makes other transactions with the same key wait until this one has ended. */
  serialize(transaction: Queries, key: string): Promise<void>
  /** Runs after each transaction that has written. */
  afterWrite(db: Queries): Promise<void>
  /** Whether an error shows that the tables no longer exist, for example because the server has restarted without its data. */
  isGone(cause: unknown): boolean
  /** Translates an error of the driver. */
  errorOf(cause: unknown): PreflightError
}

/** An open database, or a transaction in it. */
export type Queries = Kysely<Tables>

/** After waiting for a lock, a transaction must see what the other one has written, whatever the default of the database is. */
export const beginTransaction = (db: Queries): TransactionBuilder<Tables> =>
  db.transaction().setIsolationLevel('read committed')

/** What the functions of the store work with. */
export interface StoreContext {
  readonly db: Queries
  /** Makes other transactions with the same key wait until this one has ended. */
  readonly serialize: (key: string) => Promise<void>
  /** Reports a stored value that cannot be read, for example `the report of run 4f1c09a2`. */
  readonly damaged: (what: string) => void
}

/** The tables, which are the same in both databases. Times are milliseconds since the epoch. */
export interface Tables {
  cluster: {
    id: Generated<number>
    name: string | null
    fingerprint: string | null
    address: string | null
    /** The name that the cluster has in Restate. */
    label: string | null
    /** JSON: the addresses of its nodes. */
    addresses: Generated<string>
  }
  run: RecordedRun & {
    cluster: number
    /** An earlier run of the same hour. `numbers` and `report` then contain only what differs from it. */
    base: string | null
    numbers: string
    report: Uint8Array | null
  }
  period: {
    cluster: number
    kind: PeriodKind
    subject: string
    value: string
    label: string
    /** A reader of version 2 in PostgreSQL finds neither this column nor `magnitude`. */
    began: number | null | undefined
    since: number
    until: number
    ended: number | null
    magnitude: number | null | undefined
  }
  /** The fingerprint is empty if no run has read one. A reader of version 1 in PostgreSQL finds no such column. */
  latest: { cluster: number; fingerprint: string | undefined; at: number; recording: Uint8Array }
  hour: { cluster: number; hour: number; at: number; numbers: string; fingerprint: string | null }
  watched_run: { cluster: string; schedule: string; run: string; at: number }
  alert_state: { cluster: string; state: string }
  fleet: { part: keyof FleetParts; state: string }
  alert: { position: Generated<number>; id: string; cluster: string; body: string }
  outbox: {
    alert: number
    receiver: string
    attempts: Generated<number>
    error: string | null
    retry_at: number | null
  }
}

/** A database that is opened when it is first needed. If that fails, the next access tries again. Errors have a code. */
export interface Access extends AsyncDisposable {
  /** The file, or the URL without its password. */
  readonly name: string
  read<T>(action: (session: StoreContext) => Promise<T>): Promise<T>
  /** Applies all changes of the action or none. */
  write<T>(action: (session: StoreContext) => Promise<T>): Promise<T>
}
