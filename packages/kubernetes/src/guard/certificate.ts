import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createSecureContext } from 'node:tls'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem, messageOf } from '@restate-preflight/core/host'

/** The certificate of the webhook with its key, in PEM format. */
export interface Certificate {
  readonly cert: string
  readonly key: string
  readonly expiresAt: Date
}

/**
 * Reads the files of a mounted TLS Secret.
 * @throws PreflightError RP1270 if they are missing, have expired, or do not belong together, as in the middle of a renewal.
 */
export const readCertificate = async (directory: string, nowMs: number): Promise<Certificate> => {
  const read = (name: string) =>
    readFile(join(directory, name), 'utf8').catch((cause: unknown) => {
      throw new PreflightError('RP1270', `${join(directory, name)}: ${fileProblem(cause)}`, { cause })
    })
  const cert = await read('tls.crt')
  const key = await read('tls.key')
  try {
    const parsed = new X509Certificate(cert)
    if (!parsed.checkPrivateKey(createPrivateKey(key)))
      throw new Error('the key belongs to another certificate')
    // The API server would not call the guard, and by default let every pod go.
    if (parsed.validToDate.getTime() < nowMs)
      throw new Error(`it expired at ${parsed.validToDate.toISOString()}`)
    createSecureContext({ cert, key })
    return { cert, key, expiresAt: parsed.validToDate }
  } catch (cause) {
    const reason = messageOf(cause)
    throw new PreflightError('RP1270', `Cannot use tls.crt and tls.key in ${directory}: ${reason}.`, {
      cause,
    })
  }
}
