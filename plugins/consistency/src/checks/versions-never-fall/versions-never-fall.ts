import { defineCheck, facts, restatectl } from '@restate-preflight/core'
import { cachedKeys, isCachedKey } from '@restate-preflight/core/helpers'
import { parseEpochKey } from '@restate-preflight/core/model'
import { envelopeIsWrong, epochIsGone, epochIsLost, storeIsBehind } from '../../causes.ts'
import { isOtherCluster } from '../../other-cluster.ts'
import { keepRunning, raiseVersion, showKey } from '../../repairs.ts'
import { describeRestore, stepsToAccept, wentBack } from '../../restore.ts'

const id = 'consistency/versions-never-fall'

export const versionsNeverFall = defineCheck({
  id,
  should: 'no metadata key has a lower version than in the earlier snapshot',
  tags: ['metadata'],
  severity: 'critical',
  per: 'metadata-key',
  phase: 'compared',
  facts: { earlier: facts.earlierSnapshot, stored: facts.stored, configuration: facts.nodesConfiguration },
  absence: { handled: ['earlier', 'stored'] },
  reportsLosses: { 'went-back': 'versions' },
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
          command: showKey,
        },
        {
          text: 'Find out whether the metadata store was restored or replaced. To show its members:',
          command: restatectl('metadata-server', 'list-servers'),
        },
      ],
    },
    'went-back': wentBack,
    'key-gone': {
      keepNodesRunning: true,
      summary: '{key} {key|is|are} missing from the metadata store',
      details: '{key} could not be found through {node}. At {earlierAt}, {key|it|they} had version {before}.',
      impact: 'Restate starts over without {key}, and contradicts earlier decisions.',
      fix: [
        { text: 'Do not restart any node, and do not provision anything.', dangerous: true },
        {
          text: 'Find out who deleted {key}. Write back only a copy from just before that: an older one lacks later changes, and can break partitions. Without such a copy, ask the Restate team for help.',
          dangerous: true,
        },
      ],
    },
  },
  run({ target, look, available, facts, nameOf, report, notApplicable }) {
    const given = look('earlier')
    if (given.status === 'unavailable') return notApplicable('there is no earlier snapshot')
    const { metadata, setbacks = [], takenAt: earlierAt } = given.value
    const key = target.id
    // The first key stands for all, so that a restore is one finding.
    const own = setbacks.filter(({ fallen }) => fallen[0]?.key === key)
    for (const setback of own) {
      const fix = stepsToAccept(id, key, setback.seenAt)
      report('went-back', describeRestore(setback, nameOf), { key: setback.seenAt, fix })
    }
    const before = metadata?.versions[key]
    if (own.length > 0 && (before === undefined || look('stored').status === 'unavailable')) return
    if (before === undefined) return notApplicable('the earlier snapshot does not have the key')
    if (isOtherCluster(given.value, facts.configuration.clusterFingerprint))
      return notApplicable('the earlier snapshot is of another cluster')
    const { stored } = facts
    const fact = look('stored')
    const node = (fact.status === 'collected' ? fact.node : null) ?? 'several nodes'
    const data = { key, before, node, earlierAt }
    const after = stored === null ? 0 : Math.min(stored.version ?? before, stored.bodyVersion ?? before)
    if (after >= before) return
    // A restore also takes back the keys that nodes do not cache.
    const all = available('stored')
    const hasFallen = (one: string): boolean =>
      all.has(one) && (all.get(one)?.bodyVersion ?? 0) < (metadata?.versions[one] ?? 0)
    const follows = (isCachedKey(key) ? [key] : cachedKeys.filter(hasFallen)).map(storeIsBehind)
    if (stored === null) return report('key-gone', data, { follows: [...follows, epochIsGone(key)] })
    const magnitude = before - after
    // If the value itself is not older, only the version of its entry is wrong.
    if ((stored.bodyVersion ?? 0) >= before)
      return report('version-fell', { ...data, after }, { magnitude, follows: [envelopeIsWrong(key)] })
    const partition = stored.failure === null ? parseEpochKey(key) : null
    if (partition === null) return report('version-fell', { ...data, after }, { magnitude, follows })
    const causes = follows.length === 0 ? [epochIsLost(partition)] : follows
    const started = metadata?.sightings?.find(({ keys }) => keys.includes(key))?.witnesses.started
    // Other checks compare the epoch itself, so a higher version hides nothing.
    const repair = started === 'none' ? { fix: [keepRunning, raiseVersion(key, after, before)] } : {}
    report('version-fell', { ...data, after }, { magnitude, follows: causes, ...repair })
  },
})
