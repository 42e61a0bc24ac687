import { X509Certificate } from 'node:crypto'
import type { V1Pod } from '@kubernetes/client-node'
import { describe, expect, it } from 'vitest'
import { certificateOfPod, matchesRegistration, withRegistration } from './client-config.ts'
import { selfSigned } from './self-signed.ts'

const service = { name: 'guard', namespace: 'shop' }
const certOf = (name: string) => certificateOfPod(name, { service }).cert
const bundle = (...certs: readonly string[]) => btoa(certs.join(''))
const pod = (name: string, template = 'new', phase = 'Running', serviceAccountName = 'guard'): V1Pod => ({
  metadata: { name, labels: { 'pod-template-hash': template } },
  spec: { serviceAccountName, containers: [] },
  status: { phase },
})

const own = { pod: 'a', cert: certOf('a'), secretPath: '/validate/secret' }
const ofB = certOf('b')
const ofHelm = selfSigned('guard', 'guard.shop.svc').cert

describe('the registration of a pod', () => {
  it('has a certificate for the service, also with the longest names', () => {
    const long = { name: 's'.repeat(63), namespace: 'n'.repeat(63) }
    const certificate = new X509Certificate(certificateOfPod('p'.repeat(63), { service: long }).cert)
    expect(certificate.subjectAltName).toBe(`DNS:${long.name}.${long.namespace}.svc`)
    expect([certificate.verify(certificate.publicKey), certificate.ca]).toEqual([true, false])
  })

  it('fills a new webhook once', () => {
    expect(matchesRegistration({ service }, own)).toBe(false)
    const filled = withRegistration({ service }, own, [pod('a')])
    expect(filled).toEqual({ caBundle: bundle(own.cert), service: { ...service, path: own.secretPath } })
    expect(matchesRegistration(filled, own)).toBe(true)
    expect(withRegistration(filled, { ...own, secretPath: '/validate/other' }, [pod('a')])).toEqual(filled)
  })

  it('keeps the certificates of other pods until these are gone', () => {
    const config = { service, caBundle: bundle(ofB, certOf('a')) }
    const bundleWith = (...others: readonly V1Pod[]) =>
      withRegistration(config, own, [pod('a'), ...others]).caBundle
    expect(bundleWith(pod('b', 'old'))).toBe(bundle(ofB, own.cert))
    expect(bundleWith(pod('b', 'old', 'Failed'))).toBe(bundle(own.cert))
    expect(bundleWith()).toBe(bundle(own.cert))
  })

  it('keeps what the pods of an earlier release need until the rollout is complete', () => {
    const config = { service: { ...service, path: '/validate' }, caBundle: bundle(ofHelm) }
    expect(withRegistration(config, own, [pod('a'), pod('b', 'old')])).toEqual({
      ...config,
      caBundle: bundle(ofHelm, own.cert),
    })
    expect(withRegistration(config, own, [pod('a'), pod('serve', 'other', 'Running', 'serve')])).toEqual({
      service: { ...service, path: own.secretPath },
      caBundle: bundle(own.cert),
    })
  })

  it('leaves the bundle of cert-manager alone', () => {
    const config = { service, caBundle: bundle(ofHelm) }
    expect(withRegistration(config, { ...own, cert: null }, [pod('a')])).toEqual({
      ...config,
      service: { ...service, path: own.secretPath },
    })
  })
})
