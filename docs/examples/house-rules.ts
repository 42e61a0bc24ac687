/** A production checklist. Copy it, and turn off the rules that do not fit with `checks: { acme/NAME: off }`. */
import { defineCheck, defineFact, definePlugin, facts, nodeSetting } from 'restate-preflight'
import { restateDurationMs } from 'restate-preflight/helpers'

const manifests = [1, 2, 3, 4].map((version) => `application/vnd.restate.endpointmanifest.v${version}+json`)

/** Restate hides whether it has a signing key, so this sends an unsigned request to each service. The status is null without a response. */
export const unsignedRequests = defineFact(
  'acme.unsigned-requests',
  async ({ http, look }) => {
    const [services, deployments] = [look('services'), look('deployments')]
    if (services.status !== 'collected' || deployments.status !== 'collected')
      throw new Error('the services could not be read')
    const ask = async (address: string, httpVersion: 1 | 2): Promise<number | null> => {
      const request = { httpVersion, headers: { accept: manifests.join() }, timeoutMs: 2_000 }
      const reply = await http.get(`${address.replace(/\/$/, '')}/discover`, request).catch(() => null)
      return reply?.status ?? null
    }
    const latest = Map.groupBy(services.value, ({ deployment }) => deployment)
    const replies = deployments.value
      .filter(({ id, kind }) => kind === 'http' && latest.has(id))
      .map(async ({ id, address }) => {
        const status = (await ask(address, 2)) ?? (await ask(address, 1))
        return (latest.get(id) ?? []).map(({ name }) => ({ service: name, status }))
      })
    return (await Promise.all(replies)).flat()
  },
  { facts: { services: facts.services, deployments: facts.deployments } },
)

export const requestsSigned = defineCheck({
  id: 'acme/requests-signed',
  should: 'services only accept requests that Restate has signed',
  severity: 'high',
  // Not every pipeline reaches the services.
  required: false,
  facts: { unsignedRequests },
  run({ facts, report, unknown }) {
    const open = facts.unsignedRequests.filter(({ status }) => status === 200)
    for (const { service } of open)
      report(`${service} accepts requests that are not signed`, {
        service,
        fix: [
          'On all nodes, set worker.invoker.request-identity-private-key-pem-file. Restate logs the public key.',
          'Pass that key to the endpoint of the service, for example as `identityKeys`.',
        ],
      })
    const unclear = facts.unsignedRequests.find(({ status }) => status !== 401 && status !== 403)
    if (open.length === 0 && unclear !== undefined)
      unknown(`${unclear.service} neither accepts nor refuses a request from this machine`)
  },
})

/** Needs the address of a node, and Restate 1.7 or later. */
export const fsyncIsOn = defineCheck({
  id: 'acme/fsync-is-on',
  should: 'each node writes its logs to disk before it acknowledges them',
  severity: 'high',
  per: 'node',
  facts: {
    replicated: nodeSetting('log-server.rocksdb-disable-wal-fsync'),
    local: nodeSetting('bifrost.local.rocksdb-disable-wal-fsync'),
  },
  run({ facts, target, nameOf, report }) {
    if (facts.replicated === 'true' || facts.local === 'true')
      report(`${nameOf(target.id)} has disabled fsync`, {
        impact: 'A power failure can lose calls that Restate has acknowledged.',
        fix: 'Remove rocksdb-disable-wal-fsync from the configuration of the node.',
      })
  },
})

export const hasOwner = defineCheck({
  id: 'acme/has-owner',
  should: 'each service has an owner',
  severity: 'high',
  facts: { services: facts.services },
  run({ facts, report }) {
    for (const { name, metadata } of facts.services)
      if (!metadata?.['owner'])
        report(`${name} has no owner`, {
          service: name,
          fix: "Add `metadata: { owner: 'TEAM' }` to the service.",
        })
  },
})

export const retriesEnd = defineCheck({
  id: 'acme/retries-end',
  should: 'no handler is retried without a limit',
  severity: 'high',
  facts: { services: facts.services },
  run({ facts, report }) {
    for (const { name, retryPolicy, handlers } of facts.services)
      if (
        handlers.some(
          (handler) => (handler.retryPolicy?.maxAttempts ?? retryPolicy?.maxAttempts) === undefined,
        )
      )
        report(`${name} retries failing calls without a limit`, {
          service: name,
          fix: 'Set maxAttempts in its retry policy.',
        })
  },
})

export const retentionFits = defineCheck({
  id: 'acme/retention-fits',
  should: 'journals are kept long enough to debug a call, and do not fill the disks',
  severity: 'high',
  facts: { services: facts.services },
  options: { min: '1h', max: '30d' },
  run({ facts, options, report, unknown }) {
    const [minMs, maxMs] = [restateDurationMs(options.min), restateDurationMs(options.max)]
    if (!(minMs <= maxMs)) unknown('min and max must be durations such as 1h, in this order')
    for (const { name, journalRetention, handlers } of facts.services) {
      const unfit = handlers
        .map((handler) => handler.journalRetention ?? journalRetention ?? '0s')
        .find((kept) => restateDurationMs(kept) < minMs || restateDurationMs(kept) > maxMs)
      if (unfit !== undefined)
        report(`${name} keeps journals for ${unfit}`, {
          service: name,
          fix: `Set journalRetention to between ${options.min} and ${options.max}.`,
        })
    }
  },
})

/** `Date.parse` alone would guess what 01/02/2030 means. */
const timeOf = (text: string): number => (/^\d{4}-/.test(text) ? Date.parse(text) : NaN)

export const noFreeze = defineCheck({
  id: 'acme/no-freeze',
  should: 'nothing changes during a freeze',
  facts: { step: facts.step },
  options: { from: '2030-11-28T00:00:00Z', until: '2030-12-03T00:00:00Z' },
  run({ facts, options, report, unknown }) {
    const [from, until] = [timeOf(options.from), timeOf(options.until)]
    if (!(from < until)) unknown('from and until must be ISO times such as 2030-11-28, in this order')
    const now = Date.parse(facts.step.at)
    if (now >= from && now < until)
      report(`Changes are frozen until ${options.until}`, {
        notNow: true,
        fix: 'Wait, or ask the release manager.',
      })
  },
})

export const cronNeverPauses = defineCheck({
  id: 'acme/cron-never-pauses',
  should: 'cron handlers never pause',
  severity: 'high',
  facts: { services: facts.services },
  options: { services: ['Cron'] },
  run({ facts, options, report }) {
    for (const service of facts.services.filter(({ name }) => options.services.includes(name)))
      for (const handler of service.handlers) {
        const { maxAttempts, onMaxAttempts } = { ...service.retryPolicy, ...handler.retryPolicy }
        const key = `${service.name}/${handler.name}`
        if (maxAttempts !== undefined && onMaxAttempts === 'pause')
          report(`${key} pauses after ${maxAttempts} attempts`, {
            service: service.name,
            key,
            fix: 'Set onMaxAttempts to "kill".',
          })
      }
  },
})

export const largestState = defineFact(
  'acme.largest-state',
  ({ http }) =>
    http.sql<{ readonly service: string; readonly bytes: number }>(
      'SELECT service_name AS service, max(value_length) AS bytes FROM state GROUP BY service_name',
    ),
  // A fact of the Admin API makes this a rule about services, so that a failed query does not stop maintenance.
  { facts: { api: facts.adminApi } },
)

export const stateIsSmall = defineCheck({
  id: 'acme/state-is-small',
  should: 'no state value is too large',
  severity: 'high',
  facts: { largestState },
  options: { maxBytes: 256_000 },
  run({ facts, options, report }) {
    for (const { service, bytes } of facts.largestState)
      if (bytes > options.maxBytes)
        report(`${service} has a state value of ${bytes} bytes`, {
          service,
          magnitude: bytes,
          fix: 'Split the value, or keep it in an object store.',
        })
  },
})

export default definePlugin('acme', [
  requestsSigned,
  fsyncIsOn,
  hasOwner,
  retriesEnd,
  retentionFits,
  noFreeze,
  cronNeverPauses,
  stateIsSmall,
])
