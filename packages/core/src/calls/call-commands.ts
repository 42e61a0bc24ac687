/**
 * The only source of commands that change calls. Each passes Restate's CLI one ID at a time, so it has no limit and touches no other call.
 * @packageDocumentation
 */

import { type Command, preflight, restate } from '../steps/command.ts'
import { selectionArguments } from './selection-arguments.ts'
import type { CallQuery, CallSelection, ListedCalls } from './selection.ts'

/** What a command does to calls. `resume` also retries them at once. `resumeOn` is the ID of a deployment, or `latest`. */
export type CallChange = 'pause' | 'resume' | 'cancel' | 'kill' | { readonly resumeOn: string }

/** The command that changes exactly these calls. A pause saves their IDs, because it changes what they were selected by. */
export const changeCalls = (change: CallChange, calls: CallSelection | ListedCalls): Command => {
  const [only, ...others] = 'ids' in calls ? calls.ids : []
  if (only !== undefined && others.length === 0) return restate('-y', ...wordsOf(change), only)
  if ('places' in calls && calls.afterPause === true) return changeAfterPause(change, calls)
  if ('places' in calls && change === 'pause') return saveAndChange(change, listCalls(calls))
  return { ...changeEach(change), input: listCalls(calls) }
}

/**
 * The command that kills each of these calls and starts it again from its input. A call that has ended meanwhile is not
 * repeated. Restate only restarts calls whose journals it retains, and no call of a workflow.
 */
export const killAndRestart = (calls: CallSelection): Command => ({
  program: 'xargs',
  args: ['-rI', 'CALL', 'sh', '-c', restartScript, 'CALL', 'restate', '-y', 'invocations'],
  input: listCalls(asQuery(calls)),
})

/**
 * It gets Restate's CLI as its arguments, so that a report can add flags to that. From 1.8 on, the CLI also exits with 0 if the call has
 * already ended, so only its output shows a kill.
 */
const restartScript = '"$@" kill $0 | grep "Killed 1 " && "$@" restart-as-new $0'

/** The command that prints the IDs of the open calls that these calls have made or sent. */
export const listChildCalls = (calls: CallSelection): Command =>
  preflight('calls', ...selectionArguments(asQuery(calls)), '--children', '--ids')

/** Unlike a list of IDs, a query only finds calls that are still open. */
const asQuery = (calls: CallSelection): CallQuery =>
  'ids' in calls ? { places: calls.ids.map((call) => ({ call })) } : calls

/** Where a pause saves the IDs of its calls. */
const idFile = 'calls.txt'

/** The command that changes the calls whose IDs a command prints, and saves these IDs. */
export const saveAndChange = (change: CallChange, list: Command): Command => ({
  ...changeEach(change),
  input: { program: 'tee', args: [idFile], input: list },
})

/** The command that changes the calls with the saved IDs. With `list`, only those that it prints too. */
export const changeSaved = (change: CallChange, list?: Command): Command =>
  list === undefined
    ? { ...changeEach(change), inputFile: idFile }
    : { ...changeEach(change), input: { program: 'grep', args: onlySaved, input: list } }

/** Without any pattern, the grep of BusyBox lets every line pass. So it gets one that matches no ID, in case the file is empty. */
const onlySaved = ['-Fx', '-e', 'none', '-f', idFile]

const wordsOf = (change: CallChange): readonly string[] =>
  typeof change === 'string'
    ? ['invocations', change]
    : ['invocations', 'resume', '--deployment', change.resumeOn]

/** The command that changes the calls whose IDs it reads. */
export const changeEach = (change: CallChange): Command => ({
  program: 'xargs',
  args: ['-rn1', '-P4', 'restate', '-y', ...wordsOf(change)],
})

/**
 * A pause erases the status, the progress and the waits of a call, so only the saved IDs still show which calls had them. The file can be
 * from other advice, so it only narrows the selection.
 */
const changeAfterPause = (change: CallChange, calls: CallQuery): Command => {
  const { places, statuses, failing, idleSince, idleSeconds, withoutWaiting, withoutSteps = false } = calls
  const resting = ['paused', 'suspended'] as const
  return [statuses, failing, idleSince, idleSeconds, withoutWaiting].some(Boolean)
    ? changeSaved(change, listCalls({ places, statuses: resting, withoutSteps }))
    : { ...changeEach(change), input: listCalls({ ...calls, statuses: resting }) }
}

/** The command that prints the IDs of calls. An empty list matches no call, but without its flag, `calls` would list all. */
export const listCalls = (calls: CallSelection | ListedCalls): Command => {
  if ('listedBy' in calls) return calls.listedBy
  if ('ids' in calls) return { program: 'echo', args: calls.ids }
  return [calls.places, calls.statuses, calls.codes].some((list) => list?.length === 0)
    ? { program: 'echo', args: [] }
    : preflight('calls', ...selectionArguments(calls), '--ids')
}
