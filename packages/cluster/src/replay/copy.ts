import {
  formatDuration,
  type Manifest,
  type PinnedCall,
  type ReplayAnswer,
  sdkOf,
} from '@restate-preflight/core/host'
import { Client, Pool } from 'undici'
import type { Candidate } from '../deployments/candidate.ts'
import { clientOptions, discoverCopy } from '../deployments/discover.ts'
import { readBody } from '../http/body.ts'
import { replayAnswerIn } from './answer.ts'

/** The copy of a service. It gets neither the token nor the client certificate for the cluster. Redirects are not followed. */
export interface ServiceCopy extends AsyncDisposable {
  /** @throws PreflightError RP4035 */
  discover(): Promise<Manifest>
  /** Only after `discover`, which finds out the version of HTTP. Never rejects. */
  invoke(
    call: Pick<PinnedCall, 'id' | 'service' | 'handler' | 'protocol'>,
    body: Buffer,
  ): Promise<ReplayAnswer>
}

/** The text of a mismatch can quote a payload of the largest journal and its replacement. */
const maxMiB = 32

export const openCopy = (candidate: Candidate, timeoutMs: number, signal: AbortSignal): ServiceCopy => {
  const { origin, pathname } = new URL(candidate.address)
  let pool: Pool | undefined
  let sdk = sdkOf(null)
  // This ends all requests, also those that still connect.
  const end = () => void pool?.destroy()
  signal.addEventListener('abort', end)
  return {
    discover: async () => {
      const { manifest, useHttp1 } = await discoverCopy(candidate, timeoutMs, signal)
      const options = clientOptions({ ...candidate, useHttp1 }, timeoutMs)
      // A pool ignores `h2Options` when it connects.
      pool = new Pool(origin, { factory: () => new Client(origin, options) })
      sdk = sdkOf(manifest.sdk)
      return manifest
    },
    invoke: async ({ id, service, handler, protocol }, body) => {
      if (pool === undefined) return { kind: 'unusable', reason: 'the copy was not discovered' }
      const type = `application/vnd.restate.invocation.v${protocol}`
      // The timer of `AbortSignal.timeout` would keep each request in memory until it fires.
      const timeout = new AbortController()
      const timer = setTimeout(() => timeout.abort(), timeoutMs)
      try {
        const response = await pool.request({
          method: 'POST',
          path: `${pathname.replace(/\/$/, '')}/invoke/${encodeURIComponent(service)}/${encodeURIComponent(handler)}`,
          headers: {
            ...candidate.headers,
            'content-type': type,
            accept: type,
            'x-restate-invocation-id': id,
          },
          body,
          signal: timeout.signal,
        })
        const answer = await readBody(response.body, maxMiB * 2 ** 20)
        if (response.statusCode !== 200) return unusable(`the copy responds with HTTP ${response.statusCode}`)
        return answer.refusal === undefined
          ? replayAnswerIn(answer.bytes, sdk.errors)
          : unusable(answer.refusal)
      } catch (error) {
        const { name, code = name } = error as NodeJS.ErrnoException
        return unusable(
          timeout.signal.aborted
            ? `the copy did not finish within ${formatDuration(timeoutMs)}`
            : `the connection to the copy failed (${code})`,
        )
      } finally {
        clearTimeout(timer)
      }
    },
    [Symbol.asyncDispose]: async () => {
      signal.removeEventListener('abort', end)
      await pool?.destroy()
    },
  }
}

const unusable = (reason: string): ReplayAnswer => ({ kind: 'unusable', reason })
