import { type ActionText, preflight } from '@restate-preflight/core'

/**
 * The steps if all nodes have started since the last good value, but no run has seen the change before that. They may have started with the
 * change, as after a restore, so no write is advised. `can-i` and `plan` record nothing, so the restart only counts after a recorded run.
 */
export const stepsForUnknownOrder = (check: string): readonly ActionText[] => [
  {
    text: 'All nodes have started since the earlier value was seen. If you know that the change came later, keep them running, and undo it. To learn how:',
    command: preflight('explain', check),
  },
  {
    text: 'If it came first, as after a restore, a restart does no further harm. Unless a recorded run has reported the change, record a run in the same history:',
    command: preflight('check', 'audit', '--record'),
  },
  {
    text: 'Then restart all nodes once, after which restarts are allowed again. To see their order:',
    command: preflight('plan', 'rolling-restart', '--accept', `check:${check}`),
  },
]
