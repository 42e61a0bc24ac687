import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto'
import type { Certificate } from './certificate.ts'

/**
 * Creates a key and a self-signed certificate for a DNS name (RFC 5280, 4.1). Node.js can only read certificates. It cannot sign others, and
 * is valid at any time: the key ends with the process, and the clock of the API server may differ.
 */
export const selfSigned = (commonName: string, host: string): Certificate => {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const algorithm = sequence(objectId(ids.ecdsaWithSha256))
  const name = sequence(der(tags.set, sequence(objectId(ids.commonName), der(tags.utf8, commonName))))
  const hosts = sequence(objectId(ids.subjectAltName), der(tags.octets, sequence(der(tags.dnsName, host))))
  const content = sequence(
    der(tags.version, der(tags.integer, Buffer.of(2))),
    der(tags.integer, Buffer.of(1), randomBytes(15)),
    algorithm,
    name,
    sequence(der(tags.utcTime, '700101000000Z'), der(tags.generalizedTime, '99991231235959Z')),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(tags.extensions, sequence(hosts)),
  )
  const signature = der(tags.bits, Buffer.of(0), sign('sha256', content, privateKey))
  const parsed = new X509Certificate(sequence(content, algorithm, signature))
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()
  return { cert: parsed.toString(), key, expiresAt: parsed.validToDate }
}

const ids = { ecdsaWithSha256: '2a8648ce3d040302', commonName: '550403', subjectAltName: '551d11' } as const

const tags = {
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  objectId: 0x06,
  utf8: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  dnsName: 0x82,
  version: 0xa0,
  extensions: 0xa3,
} as const

/** A value of ASN.1 in DER: tag, length and content. */
const der = (tag: number, ...content: readonly (Buffer | string)[]): Buffer => {
  const body = Buffer.concat(content.map((part) => Buffer.from(part)))
  const { length } = body
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  return Buffer.concat([Buffer.of(tag, ...size), body])
}

const sequence = (...content: readonly Buffer[]): Buffer => der(tags.sequence, ...content)
const objectId = (hex: string): Buffer => der(tags.objectId, Buffer.from(hex, 'hex'))
