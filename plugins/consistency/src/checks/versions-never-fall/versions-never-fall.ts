import { defineCheck, facts, restatectl } from '@restate-preflight/core'
import { envelopeIsWrong } from '../../causes.ts'
import { isOtherCluster } from '../../other-cluster.ts'

export const versionsNeverFall = defineCheck({
  id: 'consistency/versions-never-fall',
  should: 'no metadata key has a lower version than in the earlier snapshot',
  tags: ['metadata'],
  severity: 'critical',
  per: 'metadata-key',
  phase: 'compared',
  facts: { earlier: facts.earlierSnapshot, stored: facts.stored, register: facts.nodesConfiguration },
  absence: { handled: ['earlier', 'stored'] },
  messages: {
    'version-fell': {
      keepNodesRunning: true,
      summary: '{key} {key|has|have} an older version than before',
      details:
        '{key} {key|has|have} version {after}, read through {node}. At {earlierAt}, {key|it|they} had version {before}.',
      impact:
        'Changes are lost: the metadata store was overwritten, or restored from a backup. Nodes ignore the store until its versions are higher than theirs.',
      fix: [
        {
          text: 'Do not restart any node, because the nodes may have the only copy in memory. To see what they still have, check consistency/cache-not-ahead.',
          dangerous: true,
        },
        {
          text: 'Find out who wrote {key}. To show the stored value:',
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
        {
          text: 'Find out whether the metadata store was restored or replaced. To show its members:',
          command: restatectl('metadata-server', 'list-servers'),
        },
      ],
    },
    'key-gone': {
      keepNodesRunning: true,
      summary: '{key} {key|is|are} missing from the metadata store',
      details: '{key} could not be found through {node}. At {earlierAt}, {key|it|they} had version {before}.',
      impact: 'Restate starts over without {key}, and contradicts earlier decisions.',
      fix: [
        { text: 'Do not restart any node, and do not provision anything.', dangerous: true },
        {
          text: 'Find out who deleted {key}, and restore {key|it|them} from a backup of the metadata store.',
          dangerous: true,
        },
      ],
    },
  },
  run({ target, look, facts, report, notApplicable }) {
    const given = look('earlier')
    if (given.status === 'unavailable') return notApplicable('there is no earlier snapshot')
    const { metadata, takenAt: earlierAt } = given.value
    const key = target.id
    const before = metadata?.versions[key]
    if (before === undefined) return notApplicable('the earlier snapshot does not have the key')
    if (isOtherCluster(given.value, facts.register.clusterFingerprint))
      return notApplicable('the earlier snapshot is of another cluster')
    const { stored } = facts
    const fact = look('stored')
    const node = (fact.status === 'collected' ? fact.node : null) ?? 'several nodes'
    const data = { key, before, node, earlierAt }
    if (stored === null) return report('key-gone', data)
    const after = Math.min(stored.version ?? before, stored.bodyVersion ?? before)
    if (after >= before) return
    // If the value itself is not older, only the version of its entry is wrong.
    const follows = (stored.bodyVersion ?? 0) >= before ? [envelopeIsWrong(key)] : []
    report('version-fell', { ...data, after }, { magnitude: before - after, follows })
  },
})
