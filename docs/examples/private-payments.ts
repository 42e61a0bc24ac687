import { defineCheck, definePlugin, facts } from 'restate-preflight'

export const paymentsPrivate = defineCheck({
  id: 'acme/payments-private',
  should: 'only other services can call the payment services',
  severity: 'high',
  facts: { services: facts.services },
  run({ facts, report }) {
    for (const { name, isPublic } of facts.services) {
      if (!name.startsWith('Payment') || !isPublic) continue
      report(`${name} can be called through the ingress`, {
        service: name,
        fix: [
          `Set \`ingressPrivate: true\` in the options of ${name}, so that each release is private.`,
          `Until that release, run \`restate services config patch ${name} --public false\`.`,
        ],
      })
    }
  },
})

export default definePlugin('acme', [paymentsPrivate])
