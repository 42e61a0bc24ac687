/** The steps that end calls. Their warnings come from the table of `describeEnding`. */
import { type ActionDraft, agree, type CheckContext, counted, facts } from '@restate-preflight/core'
import {
  type CallQuery,
  changeCalls,
  describeEnding,
  invokedStatuses,
  killAndRestart,
  listChildCalls,
  restateDurationMs,
  type WorkNames,
} from '@restate-preflight/core/helpers'
import type { Calls, FailingCalls, InvocationStatus, Service } from '@restate-preflight/core/model'
import { countOf, handlerOf, serviceNamed } from './calls.ts'
import { asOptional, type Queried } from './steps.ts'

/** The facts of a check that can advise a kill. It lists `children` as spared. */
export const endingFacts = { children: facts.childCalls, invocations: facts.invocations } as const

export type EndingContext = Pick<CheckContext<typeof endingFacts>, 'look'>

/** The last resort. `condition` is the beginning of its sentence. `alternative` keeps the children, and comes first if there are any. */
export const stepsToKill = (
  condition: string,
  calls: Queried,
  context: EndingContext,
  alternative: readonly ActionDraft[] = [],
): readonly ActionDraft[] => {
  const children = nameChildren(calls, context)
  return asOptional([
    ...(children === undefined ? [] : [...alternative, stepToListChildren(calls)]),
    {
      text: `${condition}, kill ${calls.named}.${describeLoss(children)} Callers get an error, no cleanup runs, and steps are not undone:`,
      command: changeCalls('kill', calls.selection),
    },
  ])
}

/** How failing calls end without a kill. A cancellation does not reach a handler that throws before it waits for Restate. */
export const stepToEndGently = (
  groups: readonly FailingCalls[],
  { selection, named }: Queried,
): ActionDraft =>
  groups.every(({ step, code }) => step !== undefined && code === 'RT0007')
    ? {
        text: `If no fix is possible, cancel ${named}. This ${describeEnding('cancel')}:`,
        command: changeCalls('cancel', selection),
      }
    : {
        text: `To end ${named} and keep the calls that ${agree(countOf(groups), 'it has', 'they have')} sent, let the handler throw a terminal error where it fails, and resume.`,
      }

/** The steps that kill calls and start them again from their input. `condition` is the beginning of the last sentence. */
export const stepsToRestart = (
  condition: string,
  calls: Queried,
  context: EndingContext,
): readonly ActionDraft[] => {
  const children = nameChildren(calls, context)
  return [
    ...(children === undefined ? [] : [stepToListChildren(calls)]),
    {
      text: `${condition}, kill ${calls.named}, and start ${calls.them} again on the latest deployment.${describeLoss(children)} Callers get an error. The new run repeats every step, also a payment. It ${describeEnding('restart-as-new')}:`,
      command: killAndRestart(calls.selection),
    },
  ]
}

/** Whether Restate can start these calls again after their end. */
export const canRestart = (
  groups: readonly (Calls & Pick<FailingCalls, 'lacksJournal'>)[],
  services: readonly Service[],
): boolean =>
  groups.every((calls) => {
    const [service, handler] = [serviceNamed(services, calls.service), handlerOf(services, calls)]
    if (calls.lacksJournal === true || handler === undefined || service?.kind === 'workflow') return false
    // Snapshots of earlier releases do not show the retention of single calls.
    const retention = handler.journalRetention ?? service?.journalRetention
    return restateDurationMs(retention ?? '0s') > 0
  })

const describeLoss = (children: WorkNames | undefined): string =>
  children === undefined ? '' : ` The kill also ${describeEnding('kill', children)}.`

const stepToListChildren = ({ selection, named, them }: Queried): ActionDraft => ({
  text: `Before a kill, list the open calls that ${named} ${them === 'it' ? 'has' : 'have'} made or sent:`,
  command: listChildCalls(selection),
})

/** The words for what a kill of these calls would end too; undefined if there is nothing. */
const nameChildren = ({ query, count }: Queried, { look }: EndingContext): WorkNames | undefined => {
  const [children, invocations] = [look('children'), look('invocations')]
  const services = query.places.map(({ service }) => service)
  if (
    children.status === 'unavailable' ||
    invocations.status === 'unavailable' ||
    children.value.uncounted.some((service) => services.includes(service))
  )
    return { delayedSends: 'any delayed sends', oneWayCalls: 'one-way calls', callees: 'awaited calls' }
  const parents = children.value.parents.filter((calls) => mayBeSelected(calls, query))
  if (parents.length === 0) return undefined
  // The children are only counted by the handler, the deployment and the status of their parents.
  const areAll = countOf(invocations.value.open.filter((calls) => mayBeSelected(calls, query))) === count
  const name = (kind: 'delayedSends' | 'otherCalls', noun: string): string | undefined => {
    const sum = parents.reduce((all, calls) => all + calls[kind], 0)
    return sum === 0 ? undefined : `${areAll ? '' : 'up to '}${counted(sum, noun)}`
  }
  return { delayedSends: name('delayedSends', 'delayed send'), oneWayCalls: name('otherCalls', 'other call') }
}

const mayBeSelected = (
  calls: Calls & { readonly status: InvocationStatus | 'invoked' },
  { places, statuses }: CallQuery,
): boolean => {
  const isInvoked = calls.status === 'invoked' || invokedStatuses.includes(calls.status)
  const isSame = (status: InvocationStatus): boolean =>
    isInvoked ? invokedStatuses.includes(status) : status === calls.status
  return (
    (statuses?.some(isSame) ?? true) &&
    places.some(
      ({ service = calls.service, handler = calls.handler, deployment = calls.deployment }) =>
        service === calls.service && handler === calls.handler && deployment === calls.deployment,
    )
  )
}
