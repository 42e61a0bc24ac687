import { defineCheck, facts, restatectl } from '@restate-preflight/core'
import { cachedKeys, cachedVersion } from '@restate-preflight/core/helpers'
import { envelopeIsWrong } from '../../causes.ts'
import { isRegistered, notRegistered } from '../../registered.ts'

export const cacheNotAhead = defineCheck({
  id: 'consistency/cache-not-ahead',
  should: 'no node has newer metadata than the metadata store',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'node',
  facts: { ident: facts.ident, after: facts.storedAfter, stored: facts.stored },
  absence: { handled: ['stored'] },
  messages: {
    'cache-ahead': {
      keepNodesRunning: true,
      summary: '{node} {node|has|have} newer metadata than the metadata store: {key}',
      details: 'Version of {key} on {node}: {cached}. Version in the metadata store: {stored}.',
      impact:
        'The metadata store has lost changes, or the nodes use a different store than before. The lost changes exist only in the memory of the nodes. Nodes ignore the store until its versions are higher than theirs.',
      fix: [
        { text: 'Do not restart any node, and do not provision anything.', dangerous: true },
        {
          text: 'Find out whether the metadata store was restored from a backup, overwritten or replaced. To show its members:',
          command: restatectl('metadata-server', 'list-servers'),
        },
        { text: 'To show the stored value:', command: restatectl('metadata', 'get', '--key', '{key}') },
      ],
    },
  },
  unchanged: ['key'],
  run({ target, nodes, facts, read, available, report, notApplicable }) {
    if (!isRegistered(nodes, target)) return notApplicable(notRegistered)
    const { after } = facts
    const ident = read('ident', target.id)
    const ahead = cachedKeys.flatMap((key) => {
      const [cached, stored] = [cachedVersion(ident, key), after[key]]
      if (stored === undefined || cached <= (stored ?? 0)) return []
      return [{ key, cached, stored }]
    })
    for (const { key, cached, stored } of ahead) {
      // If the stored value is as new as the cache, only the version of its entry is wrong.
      const held = available('stored').get(key)
      const isEntryWrong =
        held?.bodyVersion != null && held.version !== held.bodyVersion && held.bodyVersion >= cached
      report(
        'cache-ahead',
        { node: target.id, key, cached, stored: stored ?? 'none' },
        {
          targets: [target, { kind: 'metadata-key', id: key }],
          magnitude: cached - (stored ?? 0),
          follows: isEntryWrong ? [envelopeIsWrong(key)] : [],
        },
      )
    }
  },
})
