/** What `verify` says about calls that wait for a promise or signal. `judge-release.ts` has the order of the rules. */
import { counted, preflight } from '@restate-preflight/core'
import { handlerKey, type HandlerVerdict, mainPosition, positionText } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import type { ReleaseRule } from './evidence.ts'
import { inconclusive, sameRelease } from './rulings.ts'

/** A lost signal looks like a new approval step. Only the user can tell them apart. */
export const moreCallsWait: ReleaseRule = (evidence) => {
  const risen = evidence.verdicts.filter(
    ({ doubt, waitShares }) => doubt !== undefined && doubt.groups === waitShares?.groups,
  )
  const first = risen.find(({ waitShares }) => waitShares?.rise === 'clear') ?? risen[0]
  if (first?.waitShares === undefined) return undefined
  const { groups, rise } = first.waitShares
  const key = handlerKey(first)
  const fact = `more calls to ${key} ${describeWait(groups, first)} than before`
  const because = rise === 'clear' ? fact : `${fact}, but there are too few calls to be sure`
  const accept = {
    text: `If the wait is intended, such as a new approval step, add \`outages: { ${key}: { duration: 7d } }\` to the configuration. Then verify again:`,
    command: preflight(...sameRelease(evidence)),
  }
  const inspect = {
    text: 'Check that the calls get what they wait for, under the same name:',
    command: preflight('calls', key),
  }
  const ruling = inconclusive(evidence, 'undecided', because, accept)
  return {
    ...ruling,
    notes: risen.flatMap(describeShares),
    steps: rise === 'clear' ? [inspect, accept] : ruling.steps,
  }
}

/** For a pass: the calls of the release that are at their usual or their accepted wait. */
export const describeUsualWaits = (own: HandlerVerdict): readonly string[] => {
  const waiting = [...own.usualWaits].filter(({ started }) => started[0] <= own.releaseSeconds)
  if (mainPosition(waiting)?.kind !== 'signal') return []
  return [`Calls to ${handlerKey(own)} ${describeWait(waiting, own)}. The code after it was not verified.`]
}

const describeWait = (groups: readonly CallGroup[], { service }: HandlerVerdict): string => {
  const position = mainPosition(groups)
  return position === undefined ? 'wait' : positionText(position, service)
}

const describeShares = (own: HandlerVerdict): readonly string[] => {
  if (own.waitShares === undefined) return []
  const { before, after } = own.waitShares
  return [
    `Calls to ${handlerKey(own)} that wait: ${after.failed} of ${counted(after.calls, 'call')} since the release, and ${before.failed} of ${before.calls} before it.`,
  ]
}
