import { defineCheck, definePlugin, facts } from 'restate-preflight'
import { restateDurationMs } from 'restate-preflight/helpers'

export const serviceRules = defineCheck({
  id: 'acme/service-rules',
  should: 'each service has an owner and keeps its journals for two hours',
  facts: { services: facts.services },
  run({ facts, report }) {
    for (const { name, metadata, journalRetention } of facts.services) {
      if (metadata?.['owner'] === undefined)
        report(`${name} has no owner`, { service: name, key: `${name} owner` })
      if (restateDurationMs(journalRetention ?? '0s') < restateDurationMs('2h'))
        report(`${name} keeps its journals for less than two hours`, {
          service: name,
          key: `${name} journals`,
        })
    }
  },
})

export default definePlugin('acme', [serviceRules])
