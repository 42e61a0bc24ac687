import { type ActionText, preflight } from '@restate-preflight/core'
import {
  changeCalls,
  operatorResourceOf,
  stepsToMove,
  stepToReplaceCode,
} from '@restate-preflight/core/helpers'
import { handlerKey, type HandlerVerdict } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { shortList } from '../can-i/deployments/calls-text.ts'
import type { ServiceRelease } from './release.ts'

/**
 * What to do about a release with these broken handlers. `hasWorked`: whether the revision before did better. Calls keep arriving until the
 * rollback, so the commands select by conditions, and the texts name no number.
 */
export const rollbackSteps = (
  { deployment: { id, address }, services, since }: ServiceRelease,
  broken: readonly HandlerVerdict[],
  hasWorked: boolean,
  { isFixed }: { readonly isFixed: boolean },
): readonly ActionText[] => {
  const [first] = broken
  const isOneService = first !== undefined && broken.every(({ service }) => service === first.service)
  const previous =
    isOneService && since === undefined
      ? `revision ${(services.find(({ name }) => name === first.service)?.revision ?? NaN) - 1}`
      : 'the previous deployment'
  const isLatest = services.some(
    ({ name, later }) =>
      later === undefined && (first === undefined || broken.some(({ service }) => service === name)),
  )
  const stepsFor = (
    isMeant: (calls: CallGroup) => boolean,
    deployment: Place['deployment'] | undefined,
    stepsOf: (targets: string, places: readonly Place[]) => readonly ActionText[],
  ): readonly ActionText[] => {
    const places = broken
      .filter(has(isMeant))
      .map(({ service, handler }) => ({ service, handler, ...(deployment !== undefined && { deployment }) }))
    const targets = shortList(places.map(handlerKey))
    return places.length === 0 ? [] : stepsOf(targets, places)
  }
  const replace = stepToReplaceCode({ address, hasWorked, isFixed, previous })
  if (isLatest && isFixed && operatorResourceOf({ address }) === undefined)
    return [
      replace,
      ...stepsFor(isRetried, undefined, (targets, places) => [
        {
          text: `Calls of ${targets} reach that code with their next retry. Resume those that are paused:`,
          command: changeCalls('resume', { places, failing: true, withError: true, statuses: ['paused'] }),
        },
      ]),
    ]
  return [
    isLatest
      ? replace
      : { text: 'A newer deployment gets the new calls. Verify that one:', command: preflight('verify') },
    ...stepsFor(failsPinned, id, (targets, places) =>
      stepsToMove(`Then move the failing calls of ${targets} there`, {
        places,
        failing: true,
        withError: true,
      }),
    ),
    ...stepsFor(hangs, id, (targets, places) =>
      stepsToMove(`Then move the hanging calls of ${targets} there`, {
        places,
        statuses: ['running'],
        withoutWaiting: true,
        withEndedWaits: true,
        idleSeconds: Math.max(
          ...broken
            .filter(has(hangs))
            .map(({ lateSeconds, limits }) =>
              Math.floor(Number.isFinite(lateSeconds) ? lateSeconds : limits.seconds),
            ),
        ),
      }),
    ),
    ...stepsFor(
      (calls) => isRetried(calls) && calls.deployment === null,
      null,
      (targets, places) => [
        {
          text: `Calls of ${targets} that fail before their first step move with their next retry. Resume those that are paused:`,
          optional:
            broken.some(has(failsPinned)) &&
            !broken.some(has(({ state, deployment }) => state === 'paused' && deployment === null)),
          command: changeCalls('resume', { places, failing: true, withError: true, statuses: ['paused'] }),
        },
      ],
    ),
  ]
}

const has =
  (isMeant: (calls: CallGroup) => boolean) =>
  ({ trouble, doubt }: HandlerVerdict): boolean =>
    (trouble ?? doubt)?.groups.some(isMeant) === true

const isRetried = ({ state }: CallGroup): boolean => state === 'retrying' || state === 'paused'

const failsPinned = (calls: CallGroup): boolean => isRetried(calls) && calls.deployment !== null

const hangs = ({ state, deployment }: CallGroup): boolean =>
  deployment !== null && (state === 'running' || state === 'in-step')

interface Place {
  readonly service: string
  readonly handler: string
  readonly deployment?: string | null
}
