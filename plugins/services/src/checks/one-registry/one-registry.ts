import { counted, defineCheck, facts } from '@restate-preflight/core'
import type { RegistryView } from '@restate-preflight/core/model'
import { isUnread } from '../../failures.ts'

export const oneRegistry = defineCheck({
  id: 'services/one-registry',
  should: 'every connection to the Admin API sees the same deployments',
  tags: ['services', 'gate'],
  severity: 'critical',
  // A proxy may refuse further connections.
  required: false,
  settleMs: 0,
  facts: { views: facts.registryViews },
  absence: { handled: ['views'] },
  messages: {
    differs: {
      summary: 'Separate servers answer at the URL of the Admin API',
      details: 'New connections keep seeing different deployments: {views}.',
      impact:
        'Each server has its own services and state. A registration reaches only one of them, and callers that reach another get HTTP 404 or other state.',
      fix: [
        'Do not deploy. Find the servers behind the URL, for example the pods of its Kubernetes Service.',
        'Several replicas only form one cluster if they are configured for it. Send all traffic to the server that has your state, and keep the data of the others. Then run one replica, or let new, empty nodes join it.',
        'If the servers do form one cluster, a node has an outdated registry. To find that node, pass a node with -s.',
      ],
    },
  },
  run({ look, lifecycle, report, unknown, notApplicable }) {
    const views = look('views')
    if (views.status === 'unavailable')
      return isUnread(views.error) ? notApplicable('the snapshot does not show it') : unknown(views.error)
    if (views.value.length === 0) return notApplicable('the Admin API was read from a node')
    if (views.value.length === 1) return
    const causes = lifecycle.outages.filter(({ because }) => because === 'separate-servers')
    report('differs', { views: views.value.map(describeView).join('; ') }, { causes })
  },
})

const describeView = ({ deployments, newest, connections }: RegistryView): string =>
  `${connections} saw ${newest === null ? 'none' : `${counted(deployments, 'deployment')}, the newest ${newest}`}`
