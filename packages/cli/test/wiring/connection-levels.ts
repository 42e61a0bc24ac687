import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import http2 from 'node:http2'
import https from 'node:https'
import net from 'node:net'
import { resolve } from 'node:path'
import { loadConfig, resolveSettings } from '@restate-preflight/config'
import type { ForecastReport } from '@restate-preflight/engine'
import { historyAt } from '@restate-preflight/history'
import { expect, vi } from 'vitest'
import { setupOf } from '../../src/commands/serve/setup.ts'
import { forwardTo } from './admin-proxy.ts'
import { type Cases, type LevelCase, listCreated } from './level-cases.ts'
import { listen, readReport, run, startCluster, writeJson } from './workspace.ts'

/** A cluster in the configuration, and what a file that imports it adds to that cluster. */
const withCluster = (general: object, specific: object): Pick<LevelCase, 'config' | 'specific'> => ({
  config: { clusters: { shop: general } },
  specific: { clusters: { shop: specific } },
})

const exitCode = async (args: string): Promise<number> => (await run(`check ${args}`)).exitCode

const readRun = async (args: string) => (await readReport(`check ${args}`)).run

/** With a server that never answers, a short timeout of a request ends the run before its own timeout does. */
const isAborted = (host: string) => async (args: string) => (await readRun(`-s ${host} ${args}`)).aborted

/** A Kubernetes API with the contexts `one` and `two`. Returns a function that runs `check`, and gives the paths that it has requested. */
const startKubernetes = async (): Promise<LevelCase['observe']> => {
  const paths: string[] = []
  const host = await listen(
    http.createServer(({ url = '' }, response) => {
      paths.push(url)
      response.writeHead(403).end('{}')
    }),
  )
  const names = ['one', 'two']
  writeJson('kubeconfig', {
    contexts: names.map((name) => ({ name, context: { cluster: name } })),
    clusters: names.map((name) => ({ name, cluster: { server: `http://${host}/${name}` } })),
  })
  return async (args) => {
    await run(`check ${args}`)
    return paths.splice(0).join()
  }
}

/** An Admin API behind TLS. Its certificate is also the CA. */
const startTlsProxy = async (options: https.ServerOptions): Promise<string> => {
  for (const file of ['server.pem', 'server.key'])
    copyFileSync(new URL(`../../../../e2e/fixtures/tls/${file}`, import.meta.url), file)
  const [cert, key] = [readFileSync('server.pem'), readFileSync('server.key')]
  const forward = forwardTo(await startCluster({ nodes: 1 }))
  return listen(https.createServer({ cert, key, ca: cert, ...options }, forward))
}

/** The minutes between the runs of each profile, as the scheduler of `serve` gets them. `serve` itself needs a build. */
const readSchedules = async (args: string): Promise<unknown> => {
  const loaded = await loadConfig({ cwd: process.cwd(), env: {} })
  const flags = { cluster: args.split(' ')[1] }
  await using history = historyAt('history.db', {})
  const { clusters } = await setupOf({
    loaded,
    flags,
    hasSelection: false,
    settingsOf: (listedCluster, profile) =>
      resolveSettings({ flags, env: {}, config: loaded, listedCluster, profile }),
    selection: {},
    history,
    now: Date.now,
    tool: { name: 'test', version: '0.0.0' },
  })
  return Object.fromEntries(clusters[0]?.schedules.map((one) => [one.profile, one.intervalMs / 60_000]) ?? [])
}

export const connectionCases: Cases = {
  cluster: async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    return {
      config: { clusters: { shop: { addresses }, mail: { addresses } }, defaultCluster: 'shop' },
      specific: '--cluster mail',
      printed: ['shop', 'mail'],
      observe: async (args) => (await readRun(args)).cluster,
      observed: ['shop', 'mail'],
    }
  },
  addresses: async () => {
    const [a = '', b = ''] = (await startCluster()).addresses
    return {
      ...withCluster({ addresses: [a] }, { addresses: [b] }),
      printed: [[a], [a, b]],
      observe: async (args) => (await readRun(args)).addresses,
      observed: [[a], [a, b]],
    }
  },
  namespace: async () => ({
    config: { clusters: { shop: { namespace: 'shop', kubeContext: 'one' } } },
    specific: '--cluster shop --namespace mail',
    printed: ['shop', 'mail'],
    observe: await startKubernetes(),
    observed: [
      expect.stringContaining('/one/api/v1/namespaces/shop/'),
      expect.stringContaining('/one/api/v1/namespaces/mail/'),
    ],
  }),
  kubeContext: async () => ({
    config: { clusters: { shop: { namespace: 'shop', kubeContext: 'one' } } },
    specific: '--kube-context two',
    printed: ['one', 'two'],
    observe: await startKubernetes(),
    observed: [
      expect.stringContaining('/one/api/v1/namespaces/shop/'),
      expect.stringContaining('/two/api/v1/namespaces/shop/'),
    ],
  }),
  adminUrl: async () => {
    const cluster = await startCluster({ nodes: 1 })
    const urls = [cluster.adminUrl, `http://${await listen(http.createServer(forwardTo(cluster)))}`] as const
    return {
      ...withCluster({ adminUrl: urls[0] }, { adminUrl: urls[1] }),
      printed: urls,
      observe: async (args) => (await readRun(args)).adminUrl,
      observed: urls,
    }
  },
  adminTokenFile: async () => {
    const { adminUrl } = await startCluster({ nodes: 1, adminToken: 'right' })
    for (const token of ['right', 'wrong']) writeFileSync(token, token)
    return {
      ...withCluster({ adminUrl, adminTokenFile: 'right' }, { adminTokenFile: 'wrong' }),
      // The setting can hold the token by mistake, so only the run shows which file counts.
      printed: ['***', '***'],
      observe: exitCode,
      observed: [0, 3],
    }
  },
  proxy: async () => {
    const { adminUrl } = await startCluster({ nodes: 1 })
    const proxy = `http://${await listen(net.createServer((socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n')))}`
    return {
      config: { clusters: { shop: { adminUrl: adminUrl ?? '', proxy } } },
      specific: '--proxy env',
      printed: [proxy, 'env'],
      observe: exitCode,
      observed: [3, 0],
    }
  },
  addressMap: async () => {
    const [first, second = '', third = ''] = (await startCluster()).addresses
    const refusing = `http://${await listen(net.createServer((socket) => socket.destroy()))}`
    const other = `http://${await listen(net.createServer((socket) => socket.destroy()))}`
    return {
      ...withCluster(
        { addresses: [first], addressMap: { [second]: refusing } },
        { addressMap: { [third]: other } },
      ),
      printed: [{ [second]: refusing }, { [second]: refusing, [third]: other }],
      observe: async (args) => {
        const { errors } = await readReport(`check health/node-alive ${args}`)
        return [refusing, other].map((url) => JSON.stringify(errors).includes(url))
      },
      observed: [
        [true, false],
        [true, true],
      ],
    }
  },
  singleAddress: async () => {
    const cluster = await startCluster()
    const countAsked = () => cluster.asked().get('/restate.node_ctl_svc.NodeCtlSvc/GetIdent') ?? 0
    return {
      ...withCluster({ addresses: [cluster.addresses[0]], singleAddress: true }, { singleAddress: false }),
      printed: [true, false],
      observe: async (args) => {
        const before = countAsked()
        await run(`check health/node-alive ${args}`)
        return countAsked() - before
      },
      observed: [1, 3],
    }
  },
  tls: async () => {
    const adminUrl = `https://${await startTlsProxy({ requestCert: true })}`
    const ca = resolve('server.pem')
    return {
      config: { clusters: { shop: { adminUrl, tls: { ca } } } },
      specific: '--tls-cert server.pem --tls-key server.key',
      printed: [{ ca }, { ca, cert: 'server.pem', key: 'server.key' }],
      observe: exitCode,
      observed: [3, 0],
    }
  },
  tlsAnyHost: async () => {
    const folder = new URL('../../../cluster/test/tls/', import.meta.url)
    const read = (name: string): Buffer => readFileSync(new URL(name, folder))
    writeFileSync('ca.pem', read('ca.pem'))
    const host = await startTlsProxy({ cert: read('elsewhere.pem'), key: read('elsewhere.key') })
    return {
      ...withCluster({ adminUrl: `https://${host}`, tls: { ca: 'ca.pem' } }, { tls: { anyHost: true } }),
      printed: [false, true],
      observe: exitCode,
      observed: [3, 0],
    }
  },
  ingress: async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    const tokens: unknown[] = []
    const server = http.createServer(({ headers }, response) => {
      tokens.push(headers.authorization)
      response.writeHead(401).end()
    })
    const url = `http://${await listen(server)}`
    return {
      ...withCluster({ addresses, ingress: { url } }, { ingress: { token: 'own' } }),
      printed: [{ url }, { url, token: '***' }],
      observe: async (args) => {
        await run(`check ${args}`)
        return [...new Set(tokens.splice(0))]
      },
      observed: [[undefined], ['Bearer own']],
    }
  },
  connectTimeoutMs: async () => {
    vi.stubEnv('RESTATE_PREFLIGHT_CONNECT_TIMEOUT', undefined)
    return {
      config: { connectTimeout: '21ms' },
      specific: '--connect-timeout 1m --timeout 1s',
      printed: [21, 60_000],
      observe: isAborted(await listen(net.createServer())),
      observed: [false, true],
    }
  },
  rpcTimeoutMs: async () => {
    vi.stubEnv('RESTATE_PREFLIGHT_RPC_TIMEOUT', undefined)
    return {
      config: { rpcTimeout: '21ms' },
      specific: '--rpc-timeout 1m --timeout 1s',
      printed: [21, 60_000],
      observe: isAborted(await listen(http2.createServer())),
      observed: [false, true],
    }
  },
  timeoutMs: async () => {
    const host = await listen(http2.createServer())
    return {
      config: { timeout: '20ms', profiles: { child: { timeout: '1m' } } },
      specific: 'child',
      printed: [20, 60_000],
      observe: async (args) => (await readRun(`-s ${host} --rpc-timeout 300ms ${args}`)).aborted,
      observed: [true, false],
    }
  },
  concurrency: async () => {
    const open = { now: 0, most: 0 }
    const startSlowNode = () =>
      listen(
        http2.createServer((_, response) => {
          open.most = Math.max(open.most, ++open.now)
          setTimeout(() => {
            open.now--
            response.writeHead(404).end()
          }, 200)
        }),
      )
    const hosts = `${await startSlowNode()},${await startSlowNode()}`
    return {
      config: { concurrency: 1 },
      specific: '--concurrency 2',
      printed: [1, 2],
      observe: async (args) => {
        await run(`check health/node-alive -s ${hosts} ${args}`)
        return open.most
      },
      observed: [1, 2],
    }
  },
  settleMs: async () => {
    vi.stubEnv('RESTATE_PREFLIGHT_SETTLE', undefined)
    const cluster = await startCluster({ nodes: 1, from: 'waiting' })
    await cluster.provision()
    return {
      config: { settle: 0, profiles: { child: { settle: '1m', timeout: '200ms' } } },
      specific: 'child',
      printed: [0, 60_000],
      observe: async (args) => (await readRun(`${args} provisioning -s ${cluster.addresses[0]}`)).aborted,
      observed: [false, true],
    }
  },
  diskCapacityBytes: async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    return {
      config: { diskCapacity: '1GB', clusters: { shop: { addresses } } },
      specific: { clusters: { shop: { diskCapacity: '2GB' } } },
      printed: [1e9, 2e9],
      observe: async (args) => {
        await run(`check audit --record ${args}`)
        const { forecasts } = JSON.parse((await run(`forecast -o json ${args}`)).stdout) as ForecastReport
        return forecasts.find(({ metric }) => metric.id === 'disk-usage')?.limit
      },
      observed: [1e9, 2e9],
    }
  },
  schedules: async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    const own = { addresses, schedules: { default: '2m', maintenance: 'off' } }
    const serve = { interval: '5m', schedules: { audit: '1h', maintenance: '2h' } }
    return {
      config: { serve, clusters: { shop: { addresses }, mail: own }, defaultCluster: 'shop' },
      specific: '--cluster mail',
      printed: [
        { default: '5m', audit: '1h', maintenance: '2h' },
        { default: '2m', audit: '1h', maintenance: 'off' },
      ],
      observe: readSchedules,
      observed: [
        { default: 5, audit: 60, maintenance: 120 },
        { default: 2, audit: 60 },
      ],
    }
  },
  history: async () => {
    const { addresses } = await startCluster({ nodes: 1 })
    return {
      config: { history: { file: 'a.db' } },
      specific: { history: { file: 'b.db' } },
      printed: [resolve('a.db'), resolve('b.db')],
      observe: (args) => listCreated(`check health/node-alive -s ${addresses[0]} --record ${args}`, '*.db'),
      observed: [['a.db'], ['b.db']],
    }
  },
}
