import { type Cause, clusterSubject, defineCheck, facts, nodeKey, restatectl } from '@restate-preflight/core'
import {
  changesOfEdit,
  changeText,
  firstOf,
  type MetadataEdit,
  type TypedMetadata,
} from '@restate-preflight/core/helpers'
import { parseEpochKey } from '@restate-preflight/core/model'
import { epochIsLost, nodesConfigIsBehind, versionFell } from '../../causes.ts'
import { newerVersionIn } from '../../newer-servers.ts'
import { checkAgain, correctByHand, keepRunning, patchStep } from '../../repairs.ts'
import { undoPatch } from './undo.ts'
import { describeRestore, stepsToAccept, wentBack } from '../../restore.ts'
import { stepsForUnknownOrder } from '../../unknown-order.ts'

const id = 'consistency/metadata-not-edited'
const maxChanges = 4

const details = 'Since version {good} of {key}: {changes}.'
const accept = 'If the change is intended, add {edit} to the option `accepted` of this check.'

export const metadataNotEdited = defineCheck({
  id,
  should: 'the metadata has only changed in ways that Restate changes it',
  tags: ['metadata'],
  severity: 'critical',
  per: 'metadata-key',
  phase: 'compared',
  facts: {
    earlier: facts.earlierSnapshot,
    stored: facts.stored,
    configuration: facts.nodesConfiguration,
    table: facts.partitionTable,
    logs: facts.logs,
    epoch: facts.epoch,
    tails: facts.logletTails,
  },
  absence: { handled: ['earlier'], spared: ['tails'] },
  options: { accepted: [] as readonly string[] },
  settleMs: 0,
  reportsLosses: { 'went-back': 'edits', 'unknown-change': 'edits' },
  messages: {
    edited: {
      keepNodesRunning: true,
      summary: '{key} {key|has a change|have changes} that Restate never makes',
      details,
      impact:
        'The value was edited, or an older copy was written back. Calls can work until the next restart. Then nodes may not start, or partitions may lose state.',
      fix: [
        keepRunning,
        {
          text: 'Find out who wrote {key}. To show the stored value:',
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
        correctByHand(id),
        accept,
      ],
    },
    'went-back': wentBack,
    'unknown-change': {
      summary: '{key} {key|has a change|have changes} that the known versions of Restate never make',
      details,
      impact:
        'Restate {version} is newer than this tool, and may have made the change. If the value was edited instead, a restart can lose state.',
      fix: ['Find out whether {key} {key|was|were} edited, and update this tool.', accept],
    },
  },
  run({ target, facts, options, look, read, available, nameOf, report, notApplicable }) {
    const earlier = look('earlier')
    if (earlier.status === 'unavailable' || earlier.value.edits === undefined)
      return notApplicable('there is no earlier snapshot')
    const key = target.id
    const isAccepted = (name: string, version: number): boolean =>
      options.accepted.includes(`${name}@${version}`)
    const describe = (good: number, version: number, changes: readonly Change[]) => {
      const texts = changes.map((change) => changeText(change, nameOf))
      return { key, good, edit: `${key}@${version}`, changes: firstOf(texts, maxChanges).join('; ') }
    }
    // The epochs of all partitions share one finding.
    const about = (edit: string, { length }: readonly Change[]) => ({
      magnitude: length,
      ...(parseEpochKey(key) === null && { key: edit }),
    })
    const { edits, setbacks = [] } = earlier.value
    let hasSetback = false
    for (const setback of setbacks) {
      // The first key stands for all, so that a restore is one finding.
      const first = setback.edited.find((one) => !isAccepted(one.key, one.after))
      if (first?.key !== key) continue
      hasSetback = true
      const version = newerVersionIn(facts.configuration)
      const data = describe(first.before, first.after, first.changes)
      const follows = setback.fallen.slice(0, 1).map((one) => versionFell(one.key))
      if (version === undefined) {
        const fix = stepsToAccept(id, key, data.edit)
        report('went-back', describeRestore(setback, nameOf), { key: data.edit, follows, fix })
      } else {
        report(
          'unknown-change',
          { ...data, version },
          { ...about(data.edit, first.changes), follows, severity: 'medium' },
        )
      }
    }

    const edit = edits.find((one) => one.key === key && !isAccepted(key, one.version))
    if (hasSetback && edit === undefined) return
    const { stored } = facts
    if (stored?.bodyVersion == null) return notApplicable('the key does not exist, or cannot be decoded')
    if (edit === undefined) return
    const { kind, value: good } = edit.good
    if (stored.bodyVersion < good.version)
      return notApplicable('its version has fallen: see consistency/versions-never-fall')
    const current = (): TypedMetadata => {
      if (kind === 'nodes-configuration') return { kind, value: facts.configuration }
      if (kind === 'partition-table') return { kind, value: facts.table }
      if (kind === 'logs') return { kind, value: facts.logs }
      return {
        kind,
        value: read('epoch', parseEpochKey(key) ?? key) ?? notApplicable('the key does not exist'),
      }
    }
    const now = current()
    const changes = changesOfEdit(edit, now, nameOf)
    if (changes.length === 0) return
    const data = describe(good.version, edit.version, changes)
    const scope = about(data.edit, changes)
    const version = newerVersionIn(facts.configuration)
    if (version !== undefined)
      return report('unknown-change', { ...data, version }, { ...scope, severity: 'medium' })
    const tails = available('tails').get(clusterSubject)
    // The change may be the repair of what the setback has reported.
    const isInDoubt = setbacks.some(({ fallen, edited }) =>
      [...fallen, ...edited].some((one) => one.key === key),
    )
    const isStored = now.value.version === stored.bodyVersion
    const patch = isStored && !isInDoubt ? undoPatch(edit, now, { order: stored.order, tails }) : []
    const undo = patchStep(describeUndo(edit, changes), key, stored.bodyVersion, patch)
    report('edited', data, {
      ...scope,
      follows: findLiveCauses(edit, now, changes),
      ...(edit.witnesses?.started === 'all' && { fix: [...stepsForUnknownOrder(id), accept] }),
      ...(patch.length > 0 && { fix: [keepRunning, undo, checkAgain, accept] }),
    })
  },
})

type Change = ReturnType<typeof changesOfEdit>[number]

const describeUndo = ({ good }: MetadataEdit, changes: readonly Change[]): string => {
  const sentences = [
    `Unless a node has restarted since this check, restore what version ${good.value.version} had.`,
  ]
  if (good.kind === 'partition-table')
    sentences.push('State that calls have written to another partition since the edit is then lost.')
  if (changes.some(({ before }) => before === null))
    sentences.push('Nodes that run an added partition exit, so start them again.')
  return sentences.join(' ')
}

/** The running nodes know their epochs and generations better than an earlier run does. Empty if anything else has changed. */
const findLiveCauses = (
  { good }: MetadataEdit,
  now: TypedMetadata,
  changes: readonly Change[],
): readonly Cause[] => {
  if (good.kind === 'epoch') return changes.map(({ subject }) => epochIsLost(subject.id))
  if (good.kind !== 'nodes-configuration' || now.kind !== good.kind) return []
  const names = new Map(good.value.nodes.map((node) => [node.id, node.name]))
  const sameNames = now.value.nodes
    .filter((node) => names.get(node.id) === node.name)
    .map((node) => nodeKey(node.id))
  const changed = changes.map(({ subject }) => subject.id)
  return changed.every((node) => sameNames.includes(node)) ? changed.map(nodesConfigIsBehind) : []
}
