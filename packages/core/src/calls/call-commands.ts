/**
 * The only source of commands that change calls. Each passes Restate's CLI one ID at a time, so it has no limit and touches no other call.
 * @packageDocumentation
 */

import type { ActionDraft } from '../advice/action.ts'
import { type Command, restate } from '../advice/command.ts'
import type { InvocationStatus } from '../model/index.ts'
import { isBefore } from '../versions/lookup.ts'
import { type CallSelection, invokedStatuses, selectionSql } from './selection.ts'

/** What a command does to calls. `resume` also retries them at once. `resumeOn` is the ID of a deployment, or `latest`. */
export type CallChange = 'pause' | 'resume' | 'cancel' | 'kill' | { readonly resumeOn: string }

/** The command that changes exactly these calls. */
export const changeCalls = (change: CallChange, calls: CallSelection): Command => {
  const words = typeof change === 'string' ? [change] : ['resume', '--deployment', change.resumeOn]
  const [only, ...others] = 'ids' in calls ? calls.ids : []
  if (only !== undefined && others.length === 0) return restate('invocations', ...words, only)
  return {
    program: 'xargs',
    args: ['-rn1', '-P4', 'restate', '-y', 'invocations', ...words],
    input:
      'ids' in calls
        ? { program: 'echo', args: calls.ids }
        : {
            program: 'grep',
            args: ['-o', String.raw`inv_\w*`],
            input: restate('sql', '--jsonl', selectionSql(calls)),
          },
  }
}

/**
 * The steps that move pinned calls to another deployment. `purpose` is the sentence of the first step without its end, such as `Move the 31
 * calls to the latest deployment`. Restate only moves calls that are paused or suspended, so the others are paused first.
 */
export const stepsToMove = (purpose: string, calls: CallSelection, to = 'latest'): readonly ActionDraft[] => {
  const isFailing = !('ids' in calls) && calls.failing === true
  const statuses = calls.statuses ?? [...invokedStatuses, 'paused', ...(isFailing ? [] : resting)]
  const invoked = statuses.filter((status) => invokedStatuses.includes(status))
  const resume = (selection: CallSelection) => changeCalls({ resumeOn: to }, selection)
  if (invoked.length === 0) return [{ text: `${purpose}:`, command: resume(calls) }]
  const isOne = 'ids' in calls && calls.ids.length === 1
  return [
    {
      text: `${purpose}. First pause ${isOne ? 'it' : invoked.length < statuses.length ? 'those that are running or being retried' : 'them'}:`,
      command: changeCalls('pause', { ...calls, statuses: invoked }),
    },
    {
      text: `${statuses.every((status) => status === 'running') ? `${noteOnPause} ` : ''}Then resume ${isOne ? 'it' : 'them'} there${afterLatePause}${invoked.includes('backing-off') ? afterRetry : ''}:`,
      command: resume('ids' in calls ? calls : { ...calls, afterPause: true }),
    },
  ]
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

const resting: readonly InvocationStatus[] = ['suspended']
