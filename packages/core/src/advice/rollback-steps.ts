/**
 * The commands of a rollback, and the steps that show them.
 * @packageDocumentation
 */

import { changeCalls, listCalls, stepsToMoveSafely } from '../calls/call-commands.ts'
import type { CallQuery } from '../calls/selection.ts'
import type { FailingCalls } from '../model/index.ts'
import { type ActionDraft, draftOf } from './action.ts'
import { type Command, preflight } from './command.ts'
import { mustReadState, noteOnState } from './other-code.ts'
import { registerAgain, stepToReplaceCode } from './replace-code.ts'
import type { RepairedHandler, Rollback } from './rollback.ts'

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
      { ...first, text: [...noteOnState(stateful), first.text].join(' ') },
      ...(way === 'same-address' ? [stepToReplaceCode({ ...release, isFixed: true })] : []),
      ...notes,
    ].map(draftOf)
  }
  const { address, flags = [], headerNames = [] } = to
  const args = [address, ...flags, ...headerNames.map((name) => `--extra-header=${name}=<VALUE>`)]
  return [
    {
      text:
        stateful.length === 0
          ? `To roll back to ${previous}, see what that undoes:`
          : `To roll back, ${previous} ${mustReadState}. Ask first:`,
      command: askToRollBack(...args),
    },
    { text: 'Register it again. This resets what was set on the server:', command: registerAgain(...args) },
    ...notes.map(draftOf),
  ]
}

/** The command that answers whether this registration is a safe rollback. */
export const askToRollBack = (...args: readonly string[]): Command =>
  preflight('can-i', 'register', ...args, '--force', '--accept', 'rollback')

/**
 * The steps for the calls that the release leaves behind. `seen` are its failing calls so far. Calls keep arriving until the rollback, so
 * the commands select by conditions, and the texts name no number.
 */
export const stepsToRepair = (
  rollback: Rollback,
  seen: readonly Pick<FailingCalls, 'deployment' | 'status'>[],
  version: string | undefined,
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
  const early = seen.filter(({ deployment }) => deployment === null)
  const hasPinned = early.length < seen.length
  const retry = {
    text: 'Calls that fail before their first step move with their next attempt. Start it now:',
    command: changeCalls('resume', unpinned),
    optional: hasPinned && early.every(({ status }) => status !== 'paused'),
  }
  return [
    ...(early.length === 0 ? [] : [retry]),
    ...(hasPinned ? stepsToMoveSafely('the failing calls', pinned, version) : []),
    ...(hanging === undefined ? [] : stepsToMoveSafely('the hanging calls', hanging, version)),
    ...listing,
  ]
}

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
    unpinned: { ...erring, places: on(null, failing.filter(goesBack)), movable: true },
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
            statuses: ['running', 'suspended'],
            // A suspension counts as progress, although the call still waits.
            ageSeconds: waiting.idleSeconds,
          },
  }
}
