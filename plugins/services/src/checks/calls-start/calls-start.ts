import { counted, defineCheck, facts } from '@restate-preflight/core'
import { changeCalls, elapsed, noteOnPause, restate } from '@restate-preflight/core/helpers'
import type { Calls, OpenCalls, StalledCalls } from '@restate-preflight/core/model'
import {
  callsThat,
  countOf,
  explaining,
  oldestOf,
  secondsOption,
  serviceNamed,
  servicesOf,
  standstillsOf,
} from '../../calls.ts'
import { stepsToKill } from '../../endings.ts'
import { findWayBack, rollbackFacts } from '../../rollback.ts'
import { asOptional, chosen, type Queried } from '../../steps.ts'
import { futureFacts, futureMessages, reportFutureCalls } from './future-calls.ts'

const inspect = {
  text: 'Find out why the calls hang:',
  command: restate('invocations', 'describe', '{example}'),
} as const
const ifIntended =
  'If these calls are meant to take this long, increase `worker.invoker.concurrent-invocations-limit`.'

const texts = {
  details:
    '{beginning}{holders} {holders|has|have} {running} running, without progress for up to {idle}. {deployments|Deployment|Deployments}: {deployments}. Waiting: {services}.',
  impact: '{waiting} for a free slot, the oldest for {age}.',
  fix: [inspect, ifIntended],
} as const

export const callsStart = defineCheck({
  id: 'services/calls-start',
  should: 'neither calls that hang in the slots of the invoker nor a wrong clock keep calls from starting',
  tags: ['services'],
  settleMs: 0,
  facts: {
    withoutSlot: facts.callsWithoutSlot,
    stalled: facts.stalledCalls,
    ...futureFacts,
    ...rollbackFacts,
  },
  absence: { spared: ['stalled', 'future', 'children', 'deployments', 'api'] },
  options: {
    maxSeconds: secondsOption(
      'how long a call may wait for a slot that a call without progress holds, in seconds',
    ),
  },
  messages: {
    'none-start': {
      ...texts,
      summary: 'No call starts, because calls of {holders} hang in all slots',
      outage: 'no call starts, because calls of {holders} hang',
    },
    'some-wait': {
      ...texts,
      summary: 'Some calls do not start, because calls of {holders} hang in their slots',
    },
    ...futureMessages,
  },
  run(context) {
    const { lifecycle, look, options, report } = context
    const { withoutSlot, invocations, services } = context.facts
    reportFutureCalls(context)
    const causes = standstillsOf(lifecycle, servicesOf(withoutSlot))
    // An outage does not wait for this limit.
    const maxSeconds = Math.min(options.maxSeconds, ...causes.map(({ seconds }) => seconds))
    const running = invocations.open.filter(({ status }) => status === 'running')
    const stalled = look('stalled')
    const { groups, calls } = hangingIn(
      stalled.status === 'collected' ? stalled.value : [],
      running,
      { maxSeconds, waitSeconds: options.maxSeconds },
      invocations.now,
    )
    const hanging = groups.toSorted((a, b) => b.count - a.count)
    const [largest] = hanging
    if (largest === undefined || withoutSlot.every(({ oldestSeconds }) => oldestSeconds < maxSeconds)) return
    const isStandstill =
      running.every(({ minIdleSeconds }) => minIdleSeconds >= maxSeconds) &&
      invocations.succeeded.every(({ lastSeconds }) => lastSeconds >= maxSeconds)
    const steps =
      calls === null
        ? []
        : [
            {
              text: `To free the slots, pause ${calls.named}. Repeat this while further calls hang. After the fix, \`check\` shows how to resume ${calls.them}:`,
              command: changeCalls('pause', calls.selection),
            },
            noteOnPause,
            ...stepsToKill('If no fix is possible', calls, context),
          ]
    // A service that only waits for the slots is not to blame, even if it has just been released.
    const outages = standstillsOf(lifecycle, servicesOf(hanging))
    const wayBack = findWayBack({ outages, culprits: hanging }, context)
    const fix = calls === null ? texts.fix : [...asOptional([inspect]), ...steps, ...asOptional([ifIntended])]
    report(
      isStandstill ? 'none-start' : 'some-wait',
      {
        beginning: wayBack.beginning,
        example: largest.example,
        holders: servicesOf(hanging),
        running: counted(countOf(hanging), 'call'),
        idle: elapsed(Math.max(...running.map(({ maxIdleSeconds }) => maxIdleSeconds)) * 1_000),
        deployments: hanging.flatMap(
          (one) => one.deployment ?? serviceNamed(services, one.service)?.deployment ?? [],
        ),
        services: servicesOf(withoutSlot),
        waiting: callsThat(countOf(withoutSlot), 'waits', 'wait'),
        age: oldestOf(withoutSlot),
      },
      {
        magnitude: countOf(withoutSlot),
        fix: [...fix, ...asOptional(wayBack.steps)],
        ...explaining(standstillsOf(lifecycle, servicesOf([...withoutSlot, ...hanging]))),
        ...(isStandstill && { severity: 'high' }),
      },
    )
  },
})

/**
 * The running calls without progress. A call can seem to wait although it hangs after a step, so such calls are only spared if others hang,
 * and none has been idle for `waitSeconds`. Without `stalled`, as in snapshots of older versions, a
 * group may also contain calls that work, so there is no command for it.
 */
const hangingIn = (
  stalled: readonly StalledCalls[],
  running: readonly OpenCalls[],
  { maxSeconds, waitSeconds }: { readonly maxSeconds: number; readonly waitSeconds: number },
  asOf: string | undefined,
): { readonly groups: readonly Calls[]; readonly calls: Queried | null } => {
  if (stalled.length === 0)
    return { groups: running.filter(({ maxIdleSeconds }) => maxIdleSeconds >= maxSeconds), calls: null }
  const idleFor = (seconds: number) => stalled.filter(({ idleSeconds }) => idleSeconds >= seconds)
  const isOverdue = idleFor(waitSeconds).length > 0
  const idle = idleFor(isOverdue ? waitSeconds : maxSeconds)
  const groups =
    isOverdue || idle.every(({ isWaiting }) => isWaiting) ? idle : idle.filter(({ isWaiting }) => !isWaiting)
  const idleSince = groups
    .map(({ since }) => since)
    .toSorted()
    .at(-1)
  const withoutWaiting = groups.length < idle.length
  return {
    groups,
    calls: chosen(groups, { places: groups, statuses: ['running'], asOf, idleSince, withoutWaiting }),
  }
}
