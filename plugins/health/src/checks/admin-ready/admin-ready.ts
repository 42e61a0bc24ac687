import {
  defineCheck,
  facts,
  freshViews,
  freshness,
  nodeKey,
  type Cause,
  type Fact,
  isSilence,
} from '@restate-preflight/core'
import type { ClusterStateView, Ident } from '@restate-preflight/core/model'
import { metadataHasNoQuorum, nodeIsDown } from '../../causes.ts'

export const adminReady = defineCheck({
  id: 'health/admin-ready',
  should: 'at least one admin node is ready and has a current view of the cluster',
  tags: ['nodes', 'gate'],
  severity: 'critical',
  facts: { idents: facts.ident, views: facts.clusterState, configuration: facts.nodesConfiguration },
  absence: { judged: ['idents', 'views'] },
  settleMs: 6_000,
  transitional: true,
  options: freshness,
  messages: {
    'no-admin': {
      summary: 'No admin node is ready',
      details: 'Nodes with the admin role: {admins}.',
      impact:
        'Failed partition leaders are not replaced, logs are not repaired, and deployments cannot be registered.',
      fix: [
        {
          text: 'Start a node that has the admin role. If it runs, check its log.',
          tasks: ['start', 'read-log'],
          on: '{admins}',
        },
        {
          text: 'If no node has the role, add `admin` to the `roles` of a node and restart it.',
          tasks: ['configure'],
        },
      ],
    },
    'no-fresh-view': {
      summary: 'No admin node has a current view of the cluster',
      details: '{views}. A view must not be older than {maxAgeMs} ms.',
      impact:
        'The cluster controller works with old information, or not at all. Failed partition leaders are not replaced.',
      fix: [
        'Check whether {admins} {admins|hangs or has|hang or have} lost the connection to other nodes.',
        {
          text: 'Check the {admins|log|logs} of {admins} for errors about the cluster state.',
          tasks: ['read-log'],
          on: '{admins}',
        },
      ],
    },
  },
  run({ options, facts, look, available, nameOf, report, unknown }) {
    const admins = facts.configuration.nodes
      .filter(({ roles }) => roles.includes('admin'))
      .map(({ id }) => nodeKey(id))
    const idents = available('idents')
    const ready = admins.filter((node) => idents.get(node)?.adminStatus === 'ready')
    const fresh = freshViews(available('views'), options.maxAgeMs)
    if (ready.some((node) => fresh.has(node))) return
    const [notLooked] = admins
      .flatMap((node) => [look('idents', node), look('views', node)])
      .flatMap((fact) => (fact.status === 'unavailable' && !isSilence(fact.error) ? [fact.error] : []))
    if (notLooked !== undefined) return unknown(notLooked)
    if (ready.length === 0) return report('no-admin', { admins }, { follows: whyNone(admins, idents) })
    const described = ready.map((node) => `${nameOf(node)} ${describeView(look('views', node))}`)
    report('no-fresh-view', { admins: ready, maxAgeMs: options.maxAgeMs, views: described })
  },
})

/** Nodes that are down, and the lost quorum if nodes cannot join without it. None if an admin node has another problem. */
const whyNone = (admins: readonly string[], idents: ReadonlyMap<string, Ident>): readonly Cause[] => {
  const silent = admins.filter((node) => !idents.has(node))
  const unjoined = admins.filter((node) => idents.get(node)?.nodeId === null)
  if (silent.length + unjoined.length < admins.length) return []
  return [...silent.map(nodeIsDown), ...(unjoined.length > 0 ? [metadataHasNoQuorum] : [])]
}

const describeView = (fact: Fact<ClusterStateView>): string => {
  if (fact.status === 'unavailable') return `gave no view (${fact.error.code})`
  const { refreshedAgoMs } = fact.value
  return refreshedAgoMs === null ? 'has no view yet' : `refreshed its view ${refreshedAgoMs} ms ago`
}
