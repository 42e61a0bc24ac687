import { findFreePorts } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

export interface Etcd extends AsyncDisposable {
  /** The settings of a node that stores its metadata there. */
  readonly env: Readonly<Record<string, string>>
  /** Returns a function that takes all keys back to their present values. */
  backUp(): Promise<() => Promise<void>>
}

/** Starts etcd on 127.0.0.1. */
export const startEtcd = async (dataDir: string): Promise<Etcd> => {
  const [client = '', peer = ''] = (await findFreePorts(2)).map((port) => `http://127.0.0.1:${port}`)
  await execa('etcd', ['--version'])
  const server = execa(
    'etcd',
    [
      ...['--data-dir', dataDir, '--listen-client-urls', client, '--advertise-client-urls', client],
      ...[
        '--listen-peer-urls',
        peer,
        '--initial-advertise-peer-urls',
        peer,
        '--initial-cluster',
        `default=${peer}`,
      ],
    ],
    { reject: false, stdio: 'ignore' },
  )
  const ask = async (path: string, body: object) => {
    const response = await fetch(`${client}/v3/kv/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(30_000),
    })
    if (!response.ok) throw new Error(`etcd refuses ${path}: ${await response.text()}`)
    return (await response.json()) as { kvs?: { key: string; value: string }[] }
  }
  const readAll = () => ask('range', { key: btoa('\0'), range_end: btoa('\0') })
  await until('etcd answers', () => readAll().then(Boolean, () => false), { timeoutMs: 30_000 })
  return {
    env: {
      RESTATE_METADATA_CLIENT__TYPE: 'etcd',
      RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify([new URL(client).host]),
      RESTATE_ROLES: '["worker","admin","log-server","http-ingress"]',
    },
    backUp: async () => {
      const { kvs = [] } = await readAll()
      return async () => {
        for (const { key, value } of kvs) await ask('put', { key, value })
      }
    },
    [Symbol.asyncDispose]: async () => {
      server.kill()
      await server
    },
  }
}
