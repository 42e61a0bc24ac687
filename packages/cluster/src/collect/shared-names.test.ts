import { expect, it } from 'vitest'
import { parseAddress } from '../address.ts'
import type { Collected } from './collected.ts'
import { addressesBehindNames } from './shared-names.ts'

const reached = (url: string, ip: string | undefined, ok = true) => ({
  session: { address: parseAddress(url), ip },
  replies: { ident: { ok } },
})
const [name, ip] = ['http://localhost:5122', '127.0.0.1']
const byIp = reached(`http://${ip}:5122`, ip)

it.each([
  ['a name of a node that is also read by its IP address', [byIp, reached(name, ip)], [name]],
  ['such a name that has not answered', [byIp, reached(name, ip, false)], undefined],
  ['a name that is reached through a gateway', [reached(name, undefined)], undefined],
  ['an IP address that is mapped to another one', [reached('http://127.0.0.2:5122', ip)], undefined],
])('decides whether to read the cluster again for %s', async (_, contacts, expected) => {
  const collected = { addresses: contacts.map(({ session }) => session.address), contacts }
  const behind = await addressesBehindNames(collected as unknown as Collected, new AbortController().signal)
  expect(behind === null ? undefined : [...behind.sharedNames]).toEqual(expected)
})
