/**
 * The commands of a rollback, and the steps that show them.
 * @packageDocumentation
 */

import { changeCalls, listCalls } from '../calls/call-commands.ts'
import { betweenAttempts, optionalMoves, whereStepsAre } from '../calls/moves.ts'
import type { CallQuery } from '../calls/selection.ts'
import type { FailingCalls } from '../model/index.ts'
import { type ActionDraft, draftOf } from '../steps/action.ts'
import { type Command, preflight } from '../steps/command.ts'
import { noteOnPreviousCode } from '../calls/other-code.ts'
import { registerAgain, stepToReplaceCode } from './replace-code.ts'
import type { RepairedHandler, Rollback } from './rollback.ts'
import { addressArgument, stepsToFindAddress } from './whole-address.ts'

/** The steps after which new calls reach the previous code. */
export const stepsToGoBack = ({
  from,
  to,
  way,
  services,
  hasWorked,
  notes,
  stateful = [],
}: Rollback): readonly ActionDraft[] => {
  const [only, ...others] = services
  const previous =
    only !== undefined && others.length === 0 ? `revision ${only.revision - 1}` : 'the previous deployment'
  if (to === null) {
    const release = { address: from.address, hasWorked }
    const first = draftOf(stepToReplaceCode({ ...release, ...(way !== 'any-address' && { isFixed: false }) }))
    return [
      { ...first, text: [...noteOnPreviousCode({ hasWorked, stateful }), first.text].join(' ') },
      ...(way === 'same-address'
        ? [...stepsToFindAddress(from), stepToReplaceCode({ ...release, isFixed: true })]
        : []),
      ...notes,
    ].map(draftOf)
  }
  const { address, flags = [], headerNames = [] } = to
  const args = [
    addressArgument(address),
    ...flags,
    ...headerNames.map((name) => `--extra-header=${name}=<VALUE>`),
  ]
  return [
    ...stepsToFindAddress(to),
    {
      text: `To roll back, ${previous} must understand new input${stateful.length === 0 ? '' : ' and state'}. Ask first:`,
      command: askToRollBack(...args),
    },
    {
      text: 'Register the deployment again. This resets what was set on the server:',
      command: registerAgain(...args),
    },
    ...notes.map(draftOf),
  ]
}

/** The command that answers whether this registration is a safe rollback. */
export const askToRollBack = (...args: readonly string[]): Command =>
  preflight('can-i', 'register', ...args, '--force', '--accept', 'rollback')

/** Failing calls that were seen on a release. */
export type SeenCalls = Pick<FailingCalls, 'deployment' | 'status'> &
  Partial<Pick<FailingCalls, 'count' | 'haveSteps'>>

/**
 * The steps for the calls that the release leaves behind. `seen` are its failing calls so far. Calls keep arriving until the rollback, so
 * the commands select by conditions. `hangingCalls` is the number of those that hang so far.
 */
export const stepsToRepair = (
  rollback: Rollback,
  seen: readonly SeenCalls[],
  hangingCalls = 0,
): readonly ActionDraft[] => {
  const { failing, pinned, unpinned, hanging, waiting } = callsOfRollback(rollback)
  const listing =
    waiting === undefined ? [] : [{ text: `${noteOnWaits} List them:`, command: listCalls(waiting) }]
  if (rollback.way === 'same-address')
    return [
      ...(seen.length === 0
        ? []
        : [
            {
              text: 'At the same address, then retry the failing calls:',
              command: changeCalls('resume', failing),
            },
          ]),
      ...listing,
    ]
  const { early = [], begun = [] } = Object.groupBy(seen, ({ deployment }) =>
    deployment === null ? 'early' : 'begun',
  )
  const haveSteps = begun.every((calls) => calls.haveSteps === true)
  const moves = optionalMoves([
    ...(begun.length === 0 ? [] : [{ named: 'the failing calls', calls: pinned, haveSteps }]),
    ...(hanging === undefined ? [] : [{ named: 'the hanging calls', calls: hanging }]),
  ])
  const retry = {
    text: 'Start the next attempt of the calls that fail before their first step:',
    command: changeCalls('resume', unpinned),
    optional: true,
  }
  const sentences = [
    ...(moves.length === 0 ? [] : [noteOnPinned(begun, hanging && hangingCalls)]),
    ...(early.length === 0 ? [] : [noteOnUnpinned(early)]),
  ]
  return [
    ...(sentences.length === 0 ? [] : [{ text: [...sentences, whereStepsAre].join(' ') }]),
    ...(early.length === 0 ? [] : [retry]),
    ...moves,
    ...listing,
  ]
}

const noteOnPinned = (failing: readonly SeenCalls[], hangingCalls: number | undefined): string => {
  const verbs = [
    ...(failing.length === 0 ? [] : [`fail${soFar(countOf(failing))}`]),
    ...(hangingCalls === undefined ? [] : [`hang${soFar(hangingCalls)}`]),
  ]
  return `Calls that ${verbs.join(' or ')} wait on the release until you fix it, or move them to code that keeps their steps.`
}

const noteOnUnpinned = (failing: readonly SeenCalls[]): string => {
  const when = failing.some(({ status }) => status === 'paused')
    ? 'when you resume them'
    : 'with their next attempt'
  return `Calls that fail before their first step${soFar(countOf(failing))} get the latest code ${when}.`
}

const countOf = (all: readonly SeenCalls[]): number => all.reduce((sum, { count = 0 }) => sum + count, 0)

const soFar = (count: number): string => (count === 0 ? '' : ` (${count} so far)`)

/** What to do about the calls that a rollback only lists. */
export const noteOnWaits =
  'Calls that wait on the release keep waiting. Complete what they wait for, or cancel them.'

/** The calls that a rollback is about. */
export interface RollbackCalls {
  /** Those that fail on the release, and their parts that can move or have no pin. */
  readonly failing: CallQuery
  readonly pinned: CallQuery
  readonly unpinned: CallQuery
  readonly hanging: CallQuery | undefined
  readonly waiting: CallQuery | undefined
}

/** Selects them. Failing calls of a service that stays on the release are not moved. */
export const callsOfRollback = ({ from, services, failing, hanging, waiting }: Rollback): RollbackCalls => {
  const on = (deployment: string | null, handlers: readonly RepairedHandler[]) =>
    handlers.map((one) => ({ ...one, deployment }))
  const goesBack = ({ service }: RepairedHandler): boolean =>
    services.length === 0 || services.some(({ name }) => name === service)
  const erring = { failing: true, withError: true }
  return {
    failing: { ...erring, places: [...on(from.id, failing), ...on(null, failing)] },
    pinned: { ...erring, places: on(from.id, failing.filter(goesBack)), movable: true },
    unpinned: betweenAttempts({ ...erring, places: on(null, failing.filter(goesBack)), movable: true }),
    hanging:
      hanging === null
        ? undefined
        : {
            places: on(from.id, hanging.handlers),
            statuses: ['running'],
            withoutWaiting: true,
            withEndedWaits: true,
            idleSeconds: hanging.idleSeconds,
            movable: true,
          },
    waiting:
      waiting === null
        ? undefined
        : {
            places: on(from.id, waiting.handlers),
            // Restate shows a call as ready while it suspends or wakes it.
            statuses: ['ready', 'running', 'suspended'],
            // A suspension counts as progress, although the call still waits.
            ageSeconds: waiting.idleSeconds,
          },
  }
}
