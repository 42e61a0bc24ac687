import type { Config } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'

/**
 * The built-in checks that each release lacked, apart from those that the next release also lacked. The oldest release comes first.
 * List a new check under the version of the latest release. Keys that are commits have a folder in `e2e/fixtures/releases`.
 */
export const addedAfter = {
  '937a8ccf': [
    'health/calls-answered',
    'health/ingress-available',
    'health/log-servers-reached',
    'health/pods-spread',
    'services/calls-start',
    'services/calls-succeed',
    'services/deployments-registered',
    'services/handlers-exist',
    'services/no-deadlocks',
    'services/protocol-supported',
    'services/subscriptions-deliver',
  ],
  c7e92b09: [
    'consistency/replication-possible',
    'health/clocks-agree',
    'health/metadata-writes-accepted',
    'health/no-restart-loop',
    'health/outages-explained',
    'provisioning/listed-nodes-joined',
    'services/subscriptions-unique',
  ],
  d66bca4f: ['health/pods-run', 'services/operator-ready'],
  '8040610f': ['health/members-sound'],
  '1407f362': ['services/services-kept'],
  fc05c720: ['consistency/chain-covers-records', 'consistency/metadata-not-edited'],
  '0.2.0': ['health/weak-nodes-spared', 'services/one-latest-deployment', 'services/one-registry'],
  '0.3.0': [],
} as const

/**
 * The built-in checks that the release that wrote a report 2.x did not have. A report also lists the checks that its run has skipped, so the
 * newest check in it shows the release.
 */
export const unknownToWriter = ({ checks }: Report, { plugins = [] }: Config): readonly string[] => {
  const listed = new Set(checks.map(({ id }) => id))
  const additions: readonly (readonly string[])[] = Object.values(addedAfter)
  const known = additions.findLastIndex((ids) => ids.some((id) => listed.has(id)))
  // In 937a8ccf, this check existed only if the configuration named its plugin.
  const isLoaded = known >= 0 || plugins.includes('@restate-preflight/plugin-services')
  const optional = isLoaded ? [] : ['services/deployments-answer']
  return [...optional, ...additions.slice(known + 1).flat()].filter((id) => !listed.has(id))
}
