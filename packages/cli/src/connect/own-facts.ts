import { readTlsFiles } from '@restate-preflight/cluster'
import { openHttpClient } from '@restate-preflight/cluster/http'
import type { Settings } from '@restate-preflight/config'
import { type ErrorCode, facts, PreflightError } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { systemClock, type PlannedCollector } from '@restate-preflight/engine'
import { everyRunReads, withOwnFacts, type OpenClient } from '@restate-preflight/engine/collect'
import { readAdminSettings } from './admin-endpoint.ts'
import { adminOptionsOf } from './admin-options.ts'
import type { OpenSource } from './disposable-source.ts'
import { gatewayOf } from './gateway.ts'

/** A source with the custom facts of plugins. Loaded only if there are any. */
export const collecting = (
  live: OpenSource,
  settings: Settings,
  collectors: readonly PlannedCollector[],
  now: () => number = systemClock.now,
): OpenSource => {
  const filesOf = new Map(collectors.map(({ collector, tls = {} }) => [collector.fact.id, tls]))
  let gateway: ReturnType<typeof gatewayOf> | undefined
  const adminOf = async ({
    snapshot,
    signal,
  }: Parameters<OpenClient>[0]): ReturnType<typeof readAdminSettings> => {
    if (settings.adminUrl !== null) return readAdminSettings(settings, settings.adminUrl)
    // A run without checks of services has not searched for the Admin API.
    const needs = new Set([...everyRunReads, facts.adminApi].map(({ id }) => id))
    const found = facts.adminApi.id in snapshot.facts ? snapshot : await live.collect({ needs, signal })
    const api = factOf(found, facts.adminApi)
    if (api.status === 'unavailable') throw new PreflightError(api.error.code as ErrorCode, api.error.message)
    const { findAdminEndpoint } = await import('@restate-preflight/cluster/deployments')
    const options = adminOptionsOf(settings, await (gateway ??= gatewayOf(settings)))
    return findAdminEndpoint(found, api.value.address, options, signal)
  }
  /** Files are read again for each snapshot, so that renewed certificates and tokens are used. */
  const openClient: OpenClient = async (wanted) => {
    let endpoint: ReturnType<typeof adminOf> | undefined
    return openHttpClient({
      ...wanted,
      tls: await readTlsFiles(filesOf.get(wanted.fact) ?? {}, `collectors.${wanted.fact}.tls.`),
      admin: {
        url: wanted.snapshot.adminUrl ?? settings.adminUrl?.replace(/\/$/, '') ?? null,
        endpoint: () => (endpoint ??= adminOf(wanted)),
      },
    })
  }
  return {
    ...withOwnFacts(live, { collectors, openClient, now }),
    [Symbol.asyncDispose]: async () => {
      await using _gateway = await gateway?.catch(() => undefined)
      await live[Symbol.asyncDispose]()
    },
  }
}
