import { randomUUID } from 'node:crypto'
import { existsSync, globSync } from 'node:fs'
import { chown, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { execa } from 'execa'
import type { Certified } from './certificates.ts'
import { findFreePorts } from './free-ports.ts'

/** A PostgreSQL server on 127.0.0.1. */
export interface Postgres extends AsyncDisposable {
  /** The password in all URLs. */
  readonly password: string
  /** Creates an empty database, and returns its URL. */
  createDatabase(): Promise<string>
  /** Runs SQL with `psql`, and returns its rows, with `|` between the values. */
  query(url: string, sql: string): Promise<readonly string[]>
  /** Ends the server like a crash: connections break, and the next start recovers from the log. */
  crash(): Promise<void>
  start(): Promise<void>
  /** Restarts the server with this certificate, or without TLS. */
  useTls(certified: Certified | null): Promise<void>
}

/** Debian has the programs of the server outside of the PATH. */
const binaries = [
  ...globSync('/usr/lib/postgresql/*/bin').toSorted().toReversed(),
  ...(process.env['PATH'] ?? '').split(delimiter),
].find((folder) => existsSync(join(folder, 'initdb')))

/** Why tests with PostgreSQL are skipped, which is also printed; undefined if they can run. With CI=true, it throws instead. */
export const whyNoPostgres = (): string | undefined => {
  if (binaries !== undefined) return undefined
  const reason = 'PostgreSQL is not installed; tools/programs.sh installs it'
  if (process.env['CI'] === 'true') throw new Error(`${reason}. With CI=true these tests are not skipped`)
  console.warn(`SKIPPED tests: ${reason}`)
  return reason
}

const startTimeoutMs = 60_000

/** Starts an empty server. It never waits for the disk, which only a crash of the machine would show. */
export const startPostgres = async (): Promise<Postgres> => {
  const [port] = await findFreePorts(1)
  const password = `secret-${randomUUID()}`
  const urlOf = (database: string) => `postgres://preflight:${password}@127.0.0.1:${port}/${database}`
  const folder = await mkdtemp(join(tmpdir(), 'preflight-postgres-'))
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined
  const program = (name: string) => join(binaries ?? '', name)
  const options = { ...user, cwd: folder }
  await writeFile(join(folder, 'password'), password, { mode: 0o644 })
  if (user !== undefined) await chown(folder, user.uid, user.gid)
  const initialization = ['-D', 'data', '-U', 'preflight', '--pwfile=password', '--auth=scram-sha-256']
  await execa(program('initdb'), [...initialization, '--no-sync', '--no-locale', '--encoding=UTF8'], options)

  const query: Postgres['query'] = async (url, sql) =>
    (await execa(program('psql'), ['-XAtqw', '-c', sql, url], { lines: true })).stdout
  let hasTls = false
  let crash = async (): Promise<void> => undefined
  const start = async () => {
    const settings = [
      `--port=${port}`,
      '--listen_addresses=127.0.0.1',
      '--unix_socket_directories=',
      '--fsync=off',
      `--ssl=${hasTls ? 'on' : 'off'}`,
    ]
    const server = execa(program('postgres'), ['-D', 'data', ...settings], { ...options, reject: false })
    crash = async () => {
      server.kill('SIGQUIT')
      await server
    }
    const deadline = performance.now() + startTimeoutMs
    while ((await execa(program('pg_isready'), ['-d', urlOf('postgres')], { reject: false })).failed) {
      if (performance.now() > deadline) {
        await crash()
        throw new Error(`PostgreSQL did not start: ${(await server).stderr}`)
      }
      await setTimeout(100)
    }
  }
  await start()
  let databases = 0
  return {
    password,
    createDatabase: async () => {
      const name = `history${++databases}`
      await query(urlOf('postgres'), `create database ${name}`)
      return urlOf(name)
    },
    query,
    crash: () => crash(),
    start,
    useTls: async (certified) => {
      hasTls = certified !== null
      for (const [name, text = ''] of Object.entries({
        'server.crt': certified?.cert,
        'server.key': certified?.key,
      })) {
        await writeFile(join(folder, 'data', name), text, { mode: 0o600 })
        if (user !== undefined) await chown(join(folder, 'data', name), user.uid, user.gid)
      }
      await crash()
      await start()
    },
    [Symbol.asyncDispose]: async () => {
      await crash()
      await rm(folder, { recursive: true })
    },
  }
}
