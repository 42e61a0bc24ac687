import {
  type Manifest,
  type Registration,
  type RegistrationOutcome,
  toErrorRecord,
} from '@restate-preflight/core/host'
import type { AdminClient } from '../admin/admin-client.ts'
import type { RawConnection } from '../admin/registry.ts'
import type { AdminEndpoint } from '../options.ts'
import type { Candidate } from './candidate.ts'
import { parseServiceList } from './contracts.ts'
import { dryRun } from './dry-run.ts'
import { ignoredOptions, respelled } from './known-address.ts'
import type { UncheckedManifest } from './manifest.ts'

/** The content of a file, or a running copy of the service. */
export type ManifestSource = UncheckedManifest | { readonly copy: Candidate }

/** A manifest with a candidate is only used if Restate already knows the address. */
export type WantedRegistration =
  | { readonly candidate: Candidate; readonly manifest?: ManifestSource | undefined }
  | { readonly candidate?: undefined; readonly manifest: ManifestSource }

interface Admin {
  readonly client: AdminClient
  readonly endpoint: AdminEndpoint
  readonly version: string
  readonly signal: AbortSignal
}

/**
 * What is registered, and what the registration would do.
 * @throws PreflightError The errors of the Admin API, or RP4035.
 */
export const readRegistration = async (admin: Admin, wanted: WantedRegistration): Promise<Registration> => {
  const outcome: RegistrationOutcome =
    wanted.candidate === undefined
      ? { kind: 'not-tried', manifest: await manifestFrom(wanted.manifest, admin) }
      : await outcomeOf(admin, wanted.candidate, wanted.manifest)
  return { outcome, latest: parseServiceList(await admin.client.get('/services', admin.signal)) }
}

const defaultTimeoutMs = 13_000

const checked = async ({ json, ...manifest }: UncheckedManifest, { version }: Admin): Promise<Manifest> => {
  // Ajv takes long to load, and a dry run does not need it.
  const { listManifestRefusals } = await import('./manifest-refusals.ts')
  const refusals = listManifestRefusals(json, version)
  return refusals.length === 0 ? manifest : { ...manifest, refusals }
}

const manifestFrom = async (source: ManifestSource, admin: Admin): Promise<Manifest> => {
  if (!('copy' in source)) return checked(source, admin)
  const { tls, timeoutMs = defaultTimeoutMs } = admin.endpoint
  const { discoverCopy } = await import('./discover.ts')
  return checked(
    (await discoverCopy({ ...source.copy, ca: tls?.ca }, timeoutMs, admin.signal)).manifest,
    admin,
  )
}

const outcomeOf = async (
  admin: Admin,
  candidate: Candidate,
  given: ManifestSource | undefined,
): Promise<RegistrationOutcome> => {
  const { client, endpoint, signal } = admin
  const tried = await dryRun(endpoint, candidate, signal)
  if (tried.kind !== 'known') return tried
  const connection = (await client.get(
    `/deployments/${encodeURIComponent(tried.deployment)}`,
    signal,
  )) as RawConnection
  const useHttp1 = candidate.useHttp1 === true || connection.http_version === 'HTTP/1.1'
  return {
    ...tried,
    ignored: ignoredOptions(candidate, connection),
    ...(given === undefined
      ? await manifestAt({ ...candidate, useHttp1 }, admin)
      : {
          manifest: await manifestFrom(given, admin).catch((error: unknown) => ({
            unread: toErrorRecord(error),
          })),
        }),
  }
}

/** Read from this machine. If the endpoint cannot be reached from here, or only answers to Restate, then Restate reads it. */
const manifestAt = async (
  candidate: Candidate,
  admin: Admin,
): Promise<Pick<Extract<RegistrationOutcome, { readonly kind: 'known' }>, 'manifest' | 'isReached'>> => {
  const { endpoint, signal } = admin
  // Only known addresses and copies need this client, which takes long to load.
  const { discover } = await import('./discover.ts')
  try {
    return {
      manifest: await checked(
        await discover(
          { ...candidate, ca: endpoint.tls?.ca },
          endpoint.timeoutMs ?? defaultTimeoutMs,
          signal,
        ),
        admin,
      ),
    }
  } catch (error) {
    const unread = toErrorRecord(error)
    const other = respelled(candidate)
    // What was read so far can still give a no.
    const tried = other && (await dryRun(endpoint, other, signal).catch(() => null))
    if (tried?.kind === 'new') return { manifest: tried.manifest, isReached: true }
    const ofRestate = tried?.kind === 'refused' ? `. Restate could not read it either: ${tried.message}` : ''
    return { manifest: { unread: { ...unread, message: `${unread.message}${ofRestate}` } } }
  }
}
