import { defineCheck, defineFact, definePlugin, facts } from 'restate-preflight'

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
          report(`${key} pauses after ${maxAttempts} attempts`, { key, fix: 'Set onMaxAttempts to "kill".' })
      }
  },
})

export const largestState = defineFact(
  'acme.largest-state',
  ({ http }) =>
    http.sql<{ readonly service: string; readonly bytes: number }>(
      'SELECT service_name AS service, max(value_length) AS bytes FROM state GROUP BY service_name',
    ),
  // A fact of services makes this a rule about services, which does not block the deployment of its fix.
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
          key: service,
          magnitude: bytes,
          fix: 'Split the value, or keep it in an object store.',
        })
  },
})

export default definePlugin('acme', [noFreeze, cronNeverPauses, stateIsSmall])
