import { readFile } from 'node:fs/promises'
import { createSecureServer } from 'node:http2'
import { fileURLToPath } from 'node:url'
import { facts } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { openCluster, parseAddresses, parseAddressMap, readTlsFiles } from '../src/index.ts'
import { clusterAt, gists, nodeGists } from './support/collecting.ts'
import { closedPort, fakeCluster } from './support/fake-node.ts'
import { serving } from './support/serving.ts'

it('an address map leads to nodes whose advertised address cannot be reached', async () => {
  await using fake = await fakeCluster()
  await using other = await fakeCluster()
  const [n1, n2] = fake.nodes.map(({ address }) => address)
  const [, elsewhere] = other.nodes
  if (n1 === undefined || n2 === undefined || elsewhere === undefined) throw new Error('three nodes')
  const addressMap = parseAddressMap({ [`${n2}/`]: elsewhere.address })
  await using cluster = clusterAt([n1], { addressMap })
  const snapshot = await cluster.collect()
  expect(nodeGists(snapshot)).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
  expect(gists(snapshot)['node.advertised']).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
  expect(snapshot.nodes.map(({ address }) => address)).toContain(n2)
  expect(fake.nodes[1]?.calls).toEqual([])
  expect(elsewhere.calls).toContain('GetIdent')

  await using metadata = openCluster({ addresses: parseAddresses([n1]), addressMap })
  const before = elsewhere.calls.length
  const look = await metadata.discover({ signal: AbortSignal.timeout(10_000) })
  expect(look.nodes.map(({ error }) => error)).toEqual([null, null, null])
  expect(elsewhere.calls.length).toBeGreaterThan(before)
  expect(fake.nodes[1]?.calls).toEqual([])
})

it('an error names the mapped address if it does not answer either', async () => {
  const reachable = `http://127.0.0.1:${await closedPort()}`
  const addressMap = parseAddressMap({ 'n2.restate': reachable })
  await using cluster = clusterAt(['http://n2.restate'], { addressMap })
  const contact = factOf(await cluster.collect(), facts.addressContact, 'http://n2.restate:5122')
  expect(contact.status === 'unavailable' && contact.error).toMatchObject({
    code: 'RP2101',
    target: 'http://n2.restate:5122',
    message: `http://n2.restate:5122 is mapped to ${reachable}: connection refused (ECONNREFUSED)`,
  })
})

it('a mapped node needs the certificate of its advertised host', async () => {
  const pem = (name: string): string => fileURLToPath(new URL(`tls/${name}.pem`, import.meta.url))
  const key = await readFile(pem('elsewhere').replace(/pem$/, 'key'))
  const plain = createSecureServer({ cert: await readFile(pem('elsewhere')), key }, (_, response) =>
    response.end(),
  )
  await using server = await serving(plain)
  const reachable = `https://127.0.0.1:${server.port}`
  const tls = await readTlsFiles({ ca: pem('ca') })
  const codeAt = async (advertised: string, anyHost = false): Promise<string> => {
    const addressMap = parseAddressMap({ [advertised]: reachable })
    await using cluster = clusterAt([advertised], { addressMap, tls: { ...tls, anyHost } })
    return Object.values(gists(await cluster.collect({ needs: new Set() }))['address.contact'] ?? {}).join()
  }
  expect(await codeAt('https://n2.restate')).toBe('RP2203')
  // The certificate is trusted, so the connection gets far enough to see that this is not a Restate node.
  expect(await codeAt('https://elsewhere.example')).toBe('RP2303')
  expect(await codeAt('https://n2.restate', true)).toBe('RP2303')
})
