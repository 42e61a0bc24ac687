import { defineCheck, facts, restatectl } from '@restate-preflight/core'
import { newerVersionIn } from '../../newer-servers.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

export const metadataDecodable = defineCheck({
  id: 'consistency/metadata-decodable',
  should: 'every value in the metadata store can be decoded',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'metadata-key',
  facts: { stored: facts.stored, register: facts.nodesConfiguration },
  settleMs: 0,
  explains: ['RP5001'],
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
  run({ target, facts, report, notApplicable }) {
    const { stored } = facts
    if (stored === null) return notApplicable('the key does not exist')
    const failure = stored.failure ?? stored.refusal
    if (failure === undefined) return
    const data = {
      ...failure,
      key: target.id,
      version: stored.version ?? 'unknown',
      codec: codecNames.get(stored.codec) ?? `${stored.codec} (unknown)`,
    }
    if (stored.failure !== null) report('undecodable', data)
    else if (newerVersionIn(facts.register) === undefined) report('undecodable', data, { fix: correctField })
  },
})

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
])
