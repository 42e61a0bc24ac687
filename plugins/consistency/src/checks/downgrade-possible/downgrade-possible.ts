import { defineCheck, facts, freshness, freshViews, versionsInUse } from '@restate-preflight/core'
import { hasAbility, isBefore, minorOf, releases, releasesOfMinor } from '@restate-preflight/core/helpers'
import { nodesWithout } from '../../older-servers.ts'

export const downgradePossible = defineCheck({
  id: 'consistency/downgrade-possible',
  should: 'nodes can go back to the previous minor version of Restate',
  tags: ['versions'],
  onRequest: true,
  severity: 'high',
  facts: { configuration: facts.nodesConfiguration, views: facts.clusterState, settings: facts.settings },
  absence: { handled: ['settings', 'views'] },
  settleMs: 0,
  options: freshness,
  messages: {
    'needs-newer': {
      summary: 'The nodes cannot go back to Restate {previous}',
      details:
        'The oldest version that supports all enabled features is {oldest}. Restate {previous} does not support {features}.',
      impact:
        'Features stay enabled after a downgrade. Older nodes do not run partitions with features that they do not know, and can delete the list of cluster features from nodes_config.',
      fix: ['Do not install a version that is older than {oldest}.'],
    },
    'needs-settings': {
      summary: 'A downgrade needs Restate {previous} or later, with {settings}',
      details: 'Restate {minor} has migrated the partitions, and a downgrade does not undo this.',
      impact: 'Older versions, and nodes without this setting, are not supported on the migrated data.',
      fix: [
        {
          text: 'Before you downgrade a node, set {settings} to true in its configuration.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run({ facts, options, available, report, unknown, notApplicable }) {
    const { configuration } = facts
    const newest = versionsInUse(configuration)[0]?.version
    if (newest === undefined || minorOf(newest).endsWith('.0'))
      return notApplicable('there is no previous minor version')
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const replicas = [...views.values()].flatMap(({ nodes }) =>
      nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : [])),
    )
    const enabled = new Set([
      ...replicas.flatMap(
        ({ enabledFeatures }) =>
          enabledFeatures ?? unknown('the snapshot does not contain the features of partitions'),
      ),
      ...(configuration.features ?? []),
    ])
    const wayBack = releasesOfMinor(newest)[0]?.wayBack
    const previous = wayBack?.version ?? `${minorOf(newest, -1)}.0`
    const settings = [...available('settings').values()]
    const chosen = oneWaySettings.filter((name) => settings.some((own) => own[name] === 'true'))
    const lacking = [...enabled, ...chosen].toSorted().flatMap((feature) => {
      const version = since.get(feature) ?? unknown(`it is unknown which versions support ${feature}`)
      return isBefore(previous, version) ? [{ feature, version }] : []
    })
    if (lacking.length > 0) {
      const oldest = lacking.reduce((a, { version }) => (isBefore(a, version) ? version : a), previous)
      return report('needs-newer', { previous, oldest, features: lacking.map(({ feature }) => feature) })
    }
    if (nodesWithout(configuration, 'cluster-features').length > 0)
      return unknown('servers older than 1.7 do not report their features')
    if (wayBack === undefined) return unknown(`it is unknown what a downgrade from ${newest} needs`)
    if (settings.length < configuration.nodes.length) return unknown('not all nodes report their settings')
    // Only used when a node is created. Versions before 1.7 do not find partitions in this layout (`cluster_marker.rs`).
    if (
      !hasAbility(previous, 'separate-databases') &&
      settings.some((own) => own[separateStorage] === 'true')
    )
      return unknown(`${separateStorage} is set, but nodes do not report whether they use this layout`)
    if (wayBack.settings.length === 0) return
    const data = { previous, minor: minorOf(newest), settings: wayBack.settings }
    report('needs-settings', data, { severity: 'info' })
  },
})

const separateStorage = 'worker.use-multi-db-layout'

const oneWaySettings = releases.flatMap((release) => release.oneWaySettings ?? [])

/** The first version that supports each feature, and each setting that changes what is stored. */
const since: ReadonlyMap<string, string> = new Map(
  releases.flatMap((release) =>
    [...(release.features ?? []), ...(release.oneWaySettings ?? [])].map((name) => [name, release.version]),
  ),
)
