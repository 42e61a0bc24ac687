import { type Cause, clusterSubject, defineCheck, facts, restatectl } from '@restate-preflight/core'
import { changesOfEdit, changeText, firstOf, type TypedMetadata } from '@restate-preflight/core/helpers'
import { epochKey } from '@restate-preflight/core/model'
import { epochIsLost, registerIsBehind } from '../../causes.ts'
import { newerVersionIn } from '../../newer-servers.ts'
import { checkAgain, keepRunning, patchStep } from '../../repairs.ts'
import { undoPatch } from './undo.ts'

const maxChanges = 4

const details = 'Since version {good} of {key}: {changes}.'
const accept = 'If the change is intended, add {edit} to the option `accepted` of this check.'

export const metadataNotEdited = defineCheck({
  id: 'consistency/metadata-not-edited',
  should: 'the metadata has only changed in ways that Restate changes it',
  tags: ['metadata'],
  severity: 'critical',
  per: 'metadata-key',
  phase: 'compared',
  facts: {
    earlier: facts.earlierSnapshot,
    stored: facts.stored,
    register: facts.nodesConfiguration,
    table: facts.partitionTable,
    logs: facts.logs,
    epoch: facts.epoch,
    tails: facts.logletTails,
  },
  absence: { handled: ['earlier'], spared: ['tails'] },
  options: { accepted: [] as readonly string[] },
  settleMs: 0,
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
        {
          text: 'Correct only the changed fields, because an older copy lacks what Restate has written since. For <PATCH>, use a JSON patch in quotes. The command applies the change immediately, even with --dry-run:',
          command: restatectl('metadata', 'patch', '--key', '{key}', '--patch', '<PATCH>'),
          dangerous: true,
        },
        accept,
      ],
    },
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
    const { stored } = facts
    if (stored?.bodyVersion == null) return notApplicable('the key does not exist, or cannot be decoded')
    const edit = earlier.value.edits.find(
      (one) => one.key === key && !options.accepted.includes(`${key}@${one.version}`),
    )
    if (edit === undefined) return
    const { kind, value: good } = edit.good
    if (stored.bodyVersion < good.version)
      return notApplicable('its version has fallen: see consistency/versions-never-fall')
    const current = (): TypedMetadata => {
      if (kind === 'nodes-configuration') return { kind, value: facts.register }
      if (kind === 'partition-table') return { kind, value: facts.table }
      if (kind === 'logs') return { kind, value: facts.logs }
      return {
        kind,
        value: read('epoch', key.slice(epochKey(0).length - 1)) ?? notApplicable('the key does not exist'),
      }
    }
    const now = current()
    const changes = changesOfEdit(edit, now, nameOf)
    if (changes.length === 0) return
    const texts = changes.map((change) => changeText(change, nameOf))
    const data = {
      key,
      good: good.version,
      edit: `${key}@${edit.version}`,
      changes: firstOf(texts, maxChanges).join('; '),
    }
    // The epochs of all partitions share one finding.
    const about = { magnitude: changes.length, ...(kind !== 'epoch' && { key: data.edit }) }
    const version = newerVersionIn(facts.register)
    if (version !== undefined)
      return report('unknown-change', { ...data, version }, { ...about, severity: 'medium' })
    const patch = undoPatch(edit, now, { order: stored.order, tails: available('tails').get(clusterSubject) })
    const caveat = changes.some(({ before }) => before === null)
      ? ' Nodes that run an added partition then exit, so start them again.'
      : ''
    const undo = patchStep(
      `Restore what version ${good.version} had.${caveat}`,
      key,
      stored.bodyVersion,
      patch,
    )
    // The running nodes know their epochs and generations better than an earlier run does.
    const causes = changes.flatMap(({ subject, what }): readonly Cause[] => {
      if (kind === 'epoch') return [epochIsLost(subject.id)]
      return what === 'generation' ? [registerIsBehind(subject.id)] : []
    })
    report('edited', data, {
      ...about,
      follows: causes.length === changes.length ? causes : [],
      ...(patch.length > 0 && { fix: [keepRunning, undo, checkAgain, accept] }),
    })
  },
})
