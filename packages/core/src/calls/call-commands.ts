/**
 * The only source of commands that change calls. Each passes Restate's CLI one ID at a time, so it has no limit and touches no other call.
 * @packageDocumentation
 */

import type { ActionDraft } from '../advice/action.ts'
import { type Command, preflight, restate } from '../advice/command.ts'
import { noteOnChangedSteps } from '../advice/other-code.ts'
import type { Deployment } from '../model/index.ts'
import { isBefore } from '../versions/lookup.ts'
import { acceptedProtocols } from '../versions/service-protocol.ts'
import { selectionArguments } from './selection-arguments.ts'
import { type CallQuery, type CallSelection, invokedStatuses, type ListedCalls } from './selection.ts'

/** What a command does to calls. `resume` also retries them at once. `resumeOn` is the ID of a deployment, or `latest`. */
export type CallChange = 'pause' | 'resume' | 'cancel' | 'kill' | { readonly resumeOn: string }

/** The command that changes exactly these calls. A pause saves their IDs, because it changes what they were selected by. */
export const changeCalls = (change: CallChange, calls: CallSelection | ListedCalls): Command => {
  const [only, ...others] = 'ids' in calls ? calls.ids : []
  if (only !== undefined && others.length === 0) return restate('-y', ...wordsOf(change), only)
  if ('places' in calls && calls.afterPause === true)
    return { ...changeEach(change), input: listAfterPause(calls) }
  const input = listCalls(calls)
  const isSaved = change === 'pause' && 'places' in calls
  return { ...changeEach(change), input: isSaved ? { program: 'tee', args: [idFile], input } : input }
}

/**
 * The steps that move pinned calls to another deployment. `purpose` is the sentence of the first step without its end, such as `Move the 31
 * calls to the latest deployment`. Restate moves calls that are paused or suspended, so the others are paused first. Since 1.8, it also
 * moves calls that wait for a retry, so pass the `version` of the server for fewer steps. The first step warns of wrong results.
 */
export const stepsToMove = (
  purpose: string,
  calls: CallSelection | ListedCalls,
  to = 'latest',
  version?: string,
): readonly ActionDraft[] => {
  const warned = `${noteOnChangedSteps} ${purpose}`
  if (!('places' in calls) || calls.failing !== true) return stepsWithPause(warned, calls, to)
  // A moved call can fail again on its new deployment.
  const places = calls.places.map(({ deployment: _, ...named }) => named)
  const left = {
    text: noteOnRefusals,
    command: listCalls({ places, failing: true, withError: true }),
  }
  if (!movesRetried(version) || calls.statuses?.includes('running') === false)
    return [...stepsWithPause(warned, calls, to), left]
  return [
    { text: `${warned}:`, command: changeCalls({ resumeOn: to }, calls) },
    left,
    ...stepsWithPause('Calls with long attempts only move after a pause', calls, to).map((step) => ({
      ...step,
      optional: true,
    })),
  ]
}

/**
 * Like `stepsToMove`, for a latest deployment that may be a revert. It first moves the calls that cannot get a wrong result there, and the move
 * of the others is optional. `named` is, for example, `the 31 calls`. `selection` can name the same calls by their IDs.
 */
export const stepsToMoveSafely = (
  named: string,
  calls: CallQuery,
  version?: string,
  selection: CallSelection = calls,
): readonly ActionDraft[] => {
  const them = 'ids' in selection && selection.ids.length === 1 ? 'it' : 'them'
  const purpose = `If the latest deployment keeps the steps of ${named}, move ${them} there`
  return [
    ...stepsForCallsWithoutSteps(calls, version),
    {
      text: `Calls that have taken steps need a fix that keeps these steps. ${noteOnChangedSteps} To move them, see the optional commands.`,
    },
    ...stepsToMove(purpose, selection, 'latest', version).map((step) => ({ ...step, optional: true })),
  ]
}

/** The way with a pause does not fit on a screen, so it is optional. */
const stepsForCallsWithoutSteps = (calls: CallQuery, version?: string): readonly ActionDraft[] => {
  const safe = { ...calls, withoutSteps: true }
  const text = 'Calls that have taken no step can safely move to the latest deployment'
  const isResting = calls.statuses?.every((status) => !invokedStatuses.includes(status)) === true
  if (isResting || (calls.failing === true && movesRetried(version)))
    return [{ text: `${text}:`, command: changeCalls({ resumeOn: 'latest' }, safe) }]
  return [
    {
      text: `${text}. Pause them. Ignore errors about paused calls:`,
      command: changeCalls('pause', safe),
      optional: true,
    },
    {
      text: `Then move those that still have no step${afterLatePause}:`,
      command: changeCalls({ resumeOn: 'latest' }, { ...safe, afterPause: true }),
      optional: true,
    },
  ]
}

const movesRetried = (version: string | undefined): boolean =>
  version !== undefined && !isBefore(version, '1.8.0')

const noteOnRefusals = 'A refused move also prints OK. List the calls that still fail:'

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

const stepsWithPause = (
  purpose: string,
  calls: CallSelection | ListedCalls,
  to: string,
): readonly ActionDraft[] => {
  const statuses = calls.statuses ?? [...invokedStatuses, 'paused']
  const invoked = statuses.filter((status) => invokedStatuses.includes(status))
  if (invoked.length === 0) return [{ text: `${purpose}:`, command: changeCalls({ resumeOn: to }, calls) }]
  const isOne = 'ids' in calls && calls.ids.length === 1
  const them = isOne ? 'it' : 'them'
  const change = (how: CallChange): Command => (isOne ? changeCalls(how, calls) : changeSaved(how))
  const areRetried = invoked.includes('backing-off')
  const pause =
    invoked.length < statuses.length
      ? 'Pause them. Ignore errors about paused or suspended calls:'
      : 'Pause them:'
  return [
    ...(isOne
      ? []
      : [{ text: `${purpose}. Save their IDs:`, command: { ...listCalls(calls), outputFile: idFile } }]),
    { text: isOne ? `${purpose}. First pause it:` : pause, command: change('pause') },
    {
      text: `${statuses.every((status) => status === 'running') ? `${noteOnPause} ` : ''}Then resume ${them} there${afterLatePause}${areRetried ? afterRetry : ''}:`,
      command: change({ resumeOn: to }),
    },
    ...((isOne ? areRetried : 'places' in calls && calls.failing === true)
      ? [{ text: skipDelay, command: change('resume'), optional: !isOne }]
      : []),
  ]
}

const idFile = 'calls.txt'

/** Since Restate 1.8, a call keeps the time of its next attempt through a pause. */
const skipDelay =
  'A moved call may still wait for its next attempt. To start it now, resume again. Ignore errors about calls that have ended:'

const wordsOf = (change: CallChange): readonly string[] =>
  typeof change === 'string'
    ? ['invocations', change]
    : ['invocations', 'resume', '--deployment', change.resumeOn]

/** The command that changes the calls whose IDs it reads. */
export const changeEach = (change: CallChange): Command => ({
  program: 'xargs',
  args: ['-rn1', '-P4', 'restate', '-y', ...wordsOf(change)],
})

const changeSaved = (change: CallChange): Command => ({ ...changeEach(change), inputFile: idFile })

/**
 * A pause erases the status, the progress and the waits of a call, so only the saved IDs still show which calls had them. The file can be
 * from other advice, so it only narrows the selection.
 */
const listAfterPause = (calls: CallQuery): Command => {
  const { places, statuses, failing, idleSince, idleSeconds, withoutWaiting, withoutSteps = false } = calls
  const resting = ['paused', 'suspended'] as const
  return [statuses, failing, idleSince, idleSeconds, withoutWaiting].some(Boolean)
    ? {
        program: 'grep',
        args: ['-Fxf', idFile],
        input: listCalls({ places, statuses: resting, withoutSteps }),
      }
    : listCalls({ ...calls, statuses: resting })
}

/** The command that prints the IDs of calls. An empty list matches no call, but without its flag, `calls` would list all. */
export const listCalls = (calls: CallSelection | ListedCalls): Command => {
  if ('listedBy' in calls) return calls.listedBy
  if ('ids' in calls) return { program: 'echo', args: calls.ids }
  return [calls.places, calls.statuses, calls.codes].some((list) => list?.length === 0)
    ? { program: 'echo', args: [] }
    : preflight('calls', ...selectionArguments(calls), '--ids')
}

/** What follows the step that pauses calls that hang. */
export const noteOnPause =
  'Before Restate 1.8, a running call is only paused when its attempt ends. Restart the service to end it now.'

/** Before Restate 1.8, the command returns before the call is paused. A running attempt ends first, also that of a call that is retried. */
const afterLatePause = '. Repeat this if a pause takes effect late, as it can before Restate 1.8'

/** Restate 1.6.2 does not release the invoker slot of a call that is paused between two attempts. */
const afterRetry =
  '. On Restate 1.6, each retried call that you pause takes a slot of the invoker until its node restarts'

/** The text of a step without the caveats that concern none of these versions. All caveats stay if no version is known. */
export const withoutOtherCaveats = (text: string, versions: readonly string[]): string =>
  Object.entries({ [noteOnPause]: '1.8.0', [afterLatePause]: '1.8.0', [afterRetry]: '1.7.0' })
    .filter(([, fixed]) => versions.length > 0 && !versions.some((version) => isBefore(version, fixed)))
    .reduce((rest, [caveat]) => rest.replace(caveat, '').trimStart(), text)
