/**
 * Without a journal retention, calls between services leave no trace when they end. The judge leaves them out, because their share is
 * unknown. Those that keep failing are still open, and must not let the other calls pass the release.
 * @packageDocumentation
 */

import { facts, preflight, valueOf } from '@restate-preflight/core'
import { changedAgo, handlerKey, type HandlerVerdict, retainsCalls } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import type { ReleaseEvidence, ReleaseRule } from './evidence.ts'
import { listHandlerNames } from './release-words.ts'
import { inconclusive } from './rulings.ts'

export const unjudgedCallsFail: ReleaseRule = (evidence) => {
  const failing = evidence.verdicts.filter((own) => {
    const { isOff, seconds, durationSeconds = 0 } = own.limits
    const { oldest } = changedAgo(...listUnjudgedFailures(own, evidence))
    return !isOff && oldest > Math.max(seconds, durationSeconds)
  })
  if (failing.length === 0) return undefined
  return inconclusive(
    evidence,
    'undecided',
    `calls to ${listHandlerNames(failing)} keep failing, and their share is unknown without a journal retention`,
    {
      text: 'To see their errors:',
      command: preflight('calls', ...failing.map(handlerKey), '--failing', '--summary'),
    },
    'If the handler polls by failing, set its `duration` under `outages` in the configuration.',
  )
}

/** The open calls of a handler that have begun to fail on the release, and that its verdict leaves out. */
export const listUnjudgedFailures = (
  own: HandlerVerdict,
  { snapshot }: ReleaseEvidence,
): readonly CallGroup[] => {
  const service = valueOf(snapshot, facts.services)?.find(({ name }) => name === own.service)
  return [...own.stored].flatMap(([stored, dated]) => {
    if (dated === undefined || own.inherited.includes(stored)) return []
    const isFailing = dated.state === 'retrying' || dated.state === 'paused'
    const isNew = changedAgo(dated).oldest <= own.releaseSeconds
    return isFailing && isNew && !retainsCalls(service, own.handler, [dated]) ? dated : []
  })
}
