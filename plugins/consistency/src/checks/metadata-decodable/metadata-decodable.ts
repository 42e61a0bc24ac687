import { defineCheck, errorRecord, facts, preflight, restatectl } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/helpers'
import { codecs } from '@restate-preflight/core/model'
import { newerVersionIn } from '../../newer-servers.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

export const metadataDecodable = defineCheck({
  id: 'consistency/metadata-decodable',
  should: 'every value in the metadata store can be decoded',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'metadata-key',
  facts: { stored: facts.stored, configuration: facts.nodesConfiguration },
  settleMs: 0,
  explains: [errorCodes.metadataUndecodable],
  messages: {
    undecodable: {
      keepNodesRunning: true,
      summary: '{key} in the metadata store cannot be read',
      details: '{key}, version {version}, codec {codec}: {reason}, at {path}, byte {offset}.',
      impact:
        'Nodes keep the value that they have in memory. A node that restarts, or a leader election that needs {key}, fails.',
      fix: [
        keepRunning,
        {
          text: 'Check whether Restate can read the value:',
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
        'If the value is shown, correct {path}, or update restate-preflight. If not, the value is damaged. Ask the Restate team for help to restore it.',
      ],
    },
  },
  run({ target, facts, report, unknown, notApplicable }) {
    const { stored } = facts
    if (stored === null) return notApplicable('the key does not exist')
    if (stored.notUnpacked === 'too-large') return unknown(errorRecord('RP5010', { target: target.id }))
    if (stored.notUnpacked === 'unsupported')
      return notApplicable('the value is compressed, and was read without Zstandard')
    const failure = stored.failure ?? stored.refusal
    if (failure === undefined) return
    const data = {
      ...failure,
      key: target.id,
      version: stored.version ?? 'unknown',
      codec: codecNames.get(stored.codec) ?? `${stored.codec} (unknown)`,
    }
    if (target.id === 'schema_registry' && stored.codec === codecs.zstdBilrost)
      report('undecodable', data, { fix: restoreRegistry })
    else if (stored.failure !== null) report('undecodable', data)
    else if (newerVersionIn(facts.configuration) === undefined)
      report('undecodable', data, { fix: correctField })
  },
})

/** restatectl also fails on an intact value with this codec, so it cannot confirm the damage. */
const restoreRegistry = [
  keepRunning,
  {
    text: 'Save the last good value from the memory of a node. The file contains the credentials of your deployments:',
    command: preflight('metadata', 'get', '{key}', '--at', 'cached', '-o', 'raw={key}.bin', '--no-redact'),
  },
  'restatectl cannot replace a compressed value. Ask the Restate team for help to restore it from this file.',
] as const

/** restatectl shows such a value without an error, because it does not know the types of the fields. */
const correctField = [
  keepRunning,
  {
    text: 'Compare the value with that of another partition. To show it:',
    command: restatectl('metadata', 'get', '--key', '{key}'),
  },
  correctByHand('consistency/metadata-decodable'),
] as const

/** The first byte of a stored value (`types/src/storage.rs`). */
const codecNames: ReadonlyMap<number | null, string> = new Map([
  [null, 'none (empty value)'],
  [1, 'protobuf'],
  [2, 'flexbuffers'],
  [3, 'raw bytes'],
  [5, 'JSON'],
  [6, 'bilrost'],
  [7, 'custom'],
  [8, 'bilrost with Zstandard'],
])
