import { PreflightError } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { parseAddress, parseAddresses, parseAddressMap } from './address.ts'

describe('parseAddress', () => {
  it.each([
    ['localhost', 'http://localhost:5122'],
    ['127.0.0.1:6000', 'http://127.0.0.1:6000'],
    ['http://n1.example.com:5122/', 'http://n1.example.com:5122'],
    ['HTTPS://N1.Example.com', 'https://n1.example.com:5122'],
    ['[::1]', 'http://[::1]:5122'],
    ['https://[FE80::1]:70', 'https://[fe80::1]:70'],
    ['unix:/restate-data/n1/fabric.sock', 'unix:/restate-data/n1/fabric.sock'],
    ['unix:///Data/fabric.sock', 'unix:/Data/fabric.sock'],
    ['unix:6000', 'http://unix:6000'],
    [' restate-0.restate.svc.cluster.local:5122 ', 'http://restate-0.restate.svc.cluster.local:5122'],
  ])('reads %s', (text, url) => {
    expect(parseAddress(text).url).toBe(url)
  })

  it('returns the host without brackets', () => {
    expect(parseAddress('https://[::1]:70')).toEqual({
      scheme: 'https',
      host: '::1',
      port: 70,
      url: 'https://[::1]:70',
    })
  })

  it.each([
    ['', 'the address is empty', 'http://localhost:5122'],
    ['ftp://n1:21', '"ftp" is not http or https', 'http://n1:21'],
    ['unix:n1/fabric.sock', 'the path of the socket is not absolute', 'unix:/PATH'],
    ['dns:n1/x', '"dns" is not http or https', 'http://HOST:5122'],
    ['http://n1:5122/metrics', 'unexpected "/metrics" after host and port', 'http://n1:5122'],
    ['n1:5122?x=1', 'unexpected "?x=1" after host and port', 'http://n1:5122'],
    ['http://me:secret@n1:5122', 'user names are not supported', 'http://n1:5122'],
    ['::1', 'IPv6 addresses must be in brackets', 'http://[::1]:5122'],
    ['[::1', 'IPv6 addresses must be in brackets', 'http://[::1]:5122'],
    ['[n1]:5122', '"n1" is not an IPv6 address', 'http://[::1]:5122'],
    ['http://:5122', 'the host is missing', 'http://localhost:5122'],
    ['n1:0', '"0" is not a port from 1 to 65535', 'http://n1:5122'],
    ['n1:65536', '"65536" is not a port from 1 to 65535', 'http://n1:5122'],
    ['n1:', '"" is not a port from 1 to 65535', 'http://n1:5122'],
    ['http://n1:5122 http://n2:5122', 'unexpected text after host and port', 'http://n1:5122'],
    ['n 1:5122', '"n 1" is not a host name', 'http://n1:5122'],
  ])('refuses %j with a suggestion', (text, wrong, suggestion) => {
    expect(errorOf(text)).toEqual({
      code: 'RP1001',
      message: `invalid address "${text.replace('me:secret', '***')}": ${wrong}`,
      actions: [{ text: `Use an address such as ${suggestion}.` }],
      target: text.replace('me:secret', '***'),
    })
  })
})

describe('parseAddresses', () => {
  it('reads lists, drops duplicates and keeps the order', () => {
    const urls = parseAddresses(['n2, http://n1:5122', 'N2:5122']).map(({ url }) => url)
    expect(urls).toEqual(['http://n2:5122', 'http://n1:5122'])
  })

  it('refuses an empty entry', () => {
    expect(() => parseAddresses('n1,,n2')).toThrow('the address is empty')
  })
})

const errorOf = (text: string) => {
  try {
    return parseAddress(text)
  } catch (error) {
    if (!PreflightError.is(error)) throw error
    const { code, message, actions, target } = error
    return { code, message, actions, target }
  }
}

describe('parseAddressMap', () => {
  it('maps each advertised address to a reachable one, in any notation', () => {
    const map = parseAddressMap({ 'http://10.0.0.2:5122/': 'localhost:15122' })
    expect([...map].map(([advertised, { url }]) => [advertised, url])).toEqual([
      ['http://10.0.0.2:5122', 'http://localhost:15122'],
    ])
  })

  it.each([{ '10.0.0.2:0': 'localhost:15122' }, { '10.0.0.2': 'localhost:0' }])('refuses %o', (pairs) => {
    expect(() => parseAddressMap(pairs)).toThrow('is not a port from 1 to 65535')
  })
})
