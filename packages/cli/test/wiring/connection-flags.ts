import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import http2 from 'node:http2'
import https from 'node:https'
import net from 'node:net'
import { expect } from 'vitest'
import { forwardTo } from './admin-proxy.ts'
import { configFile, exitCodes, listen, readReport, run, startCluster, writeJson } from './workspace.ts'

/** Tests by the flags that they try, separated by spaces. Each gets the name of the command. */
export type FlagTests = Readonly<Record<string, (command: string) => Promise<void>>>

export const connectionTests: FlagTests = {
  '--address --single-address': async (command) => {
    const cluster = await startCluster()
    const line = `${command} health/node-alive --address ${cluster.node('n1').address}`
    const countAsked = () => cluster.asked().get('/restate.node_ctl_svc.NodeCtlSvc/GetIdent')
    await run(`${line} --single-address`)
    expect(countAsked()).toBe(1)
    expect(await exitCodes(line, '')).toEqual([0])
    expect(countAsked()).toBe(1 + 3)
  },
  '--cluster': async (command) => {
    const [good, bad] = [await startCluster({ nodes: 1 }), await startCluster({ nodes: 1, from: 'waiting' })]
    writeJson(configFile, {
      clusters: { good: { addresses: good.addresses }, bad: { addresses: bad.addresses } },
    })
    expect(await exitCodes(`${command} provisioning --cluster`, 'good', 'bad')).toEqual([0, 1])
  },
  '--admin-url --admin-token-file': async (command) => {
    const { adminUrl } = await startCluster({ nodes: 1, adminToken: 'secret' })
    writeFileSync('token', 'secret\n')
    expect(await exitCodes(`${command} --admin-url ${adminUrl}`, '', '--admin-token-file token')).toEqual([
      3, 0,
    ])
  },
  '--environment': async (command) => {
    const { adminUrl } = await startCluster({ nodes: 1, adminToken: 'right' })
    const table = (name: string) => `[${name}]\nadmin_base_url = "${adminUrl}"\nbearer_token = "${name}"\n`
    writeFileSync('config.toml', table('right') + table('wrong'))
    expect(await exitCodes(`${command} --environment`, 'right', 'wrong')).toEqual([0, 3])
  },
  '--proxy': async (command) => {
    const { adminUrl } = await startCluster({ nodes: 1 })
    const refusing = await listen(net.createServer((socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n')))
    expect(await exitCodes(`${command} --admin-url ${adminUrl}`, '', `--proxy http://${refusing}`)).toEqual([
      0, 3,
    ])
  },
  '--tls-ca --tls-cert --tls-key': async (command) => {
    for (const file of ['server.pem', 'server.key'])
      copyFileSync(new URL(`../../../../e2e/fixtures/tls/${file}`, import.meta.url), file)
    const [cert, key] = [readFileSync('server.pem'), readFileSync('server.key')]
    const host = await listen(
      https.createServer(
        { cert, key, ca: cert, requestCert: true },
        forwardTo(await startCluster({ nodes: 1 })),
      ),
    )
    const [ca, client] = ['--tls-ca server.pem', '--tls-cert server.pem --tls-key server.key']
    expect(await exitCodes(`${command} --admin-url https://${host}`, ca, client, `${ca} ${client}`)).toEqual([
      3, 3, 0,
    ])
  },
  '--namespace --kube-context': async (command) => {
    const paths: string[] = []
    const host = await listen(
      http.createServer(({ url = '' }, response) => {
        paths.push(url)
        response.writeHead(403).end('{}')
      }),
    )
    const names = ['current', 'other']
    writeJson('kubeconfig', {
      'current-context': 'current',
      contexts: names.map((name) => ({ name, context: { cluster: name } })),
      clusters: names.map((name) => ({ name, cluster: { server: `http://${host}/${name}` } })),
    })
    expect(await exitCodes(command, '--namespace shop --kube-context other')).toEqual([3])
    expect(paths).toContainEqual(expect.stringContaining('/other/api/v1/namespaces/shop/pods'))
  },
  // Without these two flags, the timeout of the run would come first.
  '--connect-timeout': async (command) => {
    const report = await readReport(
      `${command} -s ${await listen(net.createServer())} --connect-timeout 20ms --timeout 20s`,
    )
    expect(report).toMatchObject({ run: { aborted: false }, gate: { exitCode: 3 } })
  },
  '--rpc-timeout': async (command) => {
    const report = await readReport(
      `${command} -s ${await listen(http2.createServer())} --rpc-timeout 20ms --timeout 20s`,
    )
    expect(report).toMatchObject({ run: { aborted: false }, gate: { exitCode: 3 } })
  },
  '--timeout': async (command) => {
    const report = await readReport(`${command} -s ${await listen(http2.createServer())} --timeout 20ms`)
    expect(report).toMatchObject({ run: { aborted: true }, gate: { exitCode: 3 } })
  },
  '--concurrency': async (command) => {
    const open = { now: 0, most: 0 }
    const slowNode = () =>
      listen(
        http2.createServer((_, response) => {
          open.most = Math.max(open.most, ++open.now)
          setTimeout(() => {
            open.now--
            response.writeHead(404).end()
          }, 20)
        }),
      )
    await run(`${command} health/node-alive -s ${await slowNode()},${await slowNode()} --concurrency 1`)
    expect(open.most).toBe(1)
  },
}
