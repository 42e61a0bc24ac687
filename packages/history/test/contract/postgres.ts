import { inspect } from 'node:util'
import { describe, expect, it } from 'vitest'
import { historyAt, openHistory } from '../../src/index.ts'
import type { usePostgres } from '../backends.ts'
import { migrations } from '../../src/postgres/migrations.ts'
import { runAt, shopIn } from '../runs.ts'

/** What only a database server can do wrong. */
export const describePostgres = ({ newLocation, execute, server }: ReturnType<typeof usePostgres>) =>
  describe('its server', () => {
    it('can share a database with another program if an administrator has created the schema', async () => {
      const url = await newLocation()
      await execute(
        url,
        `create table orders (id integer); create user guest password 'guest'; create schema restate_preflight authorization guest`,
      )
      await using history = await openHistory(url.replace(/\/\/.*@/, '//guest:guest@'))
      await history.record(await runAt(0))
      expect(
        await server().query(url, `select tablename from pg_tables where schemaname = 'public'`),
      ).toEqual(['orders'])
    })

    it.each([
      [
        'a wrong password',
        (url: string) => url.replace('@', 'x@'),
        'RP1242',
        'password authentication failed',
      ],
      [
        'a password as a parameter',
        (url: string) => `${url.replace(/:(secret.*)@(.*)/, '@$2?password=$1')}x`,
        'RP1242',
        'password authentication failed',
      ],
      [
        'no password',
        (url: string) => url.replace(/:secret.*@/, '@'),
        'RP1242',
        'the server requires a password',
      ],
      ['an unknown database', (url: string) => `${url}x`, 'RP1242', 'does not exist'],
      ['a password that is not encoded', (url: string) => url.replace('@', '/x@'), 'RP1243', '%2F'],
      [
        'another scheme',
        (url: string) => url.replace('postgres', 'mysql'),
        'RP1243',
        'a file or a postgres:// URL',
      ],
    ])('reports %s without the password', async (_, change, code, reason) => {
      const error: unknown = await openHistory(change(await newLocation())).catch((error: unknown) => error)
      expect(error).toMatchObject({ code, message: expect.stringContaining(reason) })
      expect(inspect(error)).not.toContain(server().password)
    })

    it('can be read-only for a while, as in a failover: no session of that time is kept', async () => {
      const url = await newLocation()
      const database = new URL(url).pathname.slice(1)
      const setReadOnly = (value: string) =>
        execute(
          url.replace(/[^/]+$/, 'postgres'),
          `alter database "${database}" set default_transaction_read_only = ${value}`,
        )
      await (await openHistory(url))[Symbol.asyncDispose]()
      await setReadOnly('on')
      await using history = historyAt(url)
      await Promise.all([1, 2, 3, 4].map(() => history.clusters()))
      await expect(history.record(await runAt(0))).rejects.toMatchObject({ code: 'RP1242' })
      await setReadOnly('off')
      await history.record(await runAt(1))
      expect(await history.clusters()).toHaveLength(1)
    })

    /** A history of the first version, which belongs to the administrator. */
    const createOld = async (): Promise<string> => {
      const url = await newLocation()
      await execute(
        url,
        `create schema restate_preflight; set search_path = restate_preflight; ${migrations[0]}; update history_version set version = 1`,
      )
      return url
    }

    it('names the owner to a role that can only write, which goes on after the owner has migrated it', async () => {
      const url = await createOld()
      await execute(
        url,
        `create user writer password 'writer'; grant usage on schema restate_preflight to writer;
        grant select, insert, update, delete on all tables in schema restate_preflight to writer`,
      )
      await using history = historyAt(url.replace(/\/\/.*@/, '//writer:writer@'))
      await expect(history.record(await runAt(0))).rejects.toMatchObject({
        message: expect.stringContaining(
          `only its owner, the role "${new URL(url).username}", can migrate it`,
        ),
      })
      await using owned = await openHistory(url)
      await owned.record(await runAt(1))
      await history.record(await runAt(2))
      const denied = `select tablename from pg_tables where schemaname = 'restate_preflight'
        and not has_table_privilege('writer', schemaname || '.' || tablename, 'update')`
      expect(await server().query(url, denied)).toEqual([])
    })

    it('is migrated and written by several processes at once under repeatable read', async () => {
      const url = await createOld()
      await execute(
        url,
        `alter database "${new URL(url).pathname.slice(1)}" set default_transaction_isolation = 'repeatable read'`,
      )
      await using parts = new AsyncDisposableStack()
      const histories = [0, 1, 2, 3].map(() => parts.use(historyAt(url)))
      const runs = await Promise.all(histories.map((_, index) => runAt(index)))
      await Promise.all(
        histories.map((history, index) => history.record(runs[index] ?? expect.unreachable())),
      )
      expect(await histories[0]?.clusters()).toHaveLength(1)
    })

    it('can come back without its data: the history is created again', async () => {
      const url = await newLocation()
      await using history = historyAt(url)
      await history.record(await runAt(0))
      await execute(url, 'drop schema restate_preflight cascade')
      await expect(history.clusters()).rejects.toMatchObject({ code: 'RP1242' })
      await history.record(await runAt(1))
      expect(await history.clusters()).toHaveLength(1)
    })

    it('can crash: the history has an error until it is back, and has lost nothing', async () => {
      await using history = historyAt(await newLocation())
      await history.record(await runAt(0))
      await server().crash()
      await expect(history.record(await runAt(1))).rejects.toMatchObject({ code: 'RP1242' })
      await server().start()
      await history.record(await runAt(2))
      expect(await history.runs(await shopIn(history), { from: 0, limit: 9 })).toHaveLength(2)
    })
  })
