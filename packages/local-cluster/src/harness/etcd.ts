import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { findFreePorts } from '../free-ports.ts'
import { until } from '../until.ts'

export interface EtcdServer extends AsyncDisposable {
  /** Stops answering without closing its connections. */
  pause(): void
  resume(): void
  /** As in `127.0.0.1:2379`. */
  readonly address: string
  /** Environment variables of a server that stores its metadata there. */
  readonly env: Readonly<Record<string, string>>
  /** Writes other data until the quota is reached. etcd then refuses all writes, and still answers reads. */
  fill(): Promise<void>
  /** Removes this data, and lets etcd accept writes again. */
  free(): Promise<void>
  /** Returns a function that takes all keys, or one key, back to the present, like the restore of a backup. */
  backUp(only?: string): Promise<() => Promise<void>>
}

/** Starts a server of etcd on 127.0.0.1. */
export const startEtcd = async (): Promise<EtcdServer> => {
  const [clientPort, peerPort] = await findFreePorts(2)
  const address = `127.0.0.1:${clientPort}`
  const [client, peer] = [`http://${address}`, `http://127.0.0.1:${peerPort}`]
  // Fails at once if etcd is not installed.
  await execa('etcd', ['--version'])
  const folder = await mkdtemp(join(tmpdir(), 'preflight-etcd-'))
  const flags = [
    ...['--data-dir', folder],
    ...['--listen-client-urls', client, '--advertise-client-urls', client],
    ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
    ...['--initial-cluster', `default=${peer}`],
    ...['--quota-backend-bytes', String(quotaBytes)],
  ]
  const server = execa('etcd', flags, { reject: false, stdio: 'ignore' })
  const ask = (path: string, body: object) =>
    fetch(`${client}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(30_000),
    })
  const demand = async (path: string, body: object): Promise<Answer> => {
    const response = await ask(path, body)
    if (!response.ok) throw new Error(`etcd refuses ${path}: ${await response.text()}`)
    return (await response.json()) as Answer
  }
  const readAll = (): Promise<Answer> => demand('kv/range', { key: btoa('\0'), range_end: btoa('\0') })
  await until('etcd answers', () => readAll().then(Boolean, () => false), { timeoutMs: 30_000 })
  return {
    pause: () => server.kill('SIGSTOP'),
    resume: () => server.kill('SIGCONT'),
    [Symbol.asyncDispose]: async () => {
      server.kill('SIGKILL')
      await server
      await rm(folder, { recursive: true })
    },
    address,
    fill: async () => {
      const value = Buffer.alloc(fillerBytes).toString('base64')
      for (let written = 0; written < 4 * quotaBytes; written += fillerBytes) {
        const answer = await (await ask('kv/put', { key: filler, value })).text()
        if (answer.includes('database space exceeded')) return
      }
      throw new Error('etcd accepts more than its quota')
    },
    free: async () => {
      const { header } = await demand('kv/deleterange', { key: filler })
      await demand('kv/compaction', { revision: header.revision, physical: true })
      await demand('maintenance/defragment', {})
      await demand('maintenance/alarm', {
        action: 'DEACTIVATE',
        alarm: 'NOSPACE',
        memberID: header.member_id,
      })
    },
    backUp: async (only = '') => {
      const { kvs = [] } = await readAll()
      return async () => {
        for (const { key, value } of kvs.filter((one) => atob(one.key).includes(only)))
          await demand('kv/put', { key, value })
      }
    },
    env: {
      RESTATE_METADATA_CLIENT__TYPE: 'etcd',
      RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify([address]),
    },
  }
}

const quotaBytes = 16 << 20
const fillerBytes = 1 << 20
const filler = btoa('filler')

interface Answer {
  readonly kvs?: readonly { readonly key: string; readonly value: string }[]
  readonly header: { readonly revision: string; readonly member_id: string }
}
