import { defineCheck, facts } from 'restate-preflight'

export const enoughWorkers = defineCheck({
  id: 'acme/enough-workers',
  should: 'enough workers are registered',
  severity: 'high',
  facts: { configuration: facts.nodesConfiguration },
  options: { minimum: 3 },
  run({ facts, options, report }) {
    const workers = facts.configuration.nodes.filter(({ roles }) => roles.includes('worker'))
    if (workers.length < options.minimum)
      report(`Only ${workers.length} of ${options.minimum} workers are registered`, {
        fix: 'Start the missing workers.',
      })
  },
})
