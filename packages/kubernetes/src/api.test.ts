import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest'
import { openKubernetes } from './api.ts'
import { openTunnel } from './gateway/tunnel.ts'

// The tests also run in a terminal.
vi.mock('node:tty', () => ({ isatty: () => false }))

const folder = mkdtempSync(join(tmpdir(), 'preflight-api-'))
afterAll(() => rmSync(folder, { recursive: true }))
/** The next responses, each a status and its `Retry-After`. After them, requests succeed. */
const refusals: (readonly [number, string?])[] = []
const received: NodeJS.Dict<string[]>[] = []
const server = createServer(({ headers, headersDistinct }, response) => {
  received.push(headersDistinct)
  const [status = 200, retryAfter] = refusals.shift() ?? []
  response.writeHead(status, retryAfter === undefined ? {} : { 'retry-after': retryAfter })
  response.end(JSON.stringify(headers.authorization ?? null))
})
await once(server.listen(0, '127.0.0.1'), 'listening')
afterAll(() => server.close())
afterEach(() => {
  vi.restoreAllMocks()
  refusals.length = 0
  received.length = 0
})

const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
const open = (cluster: object, user?: object, timeoutMs = 60_000) => {
  const config = {
    clusters: [{ name: 'own', cluster: { server: url, ...cluster } }],
    users: [{ name: 'own', user }],
    contexts: [{ name: 'own', context: { cluster: 'own', user: user && 'own' } }],
    'current-context': 'own',
  }
  writeFileSync(join(folder, 'config'), JSON.stringify(config))
  return openKubernetes({ env: { KUBECONFIG: join(folder, 'config') }, timeoutMs })
}
/** Returns the header `Authorization` of a request. */
const ask = (...context: Parameters<typeof open>) =>
  open(...context).request({ verb: 'list', resource: 'pods' })
const askWith = (exec: object, timeoutMs?: number) =>
  ask({ 'insecure-skip-tls-verify': true }, { exec }, timeoutMs)
const script = (code: string) => ({ command: 'sh', args: ['-c', code] })

describe('a context for kubectl proxy', () => {
  it('works without a user, and sends no credentials over HTTP', async () => {
    expect(await ask({})).toBeNull()
    expect(await ask({}, { token: 'secret' })).toBeNull()
  })
})

describe('a busy API', () => {
  it('gets the request again after the pause that it asks for', async () => {
    refusals.push([429, '1'], [503, '0'])
    await expect(ask({})).resolves.toBeNull()
    expect(received).toHaveLength(3)
  })

  it('gets a port-forward again', async () => {
    refusals.push([429, '0'], [404])
    const to = { namespace: 'shop', pod: 'restate-0', port: 5122 }
    await expect(openTunnel(open({}), to, new AbortController().signal)).rejects.toMatchObject({
      status: 404,
    })
  })

  it.each<[string, readonly [number, string?], number]>([
    ['refuses without a pause', [429], 1],
    ['forbids the request', [403, '0'], 1],
    ['asks for an hour', [429, '3600'], 1],
    ['stays busy', [429, '0'], 11],
  ])('is not asked for ever if it %s', async (_, refusal, requests) => {
    refusals.push(...Array.from({ length: 20 }, () => refusal))
    await expect(ask({})).rejects.toMatchObject({ code: 'RP2504', status: refusal[0] })
    expect(received).toHaveLength(requests)
  })
})

// The expected values are those that kubectl 1.34 sends.
describe('a user who acts as another one', () => {
  const impersonation = () =>
    Object.entries(received[0] ?? {}).filter(([name]) => name.startsWith('impersonate'))

  it('sends the name, the UID, the groups and the extra fields', async () => {
    const extra = { 'acme.com/team': ['shop', 'mail'] }
    await ask({}, { as: 'jane', 'as-uid': '7', 'as-groups': ['readers', 'ops'], 'as-user-extra': extra })
    expect(Object.fromEntries(impersonation())).toEqual({
      'impersonate-user': ['jane'],
      'impersonate-uid': ['7'],
      'impersonate-group': ['readers', 'ops'],
      'impersonate-extra-acme.com%2fteam': ['shop', 'mail'],
    })
  })

  it('is not made up for an ordinary user', async () => {
    await ask({ 'insecure-skip-tls-verify': true }, { token: 'own', 'as-groups': null })
    expect(impersonation()).toEqual([])
  })

  it.each([{ 'as-groups': ['readers'] }, { as: 'jane', 'as-groups': 'readers' }])(
    'is refused for %j',
    (user) => {
      expect(() => open({}, user)).toThrow(expect.objectContaining({ code: 'RP1061' }))
    },
  )
})

describe('a login program', () => {
  it.each([true, false])('gets the cluster if provideClusterInfo is %s', async (provideClusterInfo) => {
    const info = join(folder, `info-${provideClusterInfo}`)
    writeFileSync(join(folder, 'ca.pem'), 'own CA')
    const program = script(`echo "$KUBERNETES_EXEC_INFO" > ${info}; echo '{"status": {"token": "own"}}'`)
    const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'shop' } }]
    const cluster = { 'insecure-skip-tls-verify': true, 'certificate-authority': 'ca.pem', extensions }
    await ask(cluster, { exec: { ...program, provideClusterInfo } })
    const described = {
      server: url,
      'insecure-skip-tls-verify': true,
      'certificate-authority-data': btoa('own CA'),
      config: { audience: 'shop' },
    }
    expect(JSON.parse(readFileSync(info, 'utf8'))).toHaveProperty('spec', {
      interactive: false,
      ...(provideClusterInfo && { cluster: described }),
    })
  })

  it('shows its messages, and runs once for all requests', async () => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const runs = join(folder, 'runs')
    const program = script(
      `echo "$KUBERNETES_EXEC_INFO" >> ${runs}; printf 'Open the link' >&2; echo '{"status": {"token": "own"}}'`,
    )
    expect(await Promise.all([askWith(program), askWith(program)])).toEqual(['Bearer own', 'Bearer own'])
    expect(write.mock.calls).toEqual([['Open the link']])
    expect(JSON.parse(readFileSync(runs, 'utf8'))).toMatchObject({ spec: { interactive: false } })
  })

  it('runs again when its token has expired', async () => {
    const program = script(
      `echo '{"status": {"token": "'$$'", "expirationTimestamp": "2020-01-01T00:00:00Z"}}'`,
    )
    expect(await askWith(program)).not.toBe(await askWith(program))
  })

  it.each([
    [script('echo expired >&2; exit 7'), 'sh failed with exit code 7: expired.'],
    [script('echo secret'), 'sh did not print an ExecCredential.'],
    [{ ...script('true'), interactiveMode: 'Always' }, 'sh needs a terminal.'],
    [{ command: 'no-such-login', installHint: 'Install it.' }, 'could not be started (ENOENT): Install it.'],
  ])('names the cause if %j fails', async (program, cause) => {
    vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    await expect(askWith(program)).rejects.toMatchObject({
      code: 'RP2502',
      message: expect.stringContaining(cause),
    })
  })

  it('is ended if it waits without a terminal', async () => {
    await expect(askWith(script('exec sleep 600'), 50)).rejects.toThrow('sh did not finish within 0.05 s')
  })
})
