import { defineCheck, definePlugin, facts } from 'restate-preflight'

export const servicesPrivate = defineCheck({
  id: 'acme/services-private',
  should: 'no service of ours is public',
  facts: { services: facts.services },
  run({ facts, report }) {
    for (const { name, isPublic } of facts.services) if (isPublic) report(`${name} is public`, { key: name })
  },
})

export default definePlugin('acme', [servicesPrivate])
