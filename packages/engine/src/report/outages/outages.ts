import { facts, hasExternalMetadataStore, type Outage } from '@restate-preflight/core'
import { type ClusterOutage, isProbed, storeIsEmpty } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../../judge/judged-check.ts'
import type { Observations } from '../scope/examination.ts'
import type { ClusterOverview } from '../report.ts'
import type { OutageReport, Wording } from './outage-report.ts'
import { brokenPathsWording, refusalWording } from './paths.ts'
import { serviceOutages } from './services.ts'
import { silenceReasonOf } from './silent-nodes.ts'
import { stalledWording, unreachedLogsWording } from './stalled.ts'

/** The outages of a run in words, in their order. */
export const describeOutages = (
  observations: Observations,
  cluster: ClusterOverview,
): readonly OutageReport[] => {
  const { lifecycle, checks } = observations
  const current = lifecycle.outages
    .filter((outage) => outage.kind !== 'handler')
    .filter((outage) => !isProbed(outage) || !areGone(checks))
  const groups = [...Map.groupBy(current, groupOf).values()]
  return [
    ...groups.flatMap((group) =>
      group.slice(0, 1).map((first) => ({
        kind: first.kind,
        ...wordingOf(first, group, observations, cluster),
        since: null,
      })),
    ),
    ...serviceOutages(observations),
  ]
}

/** Outages of one group get one sentence. */
const groupOf = ({ kind, because }: Outage): string =>
  kind === 'partitions' && because !== 'no-answer' && because !== 'log-unreached' ? 'stalled' : because

const wordingOf = (
  first: Exclude<Outage, { readonly kind: 'handler' }>,
  group: readonly Outage[],
  { snapshot }: Observations,
  cluster: ClusterOverview,
): Wording => {
  const { problem, nodes } = first
  switch (first.because) {
    case 'split':
    case 'separate-servers':
    case 'unprovisioned':
    case 'starting':
      return {
        problem,
        effect:
          nodes.length > 0
            ? 'The cluster does not start, and calls get no answer.'
            : withoutCluster[first.because],
        nodes,
      }
    case 'no-leader':
    case 'leader-silent':
    case 'no-progress':
    case 'log-closed':
      return stalledWording(group, cluster)
    case 'log-unreached':
      return unreachedLogsWording(first, group, cluster)
    case 'no-answer':
      return brokenPathsWording(first, group, snapshot)
    case 'refused':
      return refusalWording(first, group, snapshot)
    case 'no-role':
      return { problem, effect: 'All calls over HTTP are refused.', nodes }
    case 'down':
      return { problem, effect: 'All calls over HTTP fail.', nodes }
    case 'unreadable':
      return { ...withoutMetadata(cluster), ...(problem === storeIsEmpty && { problem }) }
    case 'unwritable':
      return {
        problem,
        effect: 'No partition can get a new leader, nodes cannot start, and deployments fail.',
        nodes,
      }
  }
}

const withoutCluster: Readonly<Record<ClusterOutage['because'], string>> = {
  split: 'Callers see different data, depending on the node that they reach.',
  'separate-servers': 'Callers get HTTP 404 or other state, depending on the server that they reach.',
  unprovisioned: 'Calls get no answer until then.',
  starting: 'Calls wait until all partitions have a leader.',
}

const withoutMetadata = ({ metadata, partitions, nodes }: ClusterOverview): Wording => {
  const missing = metadata?.missing ?? []
  const reason = silenceReasonOf(nodes, new Set(missing))
  const what = metadata?.quorum.reached === false ? 'has no quorum' : 'does not answer'
  const where = partitions !== null && hasExternalMetadataStore({ nodes }) ? ' outside of the cluster' : ''
  return {
    problem: `the metadata store${where} ${what}${reason === null ? '' : ` because ${reason}`}`,
    effect: `${partitions?.led == null ? 'It is unknown which partitions work.' : 'Partitions keep their leaders.'} No partition can get a new leader, and deployments fail.`,
    nodes: missing,
  }
}

/** Whether the checks of the probes had findings, and a re-check has found none of them again. */
const areGone = (checks: readonly JudgedCheck[]): boolean => {
  const drafts = checks
    .filter(({ check }) => Object.values(check.facts).some(({ id }) => id === facts.probes.id))
    .flatMap(({ judgements }) => judgements)
    .flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
  return drafts.length > 0 && drafts.every(({ confirmation }) => confirmation === 'transient')
}
