import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { checkServerIdentity, createSecureContext, getCACertificates, type PeerCertificate } from 'node:tls'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem, messageOf } from '@restate-preflight/core/host'
import type { Address } from './address.ts'
import { readText } from './read-text.ts'

/** TLS files in PEM format. Without `ca`, the CA certificates of Node.js are trusted. */
export interface TlsMaterial {
  readonly ca?: Uint8Array
  readonly cert?: Uint8Array
  readonly key?: Uint8Array
  /** Whether to accept certificates for other hosts, as nodes do with `tls.allowed-subject-names`. Default: false. */
  readonly anyHost?: boolean
}

/** The options for Node.js. `anyHost` only covers what `ca` has signed, because anyone can get a public certificate for some host. */
export const tlsOptions = ({ ca, cert, key, anyHost = false }: TlsMaterial) => ({
  ...(ca === undefined ? {} : { ca: Buffer.from(ca) }),
  ...(ca !== undefined &&
    anyHost && {
      checkServerIdentity: (host: string, certificate: PeerCertificate) =>
        isSignedBy(ca, certificate) ? undefined : checkServerIdentity(host, certificate),
    }),
  ...(cert === undefined ? {} : { cert: Buffer.from(cert) }),
  ...(key === undefined ? {} : { key: Buffer.from(key) }),
})

const isSignedBy = (ca: Uint8Array, { raw }: PeerCertificate): boolean => {
  const certificate = new X509Certificate(raw)
  const authorities =
    Buffer.from(ca)
      .toString()
      .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  return authorities.some((pem) => {
    try {
      return certificate.verify(new X509Certificate(pem).publicKey)
    } catch {
      // Node.js also ignores a damaged part of the file.
      return false
    }
  })
}

/** The options for an ingress or a service. It can have a public certificate, so `ca` is trusted in addition to those of Node.js. */
export const alsoTrusting = (ca: Uint8Array | undefined): { readonly ca?: (string | Buffer)[] } =>
  ca === undefined ? {} : { ca: [...getCACertificates(), Buffer.from(ca)] }

/** The files as they are now. */
export const currentTls = async (
  tls: TlsMaterial | (() => Promise<TlsMaterial>) = {},
): Promise<TlsMaterial> => (typeof tls === 'function' ? tls() : tls)

/**
 * The TLS options for a node. The certificate must match the advertised host, even if the node is reached by another one. With `anyHost`,
 * only its issuer counts.
 */
export const tlsOptionsFor = (
  { host, certifiedHost = host }: Pick<Address, 'host' | 'certifiedHost'>,
  material: TlsMaterial,
) => ({
  ...tlsOptions(material),
  ...(isIP(certifiedHost) === 0 ? { servername: certifiedHost } : {}),
  checkServerIdentity: (_host: string, certificate: PeerCertificate) =>
    material.anyHost === true ? undefined : checkServerIdentity(certifiedHost, certificate),
})

/** Paths of PEM files. */
export interface TlsPaths {
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
}

/**
 * Reads the files of --tls-ca, --tls-cert and --tls-key, or of settings with another `prefix`.
 * @throws PreflightError RP1008 if a file is missing, unreadable or not in PEM format, if only one of certificate and key is given, or
 * if they do not belong together.
 */
export const readTlsFiles = async (paths: TlsPaths, prefix = '--tls-'): Promise<TlsMaterial> => {
  if ((paths.cert === undefined) !== (paths.key === undefined)) {
    const [given, missing] =
      paths.cert === undefined ? [`${prefix}key`, `${prefix}cert`] : [`${prefix}cert`, `${prefix}key`]
    throw new PreflightError('RP1008', `${given} was given without ${missing}`, {
      target: paths.cert ?? paths.key ?? null,
    })
  }
  const names = ['ca', 'cert', 'key'] as const
  const entries = await Promise.all(
    names.flatMap((name) => {
      const path = paths[name]
      return path === undefined ? [] : [readPem(name, path, prefix).then((bytes) => [name, bytes] as const)]
    }),
  )
  const material: TlsMaterial = Object.fromEntries(entries)
  if (material.cert !== undefined) checkPair(material, paths, prefix)
  return material
}

/** Otherwise, each connection would fail, as if the node were the problem. */
const checkPair = (material: TlsMaterial, { cert = '', key = '' }: TlsPaths, prefix: string): void => {
  try {
    createSecureContext(tlsOptions(material))
  } catch (cause) {
    const reason = messageOf(cause)
    throw new PreflightError('RP1008', `${prefix}cert ${cert} and ${prefix}key ${key}: ${reason}`, {
      target: cert,
      cause,
    })
  }
}

/** The certificates of all public CAs take 250 kB. */
const maxPemBytes = 16 << 20

const readPem = async (name: keyof TlsPaths, path: string, prefix: string): Promise<Uint8Array> => {
  const text = await readText(path, maxPemBytes).catch((cause: unknown) => {
    throw new PreflightError('RP1008', `${prefix}${name} ${path}: ${fileProblem(cause)}`, {
      target: path,
      cause,
    })
  })
  if (text === null)
    throw new PreflightError('RP1008', `${prefix}${name} ${path}: the file exceeds the limit of 16 MiB`, {
      target: path,
    })
  const label = name === 'key' ? /-----BEGIN [A-Z ]*PRIVATE KEY-----/ : /-----BEGIN CERTIFICATE-----/
  if (!label.test(text)) {
    const expected = name === 'key' ? 'private key' : 'certificate'
    throw new PreflightError('RP1008', `${prefix}${name} ${path}: the file contains no PEM ${expected}`, {
      target: path,
    })
  }
  return Buffer.from(text)
}
