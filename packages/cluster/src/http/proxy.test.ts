import { afterEach, expect, it, vi } from 'vitest'
import { parseProxy, proxyAdvice } from './proxy.ts'

const setVariables = (values: Readonly<Record<string, string>>): void => {
  for (const name of ['HTTP_PROXY', 'HTTPS_PROXY', 'ALL_PROXY', 'NO_PROXY'])
    vi.stubEnv(name, values[name]).stubEnv(name.toLowerCase(), undefined)
}
afterEach(() => void vi.unstubAllEnvs())

const [url, socks] = ['https://restate.shop.test', 'socks5://127.0.0.1:1080']

it.each([
  [url, 'restate.shop.test'],
  [url, 'localhost, .SHOP.test'],
  [url, '*.shop.test'],
  [url, 'shop.test:443'],
  [url, '*'],
  ['http://127.0.0.1:9070', '127.0.0.1'],
  ['http://[::1]:9070', '::1'],
])('does not validate the proxy for %s with NO_PROXY=%s', (target, NO_PROXY) => {
  setVariables({ ALL_PROXY: socks, NO_PROXY })
  expect(proxyAdvice(target, parseProxy('env', target))).toBe(
    '; no proxy was used, because NO_PROXY has this host',
  )
})

it.each(['', 'hop.test', 'shop.test:80', '*.restate.shop.test'])(
  'validates it with NO_PROXY=%s',
  (NO_PROXY) => {
    setVariables({ ALL_PROXY: socks, NO_PROXY })
    expect(() => parseProxy('env', url)).toThrow('Invalid proxy in ALL_PROXY')
  },
)

it.each([
  ['HTTP_PROXY', '; no proxy was used, because HTTPS_PROXY is not set'],
  ['HTTPS_PROXY', ', with --proxy'],
])('names the way to an https URL with only %s', (name, expected) => {
  setVariables({ [name]: 'http://127.0.0.1:3128' })
  expect(proxyAdvice(url, parseProxy('env', url))).toBe(expected)
})
