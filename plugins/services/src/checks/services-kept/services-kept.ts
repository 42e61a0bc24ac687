import { type Cause, counted, defineCheck, facts } from '@restate-preflight/core'
import { restate } from '@restate-preflight/core/helpers'

const details = 'At {seenAt}, it had {services}, such as {example}.'
const registerAgain = {
  text: 'Register each deployment again. Use its address for <URL>:',
  command: restate('deployments', 'register', '<URL>'),
} as const

export const servicesKept = defineCheck({
  id: 'services/services-kept',
  should: 'a cluster that had services still has some',
  tags: ['services'],
  severity: 'high',
  phase: 'compared',
  facts: { earlier: facts.earlierSnapshot, services: facts.services, invocations: facts.invocations },
  absence: { handled: ['earlier'] },
  // An admin node that restarts lists no services for a moment.
  settleMs: 2_000,
  reportsLosses: { gone: 'services', removed: 'services' },
  messages: {
    gone: {
      canExpire: true,
      summary: 'All services are gone',
      details: `${details} Now it has no services and no calls.`,
      impact: 'Every call gets HTTP 404. If the server has lost its data, all state and timers are gone too.',
      fix: [
        'Check that the address leads to the same server, and that its data directory is on a volume. If the data still exists, start the server with it, and with the same `node-name` as before.',
        { ...registerAgain, text: 'Otherwise, register each deployment again. Use its address for <URL>:' },
      ],
    },
    removed: {
      canExpire: true,
      summary: 'All services were removed',
      details: `${details} Restate still has their calls, so it has not lost its data.`,
      impact: 'Every call gets HTTP 404.',
      fix: [registerAgain],
    },
  },
  run({ facts: { services, invocations }, target, look, report, notApplicable }) {
    const earlier = look('earlier')
    const before = earlier.status === 'collected' ? earlier.value.services : undefined
    if (before === undefined) return notApplicable('no earlier run has seen a service')
    // Services that were removed one after the other have left at most half of them.
    if (services.length > 0 || 2 * before.count <= before.peak.count) return
    const data = {
      seenAt: before.seenAt,
      services: counted(before.count, 'service'),
      example: before.example,
    }
    const setbacks = earlier.status === 'collected' ? (earlier.value.setbacks ?? []) : []
    const restore = setbacks.find(({ fallen }) => fallen.some(({ key }) => key === 'schema_registry'))
    const follows = (restore?.fallen.slice(0, 1) ?? []).map(({ key }): Cause => ({
      check: 'consistency/versions-never-fall',
      target: { kind: 'metadata-key', id: key },
    }))
    if (earlier.status === 'collected' && earlier.value.replaced !== undefined)
      follows.push({ check: 'consistency/lifecycle-goes-forward', target })
    if (invocations.now === undefined) report('gone', data, { follows })
    else report('removed', data, { severity: 'medium', follows })
  },
})
