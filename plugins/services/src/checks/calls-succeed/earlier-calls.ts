/** For outages that began before the latest registration. Their calls say nothing about the latest code. */
import type { ActionText, Fact } from '@restate-preflight/core'
import { defaultOutageLimit, type HandlerOutage } from '@restate-preflight/core/helpers'
import type { AdminApi, OpenCalls } from '@restate-preflight/core/model'
import { handlerKey } from '../../calls.ts'
import { type FailureFacts, isOnEarlierDeployment } from '../../failures.ts'
import { stepsToLatest } from '../../steps.ts'

/** The earlier deployments that the calls of these outages are pinned to. */
export const earlierPins = (outages: readonly HandlerOutage[], facts: FailureFacts): readonly string[] => {
  const pins = leftBehind(outages, facts).flatMap(({ deployment }) => deployment ?? [])
  return pins.length > 0 ? pins : ['an earlier registration']
}

/** The steps that move the calls that hang on an earlier deployment; none if there are no such calls. */
export const stepsForOldHangs = (
  outages: readonly HandlerOutage[],
  facts: FailureFacts,
  api: Fact<AdminApi>,
): readonly ActionText[] => {
  const hanging = outages.filter(
    ({ because, isOlderThanDeployment, position }) =>
      because === 'unmoved' &&
      isOlderThanDeployment === true &&
      ['step', 'code', 'key'].includes(position?.kind ?? 'code'),
  )
  const places = leftBehind(hanging, facts).filter(({ status }) => status === 'running')
  if (places.length === 0) return []
  const { seconds: idleSeconds } = defaultOutageLimit
  return stepsToLatest(
    places,
    {
      query: { places, statuses: ['running'], withoutWaiting: true, withEndedWaits: true, idleSeconds },
      named: 'the calls that hang',
    },
    facts,
    api,
  )
}

const leftBehind = (outages: readonly HandlerOutage[], facts: FailureFacts): readonly OpenCalls[] => {
  const handlers = new Set(outages.map(handlerKey))
  return facts.invocations.open.filter(
    (calls) => handlers.has(handlerKey(calls)) && isOnEarlierDeployment(calls, facts),
  )
}
