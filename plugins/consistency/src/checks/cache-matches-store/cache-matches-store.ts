import { defineCheck, facts, type Fact, restatectl, type Target } from '@restate-preflight/core'
import { cachedKeys, cachedVersion } from '@restate-preflight/core/helpers'
import type { DecodeFailure } from '@restate-preflight/core/model'
import { ifAllAreDown, isUndecodable } from '../../causes.ts'
import { isRegistered, notRegistered } from '../../registered.ts'
import { agreedVersion, checkAgain, keepRunning, writeBack } from '../../repairs.ts'
import { undecoded } from '../../undecoded.ts'

export const cacheMatchesStore = defineCheck({
  id: 'consistency/cache-matches-store',
  should: 'every node has the latest metadata from the metadata store',
  tags: ['metadata', 'gate'],
  per: 'node',
  facts: { ident: facts.ident, stored: facts.stored },
  absence: { handled: ['ident', 'stored'] },
  settleMs: 15_000,
  transitional: true,
  messages: {
    'cache-lags': {
      summary: '{node} {node|has|have} outdated metadata: {key}',
      details: 'Version of {key} on {node}: {cached}. Version in the metadata store: {stored}.',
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
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
        {
          text: 'If the value can be decoded, correct it. Otherwise, ask the Restate team for help. For <PATCH>, use a JSON patch in quotes. The command applies the change immediately, even with --dry-run:',
          command: restatectl('metadata', 'patch', '--key', '{key}', '--patch', '<PATCH>'),
          dangerous: true,
        },
      ],
    },
  },
  // While metadata is written all the time, every cache is slightly behind.
  unchanged: ['key'],
  lag: { at: 'cached', goal: 'stored' },
  run({ target, nodes, lifecycle, look, read, available, report, unknown, notApplicable }) {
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
      const isRefused = [...available('ident')].every(
        ([node, other]) =>
          !isRegistered(nodes, { kind: 'node', id: node }) || cachedVersion(other, key) < stored,
      )
      const targets: readonly Target[] = [target, { kind: 'metadata-key', id: key }]
      if (isRefused) {
        const data = { key, cached, stored, verdict: verdictOn(failure) }
        // restatectl only replaces a value that it can read. After several refused writes, the cached value is not the last good one for certain.
        const canWriteBack = failure === null && agreedVersion(key, nodes, available('ident')) === stored - 1
        const fix = [keepRunning, ...writeBack(key, cached, stored), checkAgain]
        const follows = failure === null ? [] : [isUndecodable(key)]
        report('value-refused', data, {
          targets,
          severity: 'critical',
          follows,
          ...(canWriteBack && { fix }),
        })
      } else {
        const follows = ifAllAreDown(lifecycle, [target.id])
        report('cache-lags', { node: target.id, key, cached, stored }, { targets, follows })
      }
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

/** Whether a fact is missing because an older version of restate-preflight took the snapshot. */
const isOfOlderVersion = (fact: Fact<unknown>): boolean =>
  fact.status === 'unavailable' && fact.error.code === 'RP6003'

const verdictOn = (failure: DecodeFailure | null): string =>
  failure === null
    ? 'can be decoded, but the nodes reject it'
    : `cannot be decoded at ${failure.path} (byte ${failure.offset}): ${failure.reason}`
