import {
  type ActionText,
  compareText,
  defineCheck,
  facts,
  nodeKey,
  restatectl,
} from '@restate-preflight/core'
import { compareDestinations, formatDuration, listNodes, versionsWith } from '@restate-preflight/core/helpers'
import {
  settingNames,
  type NodeSettings,
  type RegisteredNode,
  type SettingName,
} from '@restate-preflight/core/model'
import { isSilentNode } from '../../causes.ts'
import { settingSeverities } from './severities.ts'

export const settingsAgree = defineCheck({
  id: 'consistency/settings-agree',
  should: 'settings that must be the same on all nodes are the same',
  tags: ['nodes', 'settings'],
  per: 'node',
  facts: { settings: facts.settings, configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { spared: ['idents'], handled: ['settings'] },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 0,
  required: false,
  messages: {
    differs: {
      summary: '{node} {node|has|have} a different value of {setting} than other nodes',
      details: '{difference}.',
      impact:
        'Nodes behave differently. For example, they disagree on which nodes are dead, which requests are accepted, or where snapshots are.',
      fix: [
        {
          text: 'Compare the values in use:',
          command: restatectl('sql', 'select key, plain_node_id, value from config order by key'),
        },
        {
          text: 'Correct the wrong value in the configuration file or the RESTATE_ variables of the node, and restart the node.',
          tasks: ['configure'],
        },
      ],
    },
    'bucket-per-region': {
      summary: 'Snapshots must be copied between the regions {regions} within {delay}',
      details:
        'Each region has its own worker.snapshots.destination. Restate trims a log {delay} after its snapshot (worker.trim-delay-interval). Whether the snapshots are copied cannot be read.',
      impact:
        'A replica only reads the bucket of its own region. If a snapshot is missing there after the trim, a new or lagging replica cannot start.',
      fix: [
        'Check that each bucket copies all objects under its destination to the other buckets within {delay}, including new versions of `latest.json`. If that can take longer, raise `worker.trim-delay-interval`.',
      ],
    },
  },
  run({ target, lifecycle, facts, available, nameOf, report, unknown, notApplicable }) {
    const { nodes } = facts.configuration
    const own = nodes.find(({ id }) => nodeKey(id) === target.id)
    if (own === undefined) return notApplicable('the node is not in nodes_config')
    if (isSilentNode(lifecycle, target.id))
      return notApplicable('the node does not answer: see health/node-alive')
    const sameVersion = nodes.filter(({ binaryVersion }) => binaryVersion === own.binaryVersion)
    if (sameVersion.length < 2) return notApplicable('no other node runs its version')
    const { settings } = facts
    const known = available('settings')
    const compared = sameVersion.filter(({ id }) => known.has(nodeKey(id)))
    if (compared.length < 2) return unknown('no other node of its version reports its settings')
    const idents = available('idents')
    const ages = compared.flatMap(({ id }) => idents.get(nodeKey(id))?.ageSeconds ?? [])
    const isChanging = ages.some((age) => age < rollingSeconds) && ages.some((age) => age >= rollingSeconds)
    const reported = new Map(compared.map((node) => [node, known.get(nodeKey(node.id))]))
    const destinations = compareDestinations(nodes, known)
    if (destinations.kind === 'by-region' && own.roles.includes('worker')) {
      const data = { regions: destinations.regions, delay: formatDuration(destinations.trimDelayMs) }
      report('bucket-per-region', data, { severity: 'info' })
    }
    for (const setting of settingNames.filter((name) => applies(name, own))) {
      const severity = settingSeverities[setting]
      const isDestination = setting === 'worker.snapshots.destination'
      if (severity === null || (isDestination && destinations.kind === 'by-region')) continue
      const value = shown(settings, setting)
      const valueOf = (node: RegisteredNode) => shown(reported.get(node), setting)
      if (compared.every((node) => valueOf(node) === value)) continue
      const concerned = compared.filter((node) => applies(setting, node))
      const usual = mostCommon(concerned, valueOf)
      if (usual.value === value) continue
      if (setting === 'metadata-client.addresses' && leadToSameServers(value, usual.value)) continue
      const alike = concerned.filter((node) => valueOf(node) === value).map(({ id }) => nodeKey(id))
      const difference = `${setting} is ${value} on ${listNodes(alike, nameOf)}, but ${usual.value} on ${listNodes(usual.nodes, nameOf)}`
      const data = { node: target.id, setting, difference }
      if (isDestination && destinations.kind === 'by-region-without-delay')
        report('differs', data, { severity, fix: allowTimeToCopy })
      else report('differs', data, isChanging ? { severity, fix: finishRestarts } : { severity })
    }
  },
})

/** If only some of the nodes restarted within this time, the setting may be about to change on all of them. */
const rollingSeconds = 3_600

const finishRestarts: ActionText = {
  text: 'If you are changing this setting, restart the other nodes with the new value, too. If not, correct it on {node}, and restart {node|it|them}.',
  tasks: ['configure'],
}

const allowTimeToCopy: ActionText = {
  text: 'If each region has its own bucket on purpose, set `worker.trim-delay-interval` on all workers to more than the time in which the buckets copy a snapshot. If not, give all workers the same destination. Then restart them one at a time.',
  tasks: ['configure'],
}

/**
 * One metadata server is enough to find the others. The first node of a cluster that has grown lists none, because it uses its own.
 */
const leadToSameServers = (some: string, others: string): boolean =>
  some === '' || others === '' || some.split(' ').some((address) => others.split(' ').includes(address))

/** Whether a node uses a setting. Some settings only matter for nodes with a certain role. */
const applies = (name: SettingName, { roles }: RegisteredNode): boolean => {
  const concerned = concernedBy(name)
  return concerned.length === 0 || concerned.some((role) => roles.includes(role))
}

/** The roles that use a setting; none if all nodes do. */
const concernedBy = (name: SettingName): readonly string[] => {
  // The nodes that accept invocations, and the ones that execute them.
  if (name.startsWith('experimental-')) return ['http-ingress', 'worker']
  // Only the node that provisions the cluster reads these, so Restate's layout for Fargate sets them on the admins alone.
  if (/^(?:bifrost\.)?default-/.test(name)) return ['admin']
  const role = /^(admin|worker|metadata-server)\./.exec(name)?.[1]
  return role === undefined ? [] : [role]
}

/** Nodes of the same version report the same settings, so a setting that is missing is not set. */
const shown = (settings: NodeSettings | undefined, name: SettingName): string => settings?.[name] ?? 'not set'

/** The most common value, and the nodes that have it. If two are equally common, the one on the node with the lowest ID. */
const mostCommon = (nodes: readonly RegisteredNode[], valueOf: (node: RegisteredNode) => string) => {
  const groups = [...Map.groupBy(nodes, valueOf)].map(([value, group]) => ({
    value,
    ids: group.map(({ id }) => id).toSorted((a, b) => a - b),
  }))
  const [first] = groups.toSorted(
    (a, b) =>
      b.ids.length - a.ids.length || (a.ids[0] ?? 0) - (b.ids[0] ?? 0) || compareText(a.value, b.value),
  )
  return { value: first?.value ?? 'not set', nodes: (first?.ids ?? []).map(nodeKey) }
}
