import {
  clusterSubject,
  defineCheck,
  type Fact,
  facts,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import {
  cachedKeys,
  cachedVersion,
  errorCodes,
  periodText,
  restateDurationMs,
} from '@restate-preflight/core/helpers'
import type { DecodeFailure, NodeSettings } from '@restate-preflight/core/model'
import { ifAllAreDown, isUndecodable } from '../../causes.ts'
import { isRegistered, notRegistered } from '../../registered.ts'
import { agreedVersion, checkAgain, correctByHand, keepRunning, showKey, writeBack } from '../../repairs.ts'
import { undecoded } from '../../undecoded.ts'

/** Enough for nodes that ask the store every 10 s, which is the default. */
const settleMs = 15_000
/** Restate adds a random part to each interval. */
const jitter = 1.5

export const cacheMatchesStore = defineCheck({
  id: 'consistency/cache-matches-store',
  should: 'every node has the latest metadata from the metadata store',
  tags: ['metadata', 'gate'],
  per: 'node',
  facts: {
    ident: facts.ident,
    stored: facts.stored,
    settings: facts.settings,
    earlier: facts.earlierSnapshot,
  },
  absence: { handled: ['ident', 'stored'], spared: ['settings', 'earlier'] },
  settleMs,
  transitional: true,
  messages: {
    'cache-lags': {
      summary: '{node} {node|has|have} outdated metadata: {key}',
      details: '{key}: version {cached} on {node}, {stored} in the store.',
      impact:
        '{node} {node|works|work} with an old view of nodes, partitions, logs or services. Requests may go to the wrong node.',
      fix: [
        {
          text: 'Check whether {node} {node|catches|catch} up:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'If not, check the {node|log|logs} of {node} for errors about metadata, and restart {node|it|them}.',
          tasks: ['read-log', 'restart'],
          on: '{node}',
        },
      ],
    },
    'not-fetched-yet': {
      summary: 'No node has fetched version {stored} of {key} yet',
      details:
        'The nodes use version {cached}, and ask the metadata store only every {interval} (`metadata-update-interval`).',
      impact: 'Until then, it is not known whether they accept the new value.',
      fix: [
        'Check again after that time, before any node restarts. If the versions are still the same, the nodes refuse the value.',
      ],
    },
    'value-refused': {
      keepNodesRunning: true,
      summary: 'No node accepts version {stored} of {key} from the metadata store',
      details: 'All nodes that answer still use version {cached}. The stored value {verdict}.',
      impact:
        'The nodes keep working with the old value. A node that restarts cannot load its metadata and does not start.',
      fix: [
        keepRunning,
        {
          text: 'Check the logs of the nodes for the reason. To show the stored value:',
          tasks: ['read-log'],
          command: showKey,
        },
        correctByHand('consistency/cache-matches-store'),
      ],
    },
  },
  // While metadata is written all the time, every cache is slightly behind.
  unchanged: ['key'],
  lag: { at: 'cached', goal: 'stored' },
  run({ target, now, nodes, lifecycle, look, read, available, report, unknown, notApplicable }) {
    if (!isRegistered(nodes, target)) return notApplicable(notRegistered)
    const ident = read('ident', target.id)
    const lags = cachedKeys.flatMap((key) => {
      const fact = look('stored', key)
      const entry = fact.status === 'collected' ? fact.value : null
      const [cached, stored] = [cachedVersion(ident, key), entry?.version ?? null]
      return stored === null || cached >= stored
        ? []
        : [{ key, cached, stored, failure: entry?.failure ?? null }]
    })
    for (const { key, cached, stored, failure } of lags) {
      const isInNoCache = [...available('ident')].every(
        ([node, other]) =>
          !isRegistered(nodes, { kind: 'node', id: node }) || cachedVersion(other, key) < stored,
      )
      const targets: readonly Target[] = [target, { kind: 'metadata-key', id: key }]
      if (!isInNoCache) {
        const follows = ifAllAreDown(lifecycle, [target.id])
        report('cache-lags', { node: target.id, key, cached, stored }, { targets, follows })
        continue
      }
      const intervalMs = shortestIntervalMs(available('settings').values())
      const metadata = available('earlier').get(clusterSubject)?.metadata
      const storedAt = metadata?.versions[key] === stored ? metadata.firstSeenAt?.[key] : undefined
      const waitedMs = settleMs + Math.max(Date.parse(now) - Date.parse(storedAt ?? now), 0)
      if (failure === null && intervalMs !== null && waitedMs < jitter * intervalMs) {
        const data = { key, cached, stored, interval: periodText(intervalMs) }
        report('not-fetched-yet', data, { targets, severity: 'info' })
        continue
      }
      // restatectl only replaces a value that it can read. After several refused writes, the cached value is not the last good one for certain.
      const isLastGood = failure === null && agreedVersion(key, nodes, available('ident')) === stored - 1
      const canWriteBack = key === 'partition_table' && intervalMs !== null && isLastGood
      report(
        'value-refused',
        { key, cached, stored, verdict: verdictOn(failure) },
        {
          targets,
          severity: 'critical',
          follows: failure === null ? [] : [isUndecodable(key)],
          ...(canWriteBack && { fix: [keepRunning, writeBack(key, cached, stored), checkAgain] }),
        },
      )
    }
    if (lags.length > 0) return
    for (const key of cachedKeys) {
      if (key === 'schema_registry' && isOfOlderVersion(look('stored', key))) continue
      const stored = read('stored', key)
      if (stored === null || stored.version !== null) continue
      return unknown(
        undecoded(target.id, `${key} has no version: ${stored.failure?.reason ?? 'it is empty'}`),
      )
    }
  },
})

/** The first node that fetches a value passes it on to the others. Null if no node reports its settings. */
const shortestIntervalMs = (settings: Iterable<NodeSettings>): number | null => {
  const intervals = [...settings]
    .map((own) => restateDurationMs(own['metadata-update-interval'] ?? ''))
    .filter(Number.isFinite)
  return intervals.length === 0 ? null : Math.min(...intervals)
}

/** Whether a fact is missing because an older version of restate-preflight took the snapshot. */
const isOfOlderVersion = (fact: Fact<unknown>): boolean =>
  fact.status === 'unavailable' && fact.error.code === errorCodes.notInSnapshot

const verdictOn = (failure: DecodeFailure | null): string =>
  failure === null
    ? 'can be decoded, but the nodes reject it'
    : `cannot be decoded at ${failure.path} (byte ${failure.offset}): ${failure.reason}`
