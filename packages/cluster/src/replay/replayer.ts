import { facts, PreflightError, type Snapshot, valueOf } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import type { JournalRead, PinnedCall, Replayer } from '@restate-preflight/core/host'
import { openAdminClient } from '../admin/admin-client.ts'
import { rowsOf } from '../admin/read-services.ts'
import type { Candidate } from '../deployments/candidate.ts'
import { findAdminEndpoint, type AdminOptions } from '../deployments/with-deployment-facts.ts'
import { openCopy } from './copy.ts'
import { parseJournalRows, type EntryRow, noJournalsReason } from './entries.ts'
import { replayQueries } from './queries.ts'
import { requestBody, type Start } from './request.ts'
import { idPattern, type SeedInput, seedsOf } from './seeds.ts'

/** A replayer with open connections. */
export interface OpenReplayer extends Replayer, AsyncDisposable {}

type CallRow = Omit<PinnedCall, 'sequence' | 'isInvoked'> &
  Start &
  SeedInput & { readonly is_invoked: boolean; readonly count: number }

interface Size {
  readonly entries: number
  readonly bytes: number
}

type Listed = CallRow & Size

/** The limit for one journal, and for the journals that are in memory together. */
const limit: Size = { entries: 20_000, bytes: 8 * 2 ** 20 }
const callsPerQuery = 200
/** Payloads that are kept only briefly are freed early. */
const journalsPerQuery = 40
const maxRestarts = 20

/**
 * Connects a copy of a service with the Admin API that a snapshot was read from. Restate only gets queries. Each request to the copy has the
 * timeout of an RPC.
 */
export const openReplayer = async (
  snapshot: Snapshot,
  candidate: Candidate,
  options: AdminOptions,
  signal: AbortSignal,
): Promise<OpenReplayer> => {
  const { address = '', version = '' } = valueOf(snapshot, facts.adminApi) ?? {}
  const endpoint = await findAdminEndpoint(snapshot, address, options, signal)
  const client = await openAdminClient(endpoint)
  const copy = openCopy({ ...candidate, ca: endpoint.tls?.ca }, options.rpcTimeoutMs ?? 13_000, signal)
  const rows = <Row>(sql: string) => rowsOf<Row>(client, sql, signal)
  const hasJournals = hasAbility(version, 'raw-journals')
  const listed = new Map<string, Listed>()

  const whyUnreadable = ({ protocol, entries, bytes }: Listed): string | undefined => {
    if (!hasJournals) return noJournalsReason
    if (protocol < 5 || protocol > 7) return `version ${protocol} of the service protocol is not supported`
    if (entries > limit.entries)
      return `the journal has more than ${limit.entries.toLocaleString('en')} entries`
    return bytes > limit.bytes ? `the journal is larger than ${limit.bytes / 2 ** 20} MiB` : undefined
  }

  const originsOf = async (calls: readonly SeedInput[]): Promise<ReadonlyMap<string, SeedInput>> => {
    const stored = new Map<string, SeedInput>()
    for (let restarts = 0, last = calls; restarts < maxRestarts; restarts++) {
      const ids = last.flatMap(({ restarted_from: id }) => id ?? [])
      if (ids.length === 0) break
      last = await rows<SeedInput>(replayQueries.origins(ids))
      for (const origin of last) stored.set(origin.id, origin)
    }
    return stored
  }

  const read = async (calls: readonly Listed[]): Promise<ReadonlyMap<string, JournalRead>> => {
    const all = await rows<EntryRow>(replayQueries.journals(calls.map(({ id }) => id)))
    const byCall = Map.groupBy(all, ({ id }) => id)
    const origins = await originsOf(calls)
    return new Map(
      calls.map((call): readonly [string, JournalRead] => {
        const entries = parseJournalRows(byCall.get(call.id) ?? [])
        if (entries.kind !== 'read') return [call.id, entries]
        const { frames, steps, hasFailure, hasFiredTimer } = entries
        const replay = (count: number, seed: bigint) =>
          copy.invoke(call, requestBody(call, frames, count, seed))
        return [
          call.id,
          {
            kind: 'read',
            journal: { steps, hasFailure, hasFiredTimer, seeds: seedsOf(call, origins), replay },
          },
        ]
      }),
    )
  }

  return {
    discover: () => copy.discover(),
    pinnedCalls: async (selection) => {
      const found = await rows<CallRow>(replayQueries.calls(selection, hasJournals))
      if (!found.every(isCall))
        throw new PreflightError('RP2422', `POST ${client.url}/query: the rows have an unknown structure`)
      const calls: PinnedCall[] = []
      for (let at = 0; at < found.length; at += callsPerQuery) {
        const batch = found.slice(at, at + callsPerQuery)
        const sql = replayQueries.sequences(batch.map(({ id }) => id))
        const shapes = hasJournals ? await rows<Partial<Size & PinnedCall>>(sql) : []
        const byCall = new Map(shapes.map((shape) => [shape.id, shape]))
        for (const row of batch) {
          const { id, service, handler, deployment, protocol, is_invoked: isInvoked } = row
          const { entries = 0, bytes = 0, sequence = '' } = byCall.get(id) ?? {}
          listed.set(id, { ...row, entries, bytes })
          calls.push({ id, service, handler, deployment, isInvoked, protocol, sequence })
        }
      }
      return { count: found[0]?.count ?? 0, calls }
    },
    async *journals(calls) {
      const byId = new Map(calls.map((call) => [call.id, call]))
      const wanted = calls.flatMap(({ id }) => listed.get(id) ?? [])
      const withCalls = (reads: Iterable<readonly [string, JournalRead]>) =>
        [...reads].flatMap(([id, journal]) => {
          const call = byId.get(id)
          return call === undefined ? [] : [[call, journal] as const]
        })
      yield withCalls(
        wanted.flatMap((call) => {
          const reason = whyUnreadable(call)
          return reason === undefined ? [] : [[call.id, { kind: 'unreadable', reason }] as const]
        }),
      )
      for (const batch of batchesOf(wanted.filter((call) => whyUnreadable(call) === undefined)))
        yield withCalls(await read(batch))
    },
    [Symbol.asyncDispose]: async () => {
      client[Symbol.dispose]()
      await copy[Symbol.asyncDispose]()
    },
  }
}

const isCall = ({ id, created_at: createdAt }: CallRow): boolean =>
  idPattern.test(id) && !Number.isNaN(Date.parse(createdAt))

function* batchesOf(calls: readonly Listed[]): Generator<readonly Listed[]> {
  let batch: Listed[] = []
  const total = (of: keyof Size) => batch.reduce((sum, call) => sum + call[of], 0)
  for (const call of calls) {
    const isFull =
      batch.length === journalsPerQuery ||
      total('entries') + call.entries > limit.entries ||
      total('bytes') + call.bytes > limit.bytes
    if (isFull) {
      yield batch
      batch = []
    }
    batch.push(call)
  }
  if (batch.length > 0) yield batch
}
