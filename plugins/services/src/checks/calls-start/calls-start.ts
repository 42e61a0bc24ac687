import { counted, defineCheck, facts } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import {
  callsThat,
  countOf,
  explaining,
  oldestOf,
  secondsOption,
  serviceNamed,
  servicesOf,
  restate,
  standstillsOf,
} from '../../calls.ts'

const texts = {
  details:
    '{holders} {holders|has|have} {running} running, without progress for up to {idle}. {deployments|Deployment|Deployments}: {deployments}. Waiting: {services}.',
  impact: '{waiting} for a free slot, the oldest for {age}.',
  fix: [
    {
      text: 'Find out why the running calls hang:',
      command: restate('invocations', 'list', '--service', '{service}', '--status', 'running'),
    },
    {
      text: 'To free their slots, pause them. Repeat this while further calls hang, and resume them after the fix:',
      command: restate('invocations', 'pause', '{service}'),
    },
    {
      text: 'If no open call of the service is needed, end all of them instead. Use {service} for <SERVICE>:',
      command: restate('invocations', 'kill', '<SERVICE>'),
    },
    'If these calls are meant to take this long, increase `worker.invoker.concurrent-invocations-limit`.',
  ],
} as const

export const callsStart = defineCheck({
  id: 'services/calls-start',
  should: 'calls that hang do not use up the slots of the invoker',
  tags: ['services'],
  settleMs: 0,
  facts: { withoutSlot: facts.callsWithoutSlot, invocations: facts.invocations, services: facts.services },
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
  },
  run({ facts: { withoutSlot, invocations, services }, lifecycle, options, report }) {
    const causes = standstillsOf(lifecycle, servicesOf(withoutSlot))
    // An outage does not wait for this limit.
    const maxSeconds = Math.min(options.maxSeconds, ...causes.map(({ seconds }) => seconds))
    const running = invocations.open.filter(({ status }) => status === 'running')
    const hanging = running
      .filter(({ maxIdleSeconds }) => maxIdleSeconds >= maxSeconds)
      .sort((a, b) => b.count - a.count)
    const [largest] = hanging
    if (largest === undefined || withoutSlot.every(({ oldestSeconds }) => oldestSeconds < maxSeconds)) return
    const isStandstill =
      running.every(({ minIdleSeconds }) => minIdleSeconds >= maxSeconds) &&
      invocations.succeeded.every(({ lastSeconds }) => lastSeconds >= maxSeconds)
    report(
      isStandstill ? 'none-start' : 'some-wait',
      {
        service: largest.service,
        holders: servicesOf(hanging),
        running: counted(countOf(hanging), 'call'),
        idle: elapsed(Math.max(...hanging.map(({ maxIdleSeconds }) => maxIdleSeconds)) * 1_000),
        deployments: hanging.flatMap(
          (calls) => calls.deployment ?? serviceNamed(services, calls.service)?.deployment ?? [],
        ),
        services: servicesOf(withoutSlot),
        waiting: callsThat(countOf(withoutSlot), 'waits', 'wait'),
        age: oldestOf(withoutSlot),
      },
      {
        magnitude: countOf(withoutSlot),
        ...explaining(standstillsOf(lifecycle, servicesOf([...withoutSlot, ...hanging]))),
        ...(isStandstill && { severity: 'high' }),
      },
    )
  },
})
