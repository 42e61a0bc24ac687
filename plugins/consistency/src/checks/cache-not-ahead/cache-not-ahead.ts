import {
  type ActionText,
  clusterSubject,
  defineCheck,
  facts,
  hasExternalMetadataStore,
  list,
  restatectl,
} from '@restate-preflight/core'
import { cachedKeys, cachedVersion, firstOf } from '@restate-preflight/core/helpers'
import { codecs, parseEpochKey } from '@restate-preflight/core/model'
import { envelopeIsWrong } from '../../causes.ts'
import { isRegistered, notRegistered } from '../../registered.ts'
import { agreedVersion, checkAgain, saveRegistry, showKey, writeBack } from '../../repairs.ts'

const keepRunning = {
  text: 'Do not restart any node, and do not provision anything.',
  dangerous: true,
} as const
const showValue = { text: 'To show the stored value:', command: showKey } as const
const findCause = 'Find out whether the metadata store was restored from a backup, overwritten or replaced.'
const isRightStore = `${findCause} If the nodes use the wrong store, correct that instead of writing to it.`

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
    configuration: facts.nodesConfiguration,
    lostCodecs: facts.lostRegistryCodecs,
  },
  absence: { handled: ['stored'], spared: ['idents', 'configuration', 'lostCodecs'] },
  messages: {
    'cache-ahead': {
      keepNodesRunning: true,
      summary: 'The metadata store has lost changes of {key}',
      details: '{key}: version {cached} on {node}, {stored} in the store.',
      impact:
        'The store was restored or overwritten, or the nodes use a different one than before. The lost changes exist only in the memory of the nodes. Nodes ignore the store until its versions are higher than theirs.',
      fix: [
        keepRunning,
        { text: `${findCause} To show its members:`, command: restatectl('metadata-server', 'list-servers') },
        showValue,
        'Ask the Restate team for help. Do not write a deleted nodes_config back, because that crashes the metadata servers.',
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
    // If the stored value is as new as the cache, only the version of its entry is wrong.
    const isEntryWrong = (key: string, cached: number): boolean => {
      const held = available('stored').get(key)
      return held?.bodyVersion != null && held.version !== held.bodyVersion && held.bodyVersion >= cached
    }
    const isExternal = available('configuration').values().some(hasExternalMetadataStore)
    // Metadata servers crash if nodes_config gets a lower version than they have seen (`kv_memory_storage.rs`), and a repair starts low.
    const writable = ahead.filter(({ key }) => isExternal || key !== 'nodes_config')
    const repairKey = ({ key, cached, stored }: (typeof ahead)[number]): readonly ActionText[] => {
      if (isEntryWrong(key, cached)) return []
      if (key === 'schema_registry') {
        // restatectl only writes flexbuffers, and only replaces a value that it can read.
        const cachedCodecs = available('lostCodecs').get(clusterSubject) ?? [null]
        const storedCodec = available('stored').get(key)?.codec
        if ([storedCodec, ...cachedCodecs].includes(codecs.zstdBilrost)) return saveRegistry(nodes, idents)
        if (cachedCodecs.some((codec) => codec !== codecs.flexbuffers)) return []
      }
      return agreedVersion(key, nodes, idents) === null ? [] : [writeBack(key, cached, stored ?? 0)]
    }
    const repairs = new Map(writable.map((one) => [one.key, repairKey(one)]))
    const repair = [...repairs.values()].flat()
    const unrepaired = ahead.flatMap(({ key, cached }) =>
      repairs.get(key)?.length || isEntryWrong(key, cached) ? [] : key,
    )
    const leftOut = nameWhatIsLeft(unrepaired, available('stored'))
    for (const { key, cached, stored } of ahead) {
      report(
        'cache-ahead',
        { node: target.id, key, cached, stored: stored ?? 'none' },
        {
          targets: [target, { kind: 'metadata-key', id: key }],
          magnitude: cached - (stored ?? 0),
          follows: isEntryWrong(key, cached) ? [envelopeIsWrong(key)] : [],
          ...(isExternal && { fix: [keepRunning, findCause, showValue] }),
          ...(repair.length > 0 && { fix: [keepRunning, isRightStore, ...repair, ...leftOut, checkAgain] }),
        },
      )
    }
  },
})

/** The lost values that the printed commands do not bring back. */
const nameWhatIsLeft = (
  unrepaired: readonly string[],
  stored: ReadonlyMap<string, unknown>,
): readonly ActionText[] => {
  const epochs = [...stored].flatMap(([key, value]) =>
    value === null && parseEpochKey(key) !== null ? key : [],
  )
  const steps: ActionText[] = []
  if (unrepaired.length > 0)
    steps.push(`No command can write ${list(unrepaired)} back now. Ask the Restate team for help.`)
  if (epochs.length > 0)
    steps.push(`This does not bring back ${list(firstOf(epochs, 4))}, whose repair the next check prints.`)
  return steps
}
