/**
 * How calls move to another deployment. The printed steps and the rollback script are both made from `moveOf`.
 * @packageDocumentation
 */

import type { ActionDraft } from '../steps/action.ts'
import type { Command } from '../steps/command.ts'
import { noteOnChangedSteps } from './other-code.ts'
import type { Deployment, InvocationStatus } from '../model/index.ts'
import { isBefore } from '../versions/lookup.ts'
import { acceptedProtocols } from '../versions/service-protocol.ts'
import { changeCalls, changeSaved, listCalls, saveAndChange } from './call-commands.ts'
import { type CallQuery, type CallSelection, invokedStatuses, type ListedCalls } from './selection.ts'

/**
 * A move pauses some calls, lists them again, moves those that are still listed, and resumes all of them. A call can take a step until it
 * is paused, so only the second list shows what its journal has.
 */
export interface Move {
  readonly toPause: CallQuery
  /** Only those of these calls move that were also in the first list. */
  readonly toMove: CallQuery
}

/**
 * The move of these calls. Only a person can choose `all`. The other scope spares running calls, because a pause aborts their attempt, and
 * their journals may lack a step in flight.
 */
export const moveOf = (calls: CallQuery, scope: 'without-steps' | 'all'): Move => {
  const { places } = calls
  if (scope === 'all') return { toPause: calls, toMove: { places, statuses: ['paused', 'suspended'] } }
  return {
    toPause: { ...betweenAttempts(calls), withoutSteps: true },
    toMove: { places, statuses: ['paused'], withoutSteps: true },
  }
}

/** Those of the calls that are paused, or wait for their next attempt. */
export const betweenAttempts = (calls: CallQuery): CallQuery => {
  const statuses: readonly InvocationStatus[] = ['ready', 'backing-off', 'paused']
  return { ...calls, statuses: statuses.filter((status) => calls.statuses?.includes(status) ?? true) }
}

/**
 * The steps that move pinned calls to another deployment, whatever they have done so far. `purpose` is the sentence of the first step
 * without its end, such as `Move the 31 calls to the latest deployment`. That step warns of wrong results.
 */
export const stepsToMove = (
  purpose: string,
  calls: CallSelection | ListedCalls,
  to = 'latest',
): readonly ActionDraft[] => [
  ...planMoveOfAll(`${noteOnChangedSteps} ${purpose}`, calls, to),
  ...('places' in calls ? stepForRest(calls) : []),
]

/**
 * Like `stepsToMove`, for a latest deployment that may be a revert. The first step says what waits, and the commands are optional: one
 * sequence for the calls without steps, unless all are known to `haveSteps`, and one for all calls. `named` is, for example, `the 31 calls`.
 * `selection` can name the same calls by their IDs.
 */
export const stepsToMoveSafely = (
  named: string,
  calls: CallQuery,
  selection: CallSelection = calls,
  haveSteps = false,
): readonly ActionDraft[] => {
  const isOne = 'ids' in selection && selection.ids.length === 1
  const [them, their, wait] = isOne ? ['it', 'its', 'it waits'] : ['them', 'their', 'they wait']
  return [
    {
      text: `To repair ${named}, move ${them} to a fix that keeps ${their} steps. Until then, ${wait}. ${whereStepsAre}`,
    },
    ...optionalMoves([{ named, calls, selection, haveSteps }]),
  ]
}

/** The end of a step that stands for optional commands. */
export const whereStepsAre = 'The optional steps (-v) have the commands.'

/** Calls that may move to the latest deployment. */
export interface CallsToMove {
  readonly named: string
  readonly calls: CallQuery
  readonly selection?: CallSelection
  /** Whether each of them is known to have taken a step. */
  readonly haveSteps?: boolean
}

/** The warning, and then one sequence for each purpose. */
export const optionalMoves = (all: readonly CallsToMove[]): readonly ActionDraft[] => {
  if (all.length === 0) return []
  const withoutSteps = all.flatMap(({ calls, haveSteps = false }) => {
    const move = moveOf(calls, 'without-steps')
    if (haveSteps || move.toPause.statuses?.length === 0) return []
    return listMoveSteps(
      'Move only the calls that have taken no step, and are not running, to the latest deployment',
      move,
      'latest',
    )
  })
  const withSteps = all.flatMap(({ named, calls, selection = calls }) => {
    const them = 'ids' in selection && selection.ids.length === 1 ? 'it' : 'them'
    const purpose = `If the latest deployment keeps the steps of ${named}, move ${them} there`
    return planMoveOfAll(purpose, selection, 'latest')
  })
  const rest = all.flatMap(({ calls }) => stepForRest(calls))
  return [{ text: noteOnChangedSteps }, ...withoutSteps, ...withSteps, ...rest].map((step) => ({
    ...step,
    optional: true,
  }))
}

/** The move of all these calls. */
const planMoveOfAll = (
  purpose: string,
  calls: CallSelection | ListedCalls,
  to: string,
): readonly ActionDraft[] => {
  const statuses = calls.statuses ?? [...invokedStatuses, 'paused']
  if (!statuses.some((status) => invokedStatuses.includes(status)))
    return [{ text: `${purpose}:`, command: changeCalls({ resumeOn: to }, calls) }]
  if ('places' in calls) return listMoveSteps(purpose, moveOf(calls, 'all'), to)
  const [list, move] = [listCalls(calls), { resumeOn: to }]
  return withTexts(
    purpose,
    statuses,
    'ids' in calls
      ? [changeCalls('pause', calls), changeCalls(move, calls), changeCalls('resume', calls)]
      : [saveAndChange('pause', list), changeSaved(move, list), changeSaved('resume')],
  )
}

const listMoveSteps = (purpose: string, { toPause, toMove }: Move, to: string): readonly ActionDraft[] => {
  const statuses = toPause.statuses ?? [...invokedStatuses, 'paused']
  if (statuses.every((status) => status === 'paused'))
    return [{ text: `${purpose}:`, command: changeCalls({ resumeOn: to }, toPause) }]
  return withTexts(purpose, statuses, [
    saveAndChange('pause', listCalls(toPause)),
    changeSaved({ resumeOn: to }, listCalls(toMove)),
    changeSaved('resume'),
  ])
}

/** The first step has no command, because alerts quote only that one, and a pause alone would strand the calls. */
const withTexts = (
  purpose: string,
  statuses: readonly InvocationStatus[],
  [pause, move, resume]: readonly [Command, Command, Command],
): readonly ActionDraft[] => {
  const aborts = statuses.includes('running') ? ' A step that is running can be repeated.' : ''
  const areRunning = statuses.every((status) => status === 'running')
  return [
    { text: `${purpose}.${aborts} Run all of the next three commands.` },
    {
      text: `First pause${statuses.includes('backing-off') ? afterRetry : ''}. Ignore errors about paused or suspended calls:`,
      command: pause,
    },
    { text: `${areRunning ? `${noteOnPause} ` : ''}Then move:`, command: move },
    {
      text: `Then resume, so that no call stays paused${afterLatePause}. Ignore errors about calls that have ended:`,
      command: resume,
    },
  ]
}

/** A moved call can fail again on its new deployment. */
const stepForRest = ({ places, failing }: CallQuery): readonly ActionDraft[] =>
  failing === true
    ? [
        {
          text: 'A refused move also prints OK. List the calls that still fail:',
          command: listCalls({
            places: places.map(({ deployment: _, ...named }) => named),
            failing,
            withError: true,
          }),
        },
      ]
    : []

/** A sentence if calls of one deployment may need a service protocol that the other lacks. Restate refuses to move them. */
export const noteOnProtocol = (
  from: Deployment | undefined,
  to: Deployment | undefined,
  version?: string,
): readonly string[] => {
  if (from === undefined || to === undefined) return []
  const needed = Math.min(
    from.maxProtocol,
    version === undefined ? Infinity : acceptedProtocols(version).newest,
  )
  return needed > to.maxProtocol
    ? [
        `Calls that use service protocol ${needed} cannot move to ${to.id}, whose SDK is older. For them, keep ${from.sdk ?? 'the newer SDK'}, and register working code with it at a new address.`,
      ]
    : []
}

/** What follows the step that pauses calls that hang. */
export const noteOnPause =
  'Before Restate 1.8, a running call is only paused when its attempt ends. Restart the service to end it now.'

/** Before Restate 1.8, the command returns before the call is paused. A running attempt ends first, also that of a call that is retried. */
const afterLatePause =
  '. Repeat the last two commands if a pause takes effect late, as it can before Restate 1.8'

/** Restate 1.6.2 does not release the invoker slot of a call that is paused between two attempts. */
const afterRetry =
  '. On Restate 1.6, each retried call that you pause takes a slot of the invoker until its node restarts'

/** The text of a step without the caveats that concern none of these versions. All caveats stay if no version is known. */
export const withoutOtherCaveats = (text: string, versions: readonly string[]): string =>
  Object.entries({ [noteOnPause]: '1.8.0', [afterLatePause]: '1.8.0', [afterRetry]: '1.7.0' })
    .filter(([, fixed]) => versions.length > 0 && !versions.some((version) => isBefore(version, fixed)))
    .reduce((rest, [caveat]) => rest.replace(caveat, '').trimStart(), text)
