// @module-tag clusters
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  createAuthority,
  startCluster,
  type CertificateOptions,
  type LocalCluster,
} from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, preflight, problems, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'

const dayMs = 86_400_000
const inDays = (days: number): Date => new Date(Date.now() + days * dayMs)

/** The steps build on each other. All nodes require client certificates, and read their files again every second. */
describe('a cluster that uses TLS', () => {
  const authority = createAuthority('our authority')
  const stranger = createAuthority('another authority')
  const hosts = ['127.0.0.1']
  let folder = ''
  let cluster: LocalCluster
  let [first, third] = ['', '']

  /** Writes a certificate and its key, and returns the flags for them. */
  const issue = async (file: string, options: Partial<CertificateOptions> = {}, from = authority) => {
    const { cert, key } = from.issue({ name: file, ...options })
    const [certFile, keyFile] = [join(folder, `${file}.pem`), join(folder, `${file}.key`)]
    await Promise.all([writeFile(certFile, cert), writeFile(keyFile, key)])
    return ['--tls-cert', certFile, '--tls-key', keyFile]
  }
  const ca = () => ['--tls-ca', join(folder, 'ca.pem')]
  let trusted: readonly string[] = []

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'restate-preflight-tls-'))
    await writeFile(join(folder, 'ca.pem'), authority.cert)
    await issue('nodes', { hosts })
    await issue('n3', { hosts })
    trusted = [...ca(), ...(await issue('client'))]
    const own = {
      RESTATE_TLS__CERT_FILE: join(folder, 'n3.pem'),
      RESTATE_TLS__KEY_FILE: join(folder, 'n3.key'),
    }
    cluster = await startCluster({
      driver: 'processes',
      nodes: [{}, {}, { env: own }],
      tls: { ca: join(folder, 'ca.pem'), cert: join(folder, 'nodes.pem'), key: join(folder, 'nodes.key') },
    })
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
    ;[first, third] = [cluster.node('n1').address, cluster.node('n3').address]
  })
  afterAll(async () => {
    await cluster.stop()
    await rm(folder, { recursive: true, force: true })
  })

  const certificates = () => [...trusted, '--select', 'health/certificates-valid']

  /** The error of a check that only knows one address. */
  const errorAt = async (address: string, args: readonly string[]) => {
    const report = await check(address, { args })
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 }, findings: [] })
    const [error] = report.errors
    return { code: error?.code, layer: error?.layers.at(-1), fix: stepsText(error?.actions ?? []) }
  }

  it('passes with the right certificates', async () => {
    const report = await check(first, { args: trusted })
    expect(problems(report)).toEqual([])
    expect(report).toMatchObject({ coverage: 1, gate: { exitCode: 0 } })
    expect(report.checks).toContainEqual(
      expect.objectContaining({ id: 'health/certificates-valid', outcome: 'pass' }),
    )
  })

  it('names the layer and the missing flag if the client is not set up', async () => {
    expect(await errorAt(first.replace('https', 'http'), [])).toEqual({
      code: 'RP2206',
      layer: expect.stringContaining('it requires TLS'),
      fix: expect.stringContaining('Use https://'),
    })
    expect(await errorAt(first, [])).toEqual({
      code: 'RP2202',
      layer: expect.stringMatching(/^TLS: the certificate is not trusted .*issued by "our authority"$/),
      fix: expect.stringContaining('--tls-ca'),
    })
    const rejected = { code: 'RP2205', fix: expect.stringContaining('--tls-cert and --tls-key') as string }
    expect(await errorAt(first, ca())).toEqual({
      ...rejected,
      layer: expect.stringMatching(/^TLS: it requires a trusted client certificate/),
    })
    expect(await errorAt(first, [...ca(), ...(await issue('stranger', {}, stranger))])).toEqual({
      ...rejected,
      layer: expect.stringMatching(/^TLS: it does not trust the client certificate/),
    })
    expect(await errorAt(first, [...ca(), ...(await issue('old', { validTo: inDays(-0.5) }))])).toEqual({
      ...rejected,
      layer: expect.stringMatching(/^TLS: the client certificate has expired/),
    })
  })

  it('refuses a key that does not belong to the certificate', async () => {
    const [, cert = ''] = await issue('one')
    const [, , , key = ''] = await issue('other')
    const { exitCode, stderr } = await preflight(['check', '-s', first, '--tls-cert', cert, '--tls-key', key])
    expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: expect.stringContaining('RP1008') })
  })

  const rotations: readonly (readonly [
    string,
    Partial<CertificateOptions>,
    { readonly code: string; readonly layer: RegExp; readonly fix: string },
    string,
  ])[] = [
    [
      'has expired',
      { hosts, validTo: inDays(-0.5) },
      { code: 'RP2204', layer: /^TLS: .*CERT_HAS_EXPIRED/, fix: 'Renew the certificate' },
      'not-valid',
    ],
    [
      'is for another host',
      { hosts: ['n4.example'] },
      { code: 'RP2203', layer: /^TLS: .*it is for "DNS:n4\.example"$/, fix: 'issue a certificate' },
      'other-host',
    ],
  ]
  it.each(rotations)(
    'finds a new certificate that %s',
    async (what, options, { code, layer, fix }, message) => {
      await issue('n3', options)
      await vi.waitFor(
        async () =>
          expect(await errorAt(third, trusted)).toEqual({
            code,
            layer: expect.stringMatching(layer),
            fix: expect.stringContaining(fix),
          }),
        eventually,
      )
      // The other nodes still use their open connections, so nothing else shows the problem.
      const report = await check(first, { args: trusted })
      expect(findingOf(report, 'health/certificates-valid')).toMatchObject({ message, severity: 'high' })
      expect(report.cluster.lifecycle.state).toMatch(/^(?:serving|reconfiguring)$/)
      expect(report.gate.exitCode).toBe(1)
      await solve(cluster, {
        ask: ['n1'],
        args: certificates(),
        faults: [
          {
            fault: `A new certificate ${what}`,
            finds: [`health/certificates-valid ${message}`],
            byHand: { after: () => issue('n3', { hosts }) },
          },
        ],
      })
    },
  )

  it('does not blame the cluster for a new certificate of another authority', async () => {
    await issue('n3', { hosts }, stranger)
    await vi.waitFor(async () => expect((await errorAt(third, trusted)).code).toBe('RP2202'), eventually)
    const { stdout } = await preflight(['check', '-s', first, ...trusted])
    expect(stdout).toContain('This machine cannot reach n3')
    expect(stdout).toContain('TLS: the certificate is not trusted')
    expect(stdout).toContain('--tls-ca')
  })

  it('finds a certificate that expires soon, until it is renewed', async () => {
    await solve(cluster, {
      ask: ['n1'],
      args: certificates(),
      faults: [
        {
          fault: 'A certificate expires soon',
          finds: ['health/certificates-valid expires-soon'],
          provoke: () => issue('n3', { hosts, validFrom: inDays(-300), validTo: inDays(20) }),
          byHand: { after: () => issue('n3', { hosts }) },
        },
      ],
    })
    expect(problems(await check(first, { args: trusted }))).toEqual([])
  })

  it('finds plaintext between nodes that prefer TLS, until they advertise https://', async () => {
    await using preferring = await startCluster({
      driver: 'processes',
      nodes: [{}, { deferred: true }],
      tls: {
        mode: 'prefer',
        ca: join(folder, 'ca.pem'),
        cert: join(folder, 'nodes.pem'),
        key: join(folder, 'nodes.key'),
      },
    })
    await preferring.provision({ partitions: 1 })
    const n2 = preferring.node('n2')
    for (const [name, file] of Object.entries({ CA: 'ca.pem', CERT: 'client.pem', KEY: 'client.key' }))
      vi.stubEnv(`RESTATECTL_TLS_${name}`, join(folder, file))
    await solve(preferring, {
      ask: ['n1'],
      args: [...trusted, '--select', 'consistency/tls-advertised'],
      faults: [
        {
          fault: 'A node with TLS advertises a plaintext address',
          finds: ['consistency/tls-advertised plaintext'],
          provoke: () =>
            n2.start({ env: { RESTATE_ADVERTISED_ADDRESS: n2.address.replace('https', 'http') } }),
          byHand: {
            after: async () => {
              await n2.kill()
              await n2.start()
            },
          },
        },
      ],
    })
    vi.unstubAllEnvs()
  })
})
