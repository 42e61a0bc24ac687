import { serveEndpoint } from '@restate-preflight/local-cluster'
import { describe, expect, it } from 'vitest'
import { parseDeploymentAddress } from './candidate.ts'
import { discover } from './discover.ts'
import { parseManifest } from './manifest.ts'

describe('a deployment address', () => {
  const arn = 'arn:aws:lambda:eu-west-1:000000000000:function:cart'

  it.each([
    [' cart:9080\n', 'http://cart:9080', 'http://cart:9080'],
    ['https://cart:443/v8', 'https://cart:443/v8', 'https://cart:443/v8'],
    ['http://me:pw@cart/a@b?key=1', 'http://me:pw@cart/a@b?key=1', 'http://cart/a@b'],
    [`${arn}:$LATEST`, `${arn}:$LATEST`, `${arn}:$LATEST`],
  ])('%j is sent as %s', (text, address, shown) => {
    expect(parseDeploymentAddress(text)).toEqual({ address, shown })
  })

  it.each([
    ['', 'it is not a URL'],
    ['http://cart /v8', 'it is not a URL'],
    ['ftp://me:pw@cart?key=1', '"ftp://***@cart": it must start with http://'],
    [arn, 'NAME:VERSION'],
  ])('%j is refused', (text, reason) => {
    expect(() => parseDeploymentAddress(text)).toThrow(reason)
  })
})

const manifest = (services: unknown) =>
  JSON.stringify({ minProtocolVersion: 5, maxProtocolVersion: 6, services })

describe('a manifest', () => {
  it('gets the defaults that Restate applies', () => {
    const cart = {
      name: 'Cart',
      ty: 'VIRTUAL_OBJECT',
      ingressPrivate: true,
      handlers: [{ name: 'add', input: null }],
    }
    expect(parseManifest(manifest([cart]), 'm.json').services).toMatchObject([
      {
        kind: 'virtual-object',
        isPublic: false,
        handlers: [{ kind: 'exclusive', isPublic: false, input: null }],
      },
    ])
  })

  it.each([
    ['\n', 'it is empty'],
    ['<html>', 'it is not valid JSON (line 1, column 1)'],
    ['{\n"services": [1,]\n}', 'it is not valid JSON (line 2, column 16)'],
    ['[]', 'it is not an object'],
    [`${'['.repeat(128)}${']'.repeat(128)}`, 'it is nested more than 127 levels deep'],
    ['{}', 'services is missing or invalid'],
    [manifest([{ name: 'Cart', ty: 'VirtualObject', handlers: [] }]), 'services[0].ty is missing or invalid'],
  ])('%j is refused', (text, reason) => {
    expect(() => parseManifest(text, 'm.json')).toThrow(`m.json is not a manifest: ${reason}`)
  })

  it('names the first of very many errors', () => {
    const text = JSON.stringify({ services: Array.from({ length: 70_000 }, () => ({})) })
    expect(() => parseManifest(text, 'm.json')).toThrow('services[0].name is missing or invalid')
  })
})

describe('discovery from this machine', () => {
  it.each([
    ['/moved', 'HTTP 302', 60_000],
    ['/large', 'the response is larger than 16 MiB', 60_000],
    ['/silent', 'no response within 100ms', 100],
  ])('fails for %s', async (path, reason, timeoutMs) => {
    await using endpoint = await serveEndpoint(({ url }, response) => {
      if (url === '/moved/discover') response.writeHead(302, { location: '/large/discover' }).end()
      if (url === '/large/discover') response.end(Buffer.alloc(17 * 2 ** 20, ' '))
    })
    const candidate = parseDeploymentAddress(`${endpoint.uri}${path}/`)
    await expect(discover(candidate, timeoutMs, new AbortController().signal)).rejects.toMatchObject({
      code: 'RP4030',
      message: `GET ${endpoint.uri}${path}/discover: ${reason}`,
    })
  })
})
