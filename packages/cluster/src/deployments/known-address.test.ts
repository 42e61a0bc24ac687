import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { type Candidate, parseDeploymentAddress } from './candidate.ts'
import { dryRun } from './dry-run.ts'
import { ignoredOptions, respelled } from './known-address.ts'

it.each<[Partial<Candidate>, readonly string[]]>([
  [{}, []],
  [{ headers: { a: '1' }, metadata: { m: '1' }, idToken: {} }, []],
  [{ headers: { a: '2', b: '1' } }, ['header a', 'header b']],
  [{ address: 'http://cart/v8' }, ['url']],
  [{ address: 'https://cart/v8?key=1' }, ['url']],
  [{ useHttp1: true, metadata: { m: '2' } }, ['http1', 'metadata m']],
  [{ idToken: { serviceAccount: 'other' } }, ['id-token']],
  [{ assumeRoleArn: 'arn:role' }, ['role']],
])('knows what a known address ignores of %j', (options, names) => {
  const ignored = ignoredOptions(
    { ...parseDeploymentAddress('https://cart/v8'), ...options },
    {
      uri: 'https://cart/v8',
      http_version: 'HTTP/2.0',
      additional_headers: { a: '1' },
      metadata: { m: '1' },
      auth: { GoogleIdToken: { audience: 'https://cart' } },
    },
  )
  expect(ignored.map(({ kind, name }) => `${kind} ${name ?? ''}`.trim())).toEqual(names)
})

it.each([
  ['http://cart:9080/v8?key=1', 'http://cart:9080/v8/?key=1'],
  ['http://cart/v8/', 'http://cart/v8'],
  ['https://cart', 'https://cart:443'],
  ['https://cart:443/', 'https://cart/'],
  ['http://me:1@[::1]:9080', 'http://me:1@[::1]:09080'],
  ['arn:aws:lambda:eu:0:function:cart:live', undefined],
])('writes %s as %s', (address, other) => {
  expect(respelled(parseDeploymentAddress(address))?.address).toBe(other)
})

it('sends the options in a dry run without force, and keeps the audience for another spelling', async () => {
  const bodies: unknown[] = []
  await using admin = createServer((request, response) => {
    void json(request).then((body) => {
      bodies.push(body)
      response.writeHead(201).end('{"services":[]}')
    })
  })
  await once(admin.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(admin.address() as AddressInfo).port}`
  const candidate = {
    ...parseDeploymentAddress('https://cart'),
    idToken: { serviceAccount: 'ci' },
    metadata: { m: '1' },
  }
  for (const one of [candidate, respelled(candidate) ?? candidate])
    await dryRun({ url }, one, AbortSignal.timeout(60_000))
  const always = { metadata: { m: '1' }, dry_run: true, force: false }
  expect(bodies).toEqual([
    { ...always, uri: 'https://cart', auth: { GoogleIdToken: { impersonate_service_account: 'ci' } } },
    {
      ...always,
      uri: 'https://cart:443',
      breaking: true,
      auth: { GoogleIdToken: { impersonate_service_account: 'ci', audience: 'https://cart' } },
    },
  ])
})
