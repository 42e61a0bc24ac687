import { defineCheck, facts, hasExternalMetadataStore, restatectl } from '@restate-preflight/core'
import { cachedKeys, cachedVersion, restate } from '@restate-preflight/core/helpers'
import { envelopeIsWrong } from '../../causes.ts'
import { isRegistered, notRegistered } from '../../registered.ts'

const keepRunning = {
  text: 'Do not restart any node, and do not provision anything.',
  dangerous: true,
} as const
const showValue = {
  text: 'To show the stored value:',
  command: restatectl('metadata', 'get', '--key', '{key}'),
} as const
const findCause = 'Find out whether the metadata store was restored from a backup, overwritten or replaced.'

/** Unlike logs and partitions, deployments can be created again. */
const registerAgain = [
  {
    text: 'Only the registry has lost changes. Before any node restarts, note the deployments, and the settings and subscriptions that were changed recently:',
    command: restate('deployments', 'list', '--extra'),
  },
  'Let the open calls of recent deployments end. A lost deployment gets a new ID, so its calls cannot continue on their own.',
  {
    text: 'Then restart all nodes, and register the missing deployments again, the oldest first. `can-i` and the guard refuse this restart, so override the guard.',
    dangerous: true,
  },
] as const

export const cacheNotAhead = defineCheck({
  id: 'consistency/cache-not-ahead',
  should: 'no node has newer metadata than the metadata store',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'node',
  facts: {
    ident: facts.ident,
    idents: facts.ident,
    after: facts.storedAfter,
    stored: facts.stored,
    register: facts.nodesConfiguration,
  },
  absence: { handled: ['stored'], spared: ['idents', 'register'] },
  messages: {
    'cache-ahead': {
      keepNodesRunning: true,
      summary: '{node} {node|has|have} newer metadata than the metadata store: {key}',
      details: 'Version of {key} on {node}: {cached}. Version in the metadata store: {stored}.',
      impact:
        'The metadata store has lost changes, or the nodes use a different store than before. The lost changes exist only in the memory of the nodes. Nodes ignore the store until its versions are higher than theirs.',
      fix: [
        keepRunning,
        { text: `${findCause} To show its members:`, command: restatectl('metadata-server', 'list-servers') },
        showValue,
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
    if (ahead.length === 0) return
    const idents = available('idents')
    const isOnlyRegistry =
      nodes.every(({ key }) => idents.has(key)) &&
      cachedKeys.every(
        (key) =>
          key === 'schema_registry' ||
          idents.values().every((one) => cachedVersion(one, key) <= (after[key] ?? 0)),
      )
    const isExternal = available('register').values().some(hasExternalMetadataStore)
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
          ...(isExternal && { fix: [keepRunning, findCause, showValue] }),
          ...(isOnlyRegistry && !isEntryWrong && { fix: [findCause, ...registerAgain] }),
        },
      )
    }
  },
})
