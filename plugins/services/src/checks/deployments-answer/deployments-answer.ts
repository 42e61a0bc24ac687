import { type CheckContext, defineCheck, preflight } from '@restate-preflight/core'
import { elapsed, type HandlerOutage } from '@restate-preflight/core/helpers'
import type { FailingCalls } from '@restate-preflight/core/model'
import {
  callsThat,
  countOf,
  exampleOf,
  explaining,
  findingsBy,
  mayExplain,
  oldestOf,
  secondsOption,
  servicesOf,
} from '../../calls.ts'
import {
  causeOf,
  deploymentOf,
  errorOf,
  repairFacts,
  isLeftBehind,
  isOnEarlierDeployment,
  handlerOutagesOf,
  waitingCount,
} from '../../failures.ts'
import { findWayBack } from '../../rollback.ts'
import { asOptional, chosenFailing, noteOnPins, stepsToLatest } from '../../steps.ts'
import { stepsToKill } from '../../endings.ts'

const texts = {
  details: 'Error: {error}. {beginning}Deployment: {deployment}.',
  impact: '{waiting}, the oldest for {age}.',
} as const

const describe = {
  text: 'To see the errors and the open calls:',
  optional: true,
  command: preflight('calls', '{target}'),
} as const

const messages = {
  silent: {
    ...texts,
    summary: 'Restate cannot reach {services} at {uri}',
    fix: [
      'Start {services} at {uri} again, or restore the network path from the nodes. The calls continue with their next attempt.',
      describe,
    ],
  },
  denied: {
    ...texts,
    summary: 'Restate is denied access to {services} at {uri}',
    fix: [
      'Check the credentials that this endpoint requires: the headers of the deployment, the public key for request identity, or the role that Restate uses. The calls continue with their next attempt.',
      describe,
    ],
  },
  unavailable: {
    ...texts,
    summary: 'The endpoint of {services} at {uri} answers that it is unavailable',
    fix: [
      'Check the proxy or load balancer at {uri}, and the instances behind it. The calls continue with their next attempt.',
      describe,
    ],
  },
  'no-answer': {
    summary: 'The endpoint of {services} at {uri} answers no call',
    details:
      '{beginning}Deployment: {deployment}. It accepts the requests, but sends neither a step nor a result.',
    impact: texts.impact,
    fix: [
      'Stop the endpoint at {uri} and start it again, and do the same for any proxy in front of it. Restate then connects again, and repeats the calls.',
    ],
  },
  broken: {
    ...texts,
    summary: 'Requests to {services} at {uri} are cut off',
    fix: [
      'Check whether {services} {services|crashes|crash} during calls, and whether a proxy in between resets streams, for example after a timeout.',
      describe,
    ],
  },
} as const

export const deploymentsAnswer = defineCheck({
  id: 'services/deployments-answer',
  should: 'Restate reaches every deployment that calls wait for',
  tags: ['services'],
  severity: 'high',
  settleMs: 0,
  facts: repairFacts,
  absence: { spared: ['children', 'outcomes', 'api'] },
  options: {
    maxSeconds: secondsOption(
      'how long Restate may fail to reach a deployment that other calls reach, in seconds',
    ),
  },
  clues: ['proxy-to-services'],
  messages,
  run(context) {
    const { facts, options, report } = context
    const { failing, deployments, services } = facts
    const outages = handlerOutagesOf(context)
    const api = context.look('api')
    reportUnanswered(outages, context)
    const failed = failing.filter((calls) => causeOf(calls, facts) === 'request')
    const keyOf = (calls: FailingCalls) => `${deploymentOf(calls, services)} ${messageIdOf(calls)}`
    for (const { all, first } of findingsBy(failed, keyOf)) {
      const [key, message] = [deploymentOf(first, services), messageIdOf(first)]
      const waiting = waitingCount(all, services)
      const causes = outages.filter((outage) => {
        const { service, handler, deployment, because, isOlderThanDeployment } = outage
        return all.some(
          (calls) =>
            calls.service === service &&
            (because === 'unmoved'
              ? deployment === key || (waiting > countOf(all) && mayExplain(waiting, outage))
              : (deployment === key || isOlderThanDeployment === true) && calls.handler === handler),
        )
      })
      const hasLasted = all.some(
        (calls) =>
          calls.oldestSeconds >= options.maxSeconds ||
          calls.hasFailedAgain === true ||
          isLeftBehind(calls, facts),
      )
      if (causes.length === 0 && !hasLasted) continue
      const earlier = all.filter((calls) => isOnEarlierDeployment(calls, facts))
      const left = chosenFailing(earlier, facts)
      const { beginning, steps } = findWayBack({ outages: causes, culprits: all, failing }, context)
      const fix = [
        ...(earlier.length < all.length
          ? messages[message].fix
          : [
              'To let the calls continue where they are, restore this endpoint.',
              ...asOptional(messages[message].fix),
            ]),
        ...asOptional(steps),
        ...(earlier.length === 0
          ? noteOnPins(all)
          : [
              ...stepsToLatest(earlier, left, facts, api),
              ...stepsToKill('If neither is possible', left, context),
            ]),
      ]
      report(
        message,
        {
          services: servicesOf(all),
          deployment: key,
          ...exampleOf(first),
          uri: deployments.find(({ id }) => id === key)?.address ?? key,
          error: errorOf(all),
          beginning,
          waiting: callsThat(waiting, 'waits', 'wait'),
          age: oldestOf(all),
        },
        { key, magnitude: waiting, fix, ...explaining(causes) },
      )
    }
  },
})

/** A single handler without an answer may hang in its own code. Several, with no success since, point to their endpoint. */
const reportUnanswered = (
  outages: readonly HandlerOutage[],
  context: Pick<CheckContext<typeof repairFacts, typeof messages>, 'facts' | 'look' | 'report'>,
): void => {
  const { facts, report } = context
  const unanswered = Map.groupBy(
    outages.filter(({ isUnanswered }) => isUnanswered),
    ({ deployment }) => deployment,
  )
  for (const { id, address, services } of facts.deployments) {
    const causes = unanswered.get(id) ?? []
    const ages = causes.map(({ seconds }) => seconds)
    if (
      causes.length < 2 ||
      facts.invocations.succeeded.some(
        ({ service, lastSeconds }) => services.includes(service) && lastSeconds < Math.min(...ages) / 2,
      )
    )
      continue
    const count = causes.reduce((sum, { calls }) => sum + calls, 0)
    const { beginning, steps } = findWayBack({ outages: causes, failing: facts.failing }, context)
    const fix = [...messages['no-answer'].fix, ...asOptional(steps)]
    report(
      'no-answer',
      {
        services: servicesOf(causes),
        deployment: id,
        uri: address,
        beginning,
        waiting: callsThat(count, 'waits', 'wait'),
        age: elapsed(Math.max(...ages) * 1_000),
      },
      { key: id, magnitude: count, fix, ...explaining(causes) },
    )
  }
}

/** Snapshots of older versions do not show the kind. */
const messageIdOf = ({ kind = 'unreachable' }: FailingCalls): Exclude<keyof typeof messages, 'no-answer'> =>
  kind === 'unreachable' ? 'silent' : kind
