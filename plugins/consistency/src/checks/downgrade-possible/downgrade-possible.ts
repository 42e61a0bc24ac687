import { defineCheck, facts, freshness, freshViews, versionsInUse } from '@restate-preflight/core'
import { isBefore, knowsFeatures, olderThan, type Release } from '../../older-servers.ts'

export const downgradePossible = defineCheck({
  id: 'consistency/downgrade-possible',
  should: 'nodes can go back to the previous minor version of Restate',
  tags: ['versions'],
  onRequest: true,
  severity: 'high',
  facts: { register: facts.nodesConfiguration, views: facts.clusterState, settings: facts.settings },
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
  },
  run({ facts, options, available, report, unknown, notApplicable }) {
    const { register } = facts
    const [, major, minor] = /^v?(\d+)\.(\d+)/.exec(versionsInUse(register)[0]?.version ?? '') ?? []
    if (major === undefined || Number(minor) === 0) return notApplicable('there is no previous minor version')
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
      ...(register.features ?? []),
    ])
    const previous = `${major}.${Number(minor) - 1}.0`
    const needsSettings = isBefore(previous, knowsFeatures)
    const chosen = needsSettings
      ? [...available('settings').values()].flatMap((own) =>
          irreversible.filter((name) => own[name] === 'true'),
        )
      : []
    const lacking = [...enabled, ...new Set(chosen)].toSorted().flatMap((feature) => {
      const release = since.get(feature) ?? unknown(`it is unknown which versions support ${feature}`)
      return isBefore(previous, release) ? [{ feature, release }] : []
    })
    if (lacking.length === 0) {
      if (olderThan(register, knowsFeatures).length > 0)
        return unknown('servers older than 1.7 do not report their features')
      if (needsSettings && available('settings').size < register.nodes.length)
        return unknown('not all nodes report their settings')
      // Only used when a node is created. Versions before 1.7 do not find partitions in this layout (`cluster_marker.rs`).
      if (needsSettings && [...available('settings').values()].some((own) => own[separateStorage] === 'true'))
        return unknown(`${separateStorage} is set, but nodes do not report whether they use this layout`)
      return
    }
    const [newest] = lacking.toSorted((a, b) => (isBefore(a.release.join('.'), b.release) ? 1 : -1))
    const features = lacking.map(({ feature }) => feature)
    report('needs-newer', { previous, oldest: newest?.release.join('.') ?? previous, features })
  },
})

/** Settings that change what is stored, so that earlier releases cannot read it. Source: `crates/types/src/config/common.rs`. */
const irreversible = [
  'experimental-enable-invoker-yield',
  'experimental-enable-migrate-scoped-tables',
  'experimental-enable-protocol-v7',
  'experimental-enable-scoped-promise-table-migration',
  'experimental-enable-scoped-state-table-migration',
] as const

const separateStorage = 'worker.use-multi-db-layout'

/** The first release that supports each feature of partitions, and of the cluster. Source: `crates/types/src/partitions/features.rs`. */
const since: ReadonlyMap<string, Release> = new Map([
  ['journal_v2', [1, 6, 0]],
  ['vqueues', [1, 7, 0]],
  ['unique_random_seeds', [1, 7, 0]],
  ['vqueues_skip_completed', [1, 7, 5]],
  ['controlled-idempotent-sharding', knowsFeatures],
  ...irreversible.map((name) => [name, knowsFeatures] as const),
])
