import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, describe, expect, it } from 'vitest'
import { parseDeploymentAddress } from '../src/deployments/candidate.ts'
import { openAdminClient, parseAdminUrl, parseToken, readTlsFiles, readTokenFile } from '../src/index.ts'
import { openCopy } from '../src/replay/copy.ts'
import { serving } from './support/serving.ts'

const { signal } = new AbortController()
const pem = (name: string) => readFileSync(join(import.meta.dirname, 'tls', name))

const folder = mkdtempSync(join(tmpdir(), 'input-'))
afterAll(() => rmSync(folder, { recursive: true }))
const fileWith = (content: string | Buffer): string => {
  writeFileSync(join(folder, 'file'), content)
  return join(folder, 'file')
}

describe.each<[string, (text: string) => Buffer]>([
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16 of PowerShell', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16, big-endian', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('in %s,', (_, encoded) => {
  it('a token is read', async () => {
    expect(await readTokenFile(fileWith(encoded('sesame\r\n')))).toBe('sesame')
  })

  it('a certificate is read', async () => {
    const { ca } = await readTlsFiles({ ca: fileWith(encoded(String(pem('ca.pem')))) })
    expect(ca).toEqual(pem('ca.pem'))
  })
})

it('refuses a token of more than 16 KiB', async () => {
  const refusal = { code: 'RP1046', message: expect.stringContaining('16 KiB') as string }
  await expect(readTokenFile(fileWith('a'.repeat(40_000)))).rejects.toMatchObject(refusal)
  expect(() => parseToken('a'.repeat(40_000), 'RESTATE_AUTH_TOKEN')).toThrow(expect.objectContaining(refusal))
})

describe.each([parseAdminUrl, parseDeploymentAddress])('%o', (parse) => {
  it.each([
    'http://me:12/s3cr3t@host',
    'me:/s3cr3t@host:9070',
    'http://me:p@ss/s3cr3t@host:9070',
    'http://me:12#s3cr3t@host',
  ])('refuses %s without its password', (text) => {
    expect(() => parse(text)).toThrow(/^Invalid [a-z ]+ "(?:http:\/\/)?\*\*\*@host[:\d]*": .*%2F/i)
  })

  it.each(['http://host:9080/@shop/cart', 'http://host:9080/cart@v2', 'http://host/a@b'])(
    'accepts %s',
    (text) => {
      expect(Object.values(parse(text))).toContain(text)
    },
  )
})

describe('Retry-After of the Admin API', () => {
  const limited = (seconds: string, times: number[]) =>
    serving(
      createServer((_, response) => {
        if (times.push(Date.now()) === 1) response.writeHead(429, { 'retry-after': seconds })
        response.end('{}')
      }),
    )

  it('is waited for', async () => {
    const times: number[] = []
    await using server = await limited('1', times)
    using client = await openAdminClient({ url: `http://127.0.0.1:${server.port}/short` })
    expect(await client.get('/version', signal)).toEqual({})
    expect(times[1]).toBeGreaterThan((times[0] ?? 0) + 900)
  })

  it('is reported if it exceeds the timeout, and also holds for the next read', async () => {
    const times: number[] = []
    await using server = await limited('3600', times)
    for (const path of ['/version', '/services']) {
      using client = await openAdminClient({ url: `http://127.0.0.1:${server.port}/long` })
      await expect(client.get(path, signal)).rejects.toMatchObject({
        code: 'RP4021',
        message: expect.stringContaining('the server asks to wait for') as string,
      })
    }
    expect(times).toHaveLength(1)
  })
})

it('trusts the CA of the cluster for a service', async () => {
  const manifest = '{"minProtocolVersion":5,"maxProtocolVersion":5,"services":[]}'
  await using server = await serving(
    createSecureServer({ cert: pem('server.pem'), key: pem('server.key') }, ({ method }, response) =>
      method === 'GET' ? response.end(manifest) : response.writeHead(418).end(),
    ),
  )
  const candidate = parseDeploymentAddress(`https://127.0.0.1:${server.port}`)
  await using untrusted = openCopy(candidate, 13_000, signal)
  await expect(untrusted.discover()).rejects.toMatchObject({ code: 'RP4035' })
  await using copy = openCopy({ ...candidate, ca: pem('ca.pem') }, 13_000, signal)
  await copy.discover()
  expect(
    await copy.invoke({ id: 'inv_1', service: 'A', handler: 'b', protocol: 5 }, Buffer.alloc(1)),
  ).toEqual({
    kind: 'unusable',
    reason: 'the copy responds with HTTP 418',
  })
})

it('refuses input that would fill the heap of a pod', { timeout: 60_000 }, async () => {
  await using server = await serving(
    createServer(({ url = '' }, response) => response.end(`[${'{},'.repeat(Number(url.slice(1)))}{}]`)),
  )
  const script = `
    import { openAdminClient } from ${JSON.stringify(import.meta.resolve('../src/admin/admin-client.ts'))}
    import { parseManifest } from ${JSON.stringify(import.meta.resolve('../src/deployments/manifest.ts'))}
    const print = (read) => read.then(({ length }) => String(length), ({ code }) => code).then(console.log)
    using client = await openAdminClient({ url: 'http://127.0.0.1:${server.port}', timeoutMs: 50_000 })
    for (const path of ['/5000000', '/50000']) await print(client.get(path, new AbortController().signal))
    await print(Promise.try(parseManifest, JSON.stringify({ services: Array(400_000).fill({}) }), 'manifest'))`
  const flags = ['--max-heap-size=259', '--conditions=@restate-preflight/source', '--input-type=module']
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, '--eval', script])
  expect(stdout).toBe('RP4022\n50001\nRP1051\n')
})
