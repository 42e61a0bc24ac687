import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { createAuthority, type Postgres } from '@restate-preflight/local-cluster'
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { postgresConnection } from '../../src/index.ts'

type Outcome = 'plain' | 'encrypted' | 'refused'

/** Connects with `psql` and with our pool, to a server without TLS and then to one with a certificate for 127.0.0.1. */
export const describeUrls = (server: () => Postgres) =>
  describe('its URL works as in psql', () => {
    const authority = createAuthority()
    let folder = ''
    let valid: URL
    beforeAll(async () => {
      valid = new URL(await server().createDatabase())
      await server().query(valid.href, `create user odd password 'a+b#c?d:e'`)
      folder = mkdtempSync(join(tmpdir(), 'postgres-urls-'))
      writeFileSync(join(folder, 'ca.pem'), authority.cert)
      writeFileSync(join(folder, 'other.pem'), createAuthority('other').cert)
      writeFileSync(join(folder, 'pass'), '# a comment\nx:*:*:*:no\n*:*:*:odd:a+b#c?d\\:e\n', { mode: 0o600 })
    })
    afterAll(() => rmSync(folder, { recursive: true }))

    const completed = (text: string) =>
      text
        .replaceAll('LOGIN', `${valid.username}:${valid.password}`)
        .replaceAll('SERVER', valid.host)
        .replaceAll('PORT', valid.port)
        .replaceAll('/DB', valid.pathname)
        .replaceAll('FOLDER', folder)

    const compare = async (
      written: string,
      outcome: Outcome,
      variables: Readonly<Record<string, string>> = {},
    ) => {
      const url = completed(`postgres://${written}`)
      onTestFinished(() => void vi.unstubAllEnvs())
      for (const [name, value] of Object.entries({ HOME: folder, ...variables }))
        vi.stubEnv(name, completed(value))
      const [ours, psql] = await Promise.all([withPool(url), withPsql(server(), url)])
      expect({ ours, psql }).toEqual({ ours: outcome, psql: outcome })
    }

    it.each<[string, Outcome, Record<string, string>?]>([
      ['LOGIN@SERVER/DB', 'plain'],
      ['LOGIN@SERVER/DB?sslmode=prefer', 'plain'],
      ['LOGIN@SERVER/DB?sslmode=require', 'refused'],
      ['LOGIN@SERVER/DB?sslmode=requir', 'refused'],
      ['LOGIN@SERVER/DB', 'refused', { PGSSLMODE: 'require' }],
      ['LOGIN@%2Fnowhere,SERVER/DB', 'plain'],
      ['LOGIN@/DB?host=FOLDER,127.0.0.1&port=PORT', 'plain'],
      ['LOGIN@/DB', 'plain', { PGHOST: '127.0.0.1', PGPORT: 'PORT' }],
      ['LOGIN@db.invalid:PORT/DB?hostaddr=127.0.0.1', 'plain'],
      ['LOGIN@SERVER/nothing?dbname=postgres', 'plain'],
      ['LOGIN@SERVER/DB?target_session_attrs=read-write', 'plain'],
      ['LOGIN@SERVER/DB?target_session_attrs=prefer-standby', 'plain'],
      ['LOGIN@SERVER/DB?target_session_attrs=standby', 'refused'],
      [
        'LOGIN@SERVER/DB?target_session_attrs=read-write&options=-c%20default_transaction_read_only%3Don',
        'refused',
      ],
      ['odd:a+b#c?d:e@SERVER/DB', 'plain'],
      ['SERVER/DB?user=odd&password=a+b%23c?d:e', 'plain'],
      ['odd@SERVER/DB?passfile=FOLDER/pass', 'plain'],
      ['odd@SERVER/DB', 'refused'],
    ])('without TLS: %s is %s', (url, outcome, variables = {}) => compare(url, outcome, variables))

    // psql has this parameter since version 16. The server asks for SCRAM.
    it.each<[string, Outcome]>([
      ['scram-sha-256', 'plain'],
      ['md5,scram-sha-256', 'plain'],
      ['!password,!none', 'plain'],
      ['password', 'refused'],
      ['none', 'refused'],
      ['!scram-sha-256', 'refused'],
    ])('require_auth=%s is %s', async (methods, outcome) => {
      expect(await withPool(completed(`postgres://LOGIN@SERVER/DB?require_auth=${methods}`))).toBe(outcome)
    })

    it.each<[string, boolean]>([
      ['', true],
      ['require_auth=scram-sha-256', false],
      ['channel_binding=require', false],
    ])('with "%s", a server that asks for the password in clear text gets it: %s', async (query, isSent) => {
      const received = Promise.withResolvers<string>()
      await using asking = createServer((socket) => {
        const askForPassword = Buffer.from([0x52, 0, 0, 0, 8, 0, 0, 0, 3])
        socket.once('data', () => {
          socket.write(askForPassword)
          socket.once('data', (answer) => received.resolve(answer.toString()))
          socket.once('data', () => socket.destroy())
        })
        socket.on('error', () => undefined).on('close', () => received.resolve(''))
      })
      await once(asking.listen(0, '127.0.0.1'), 'listening')
      const { port } = asking.address() as AddressInfo
      expect(await withPool(`postgres://ann:hunter2@127.0.0.1:${port}/db?sslmode=disable&${query}`)).toBe(
        'refused',
      )
      expect((await received.promise).includes('hunter2')).toBe(isSent)
    })

    describe('with TLS:', () => {
      beforeAll(async () => {
        await server().useTls(authority.issue({ name: 'db', hosts: ['127.0.0.1'] }))
        return () => server().useTls(null)
      }, 120_000)

      it.each<[string, Outcome]>([
        ['LOGIN@SERVER/DB', 'encrypted'],
        ['LOGIN@SERVER/DB?sslmode=disable', 'plain'],
        ['LOGIN@SERVER/DB?sslmode=allow', 'plain'],
        ['LOGIN@SERVER/DB?sslmode=prefer&sslrootcert=FOLDER/other.pem', 'plain'],
        ['LOGIN@SERVER/DB?sslmode=require&channel_binding=require', 'encrypted'],
        ['LOGIN@SERVER/DB?sslmode=disable&channel_binding=require', 'refused'],
        ['LOGIN@SERVER/DB?sslmode=require&sslrootcert=FOLDER/other.pem', 'refused'],
        ['LOGIN@SERVER/DB?sslmode=verify-ca', 'refused'],
        [
          'LOGIN@db.invalid:PORT/DB?hostaddr=127.0.0.1&sslmode=verify-ca&sslrootcert=FOLDER/ca.pem',
          'encrypted',
        ],
        [
          'LOGIN@db.invalid:PORT/DB?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert=FOLDER/ca.pem',
          'refused',
        ],
        ['LOGIN@SERVER/DB?sslmode=verify-full&sslrootcert=FOLDER/ca.pem', 'encrypted'],
      ])('%s is %s', (url, outcome) => compare(url, outcome))

      // psql has this value since version 16.
      it('sslrootcert=system trusts the authorities of this machine', async () => {
        const url = completed('postgres://LOGIN@SERVER/DB?sslrootcert=system')
        expect(await withPool(url)).toBe('refused')
        const before = getCACertificates()
        setDefaultCACertificates([authority.cert])
        onTestFinished(() => setDefaultCACertificates(before))
        expect(await withPool(url)).toBe('encrypted')
      })
    })
  })

const outcomeSql = `select case when ssl then 'encrypted' else 'plain' end as outcome from pg_stat_ssl where pid = pg_backend_pid()`

const withPool = async (url: string): Promise<string | undefined> => {
  const pool = new pg.Pool(postgresConnection(url))
  try {
    return (await pool.query<{ outcome: string }>(outcomeSql)).rows[0]?.outcome
  } catch {
    return 'refused'
  } finally {
    await pool.end()
  }
}

const withPsql = (server: Postgres, url: string): Promise<string | undefined> =>
  server.query(url, outcomeSql).then(
    ([outcome]) => outcome,
    () => 'refused',
  )
