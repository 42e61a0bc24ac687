import { type ActionText, preflight } from '@restate-preflight/core'
import { changeCalls, restate, stepsToMove } from '@restate-preflight/core/helpers'
import type { Instant } from '@restate-preflight/core/model'
import { shortList } from '../can-i/deployments/calls-text.ts'
import type { HandlerCalls } from './handler-calls.ts'
import type { ServiceRelease } from './release.ts'

/**
 * What to do about a release with these broken handlers. `hasWorked`: whether the revision before did better. Calls keep arriving until the
 * rollback, so the commands select by conditions, and the texts name no number. `seenAt` is the time of the server at the last read.
 */
export const rollbackSteps = (
  { deployment: { id }, services }: ServiceRelease,
  broken: readonly HandlerCalls[],
  hasWorked: boolean,
  seenAt: Instant,
): readonly ActionText[] => {
  const [first] = broken
  const isOneService = broken.every(({ service }) => service === first?.service)
  const previous = isOneService ? `revision ${(first?.revision ?? NaN) - 1}` : 'the previous deployment'
  const isLatest = services.some(
    ({ name, later }) => later === undefined && broken.some(({ service }) => service === name),
  )
  const stepsFor = (
    isMeant: (calls: HandlerCalls) => boolean,
    deployment: string | null,
    stepsOf: (targets: string, places: readonly Place[]) => readonly ActionText[],
  ): readonly ActionText[] => {
    const places = broken.filter(isMeant).map(({ service, handler }) => ({ service, handler, deployment }))
    const targets = shortList(places.map(({ service, handler }) => `${service}/${handler}`))
    return places.length === 0 ? [] : stepsOf(targets, places)
  }
  return [
    isLatest
      ? {
          // Restate ignores the registration of an address that it knows.
          text: hasWorked
            ? `To roll back, run the code of ${previous} at a new address, and register that one:`
            : 'Fix the cause. If it is in the code, run the fix at a new address, and register that one:',
          command: restate('deployments', 'register', '<URL>'),
        }
      : { text: 'A newer deployment gets the new calls. Verify that one:', command: preflight('verify') },
    ...stepsFor(
      ({ retriedWith }) => retriedWith.pin,
      id,
      (targets, places) =>
        stepsToMove(`Then move the calls of ${targets} that fail on ${id} to the latest deployment`, {
          places,
          failing: true,
          seenAt,
        }),
    ),
    ...stepsFor(hangs, id, (targets, places) =>
      stepsToMove(`Then move the calls of ${targets} that hang on ${id} to the latest deployment`, {
        places,
        statuses: ['running'],
        withoutWaiting: broken.filter(hangs).every(({ areWaitsHealthy }) => areWaitsHealthy),
        withEndedWaits: true,
        seenAt,
        idleSeconds: Math.max(...broken.filter(hangs).map(({ silentSeconds }) => silentSeconds)),
      }),
    ),
    ...stepsFor(
      ({ retriedWith }) => retriedWith.noPin,
      null,
      (targets, places) => [
        {
          text: `Calls of ${targets} that fail before their first step move with their next retry. Resume those that are paused:`,
          command: changeCalls('resume', { places, failing: true, withError: true, statuses: ['paused'] }),
        },
      ],
    ),
  ]
}

const hangs = ({ stalled, retried }: HandlerCalls): boolean => stalled > retried

interface Place {
  readonly service: string
  readonly handler: string
  readonly deployment: string | null
}
