import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import type { Manifest } from '@restate-preflight/core/host'
import { openAdminClient } from '../admin/admin-client.ts'
import type { RawConnection } from '../admin/registry.ts'
import { parseDeploymentAddress } from './candidate.ts'
import { discoveredIn, type RawRegistered } from './contracts.ts'
import { findAdminEndpoint, type AdminOptions } from './with-deployment-facts.ts'

/** Many endpoints cannot be reached from a pipeline, which must not delay it for long. */
const timeoutMs = 3_000

/**
 * What Restate has registered for a deployment, and what its endpoint offers to this machine. Null if either cannot be read, or if
 * Restate may reach other code at that address. Never rejects.
 */
export const readBothManifests = async (
  snapshot: Snapshot,
  id: string,
  options: AdminOptions,
  signal: AbortSignal,
): Promise<{ readonly registered: Manifest; readonly offered: Manifest } | null> => {
  try {
    const admin = await findAdminEndpoint(
      snapshot,
      valueOf(snapshot, facts.adminApi)?.address ?? '',
      options,
      signal,
    )
    using client = await openAdminClient(admin)
    const raw = (await client.get(`/deployments/${encodeURIComponent(id)}`, signal)) as RawRegistered &
      RawConnection
    if (raw.uri === undefined || (isLoopback(raw.uri) && !isLoopback(admin.url))) return null
    // A proxy can route by the registered headers. They can be secrets, so they are not sent from here.
    if (Object.keys(raw.additional_headers ?? {}).length > 0) return null
    const { discover } = await import('./discover.ts')
    const useHttp1 = raw.http_version === 'HTTP/1.1'
    const offered = await discover(
      { ...parseDeploymentAddress(raw.uri), useHttp1, ca: admin.tls?.ca },
      timeoutMs,
      signal,
    )
    return { registered: discoveredIn(raw), offered }
  } catch {
    return null
  }
}

const isLoopback = (url: string): boolean =>
  /^(?:localhost|127\.[\d.]+|\[::1\])$/.test(URL.parse(url)?.hostname ?? '')
