import { type ActionText, type CheckContext, facts, preflight } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/helpers'
import { callsThat, countOf, handlerOf, servicesOf, standstillsOf } from '../../calls.ts'
import { canRestart, endingFacts, stepsToKill, stepsToRestart } from '../../endings.ts'
import { asOptional, chosen } from '../../steps.ts'

export const futureFacts = { ...endingFacts, future: facts.futureCalls, services: facts.services } as const

const correctClock = {
  text: 'Check that the clocks of all nodes are right now, and keep them in sync, for example with NTP:',
  command: preflight('check', 'health/clocks-agree'),
  optional: true,
} as const

export const futureMessages = {
  'created-in-future': {
    summary: 'The clock of a node was ahead, and holds up calls to {services}',
    details:
      '{calls} created up to {left} in the future. Restate does not run a call before that time, and a resume does not change it.',
    impact: '{waiting} until {due} at the latest{keys}.',
    fix: ['The calls and their keys go on by themselves at {due}.', correctClock],
  },
} as const

/** Reports the calls that wait for the time of their creation, and those behind their keys. */
export const reportFutureCalls = (
  context: Pick<CheckContext<typeof futureFacts, typeof futureMessages>, 'look' | 'report' | 'lifecycle'>,
): void => {
  const { look, report, lifecycle } = context
  const [future, services] = [look('future'), look('services')]
  if (future.status === 'unavailable' || services.status === 'unavailable') return
  const [last] = future.value.toSorted((a, b) => b.dueInSeconds - a.dueInSeconds)
  if (last === undefined) return
  const holders = future.value.filter(
    (calls) => calls.haveStarted && handlerOf(services.value, calls)?.kind === 'exclusive',
  )
  const count = countOf(future.value)
  const waiting = holders.reduce((sum, { queued }) => sum + queued, count)
  const calls = chosen(holders, { places: holders, statuses: ['ready', 'backing-off'], fromFuture: true })
  const condition = `To free the ${holders.length > 1 || countOf(holders) > 1 ? 'keys' : 'key'} earlier`
  const steps: ActionText[] = [...futureMessages['created-in-future'].fix]
  if (holders.length > 0)
    steps.push(
      ...(canRestart(holders, services.value)
        ? stepsToRestart(condition, calls, context)
        : asOptional(stepsToKill(condition, calls, context))),
    )
  report(
    'created-in-future',
    {
      services: servicesOf(future.value),
      calls: callsThat(count, 'was', 'were'),
      left: elapsed(last.dueInSeconds * 1_000),
      due: `${last.dueAt.slice(0, 'YYYY-MM-DDThh:mm:ss'.length)}Z`,
      waiting: callsThat(waiting, 'waits', 'wait'),
      keys:
        holders.length === 0
          ? ''
          : `. ${callsThat(countOf(holders), 'holds its key', 'hold their keys')}, so new calls to these keys wait too`,
    },
    {
      key: 'clock',
      magnitude: waiting,
      severity: 'high',
      fix: steps,
      causes: standstillsOf(lifecycle, servicesOf(future.value)),
    },
  )
}
