import { counted, type Loss } from '@restate-preflight/core'
import type { Blocker } from '@restate-preflight/engine/parts'

const maxExamples = 10

/** `would`: after the step. `might`: if a node that could not be read does not work. `now`: already. */
export type Tense = 'would' | 'might' | 'now'

/** A loss as it is reported, with a clause as reason. */
export const blockerOf = (loss: Loss, tense: Tense): Blocker => ({
  subsystem: loss.subsystem,
  reason: reasonOf(loss, tense),
  count: loss.ids.length,
  examples:
    loss.subsystem === 'logs' || loss.subsystem === 'partitions' ? loss.ids.slice(0, maxExamples) : [],
})

const reasonOf = ({ kind, detail, ids }: Loss, tense: Tense): string => {
  const isNow = tense === 'now'
  const numbers = detail === '' ? '' : ` (${detail})`
  const one = ids.length === 1
  const partitions = one ? `partition ${ids[0]}` : counted(ids.length, 'partition')
  const logs = one ? `log ${ids[0]}` : counted(ids.length, 'log')
  const have = isNow ? (one ? 'has' : 'have') : `${tense} have`
  switch (kind) {
    case 'no-quorum':
      return `the metadata store ${isNow ? 'has no quorum' : `${tense} lose its quorum`}${numbers}`
    case 'too-few-log-servers':
      return `${logs} ${have} too few log servers${numbers}`
    case 'log-on-one-node':
      return `${logs} ${one ? 'is' : 'are'} not replicated and ${isNow ? `${one ? 'has' : 'have'} stopped` : `${tense} stop`}`
    case 'no-replica':
      return `${partitions} ${have} no working replica left`
    case 'election-frozen':
      return `${partitions} ${have} no leader, because the leader election is frozen`
    case 'no-admin':
      return `no admin node ${isNow ? 'is' : `${tense} be`} left, so partitions get no new leader`
    case 'no-ingress':
      return `no ingress ${isNow ? 'is' : `${tense} be`} left, so no calls are accepted`
  }
}
