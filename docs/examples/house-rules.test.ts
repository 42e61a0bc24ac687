import { facts } from 'restate-preflight'
import { clusterBuilder, handler, service, step } from 'restate-preflight/testkit'
import { checkTester } from 'restate-preflight/testkit/vitest'
import { cronNeverPauses, largestState, noFreeze, stateIsSmall } from './house-rules.ts'

const askedAt = (at: string) => clusterBuilder().set(facts.step, step({ at }))

checkTester(noFreeze, {
  unknown: [
    {
      name: 'an ambiguous date',
      targets: ['cluster'],
      snapshot: askedAt('2030-01-15T00:00:00Z'),
      options: { from: '01/02/2030' },
    },
  ],
  passes: [{ name: 'the end of the freeze', snapshot: askedAt('2030-12-03T00:00:00Z') }],
  finds: [
    {
      name: 'its start',
      snapshot: askedAt('2030-11-28T00:00:00Z'),
      findings: ['Changes are frozen until 2030-12-03T00:00:00Z'],
    },
  ],
})

const cron = (tick = handler({ name: 'tick' })) =>
  clusterBuilder().set(facts.services, [
    service({ name: 'Cron', retryPolicy: { maxAttempts: 70, onMaxAttempts: 'pause' }, handlers: [tick] }),
  ])

checkTester(cronNeverPauses, {
  passes: [
    { name: 'a handler that is killed', snapshot: cron(handler({ retryPolicy: { onMaxAttempts: 'kill' } })) },
  ],
  finds: [
    { name: 'the policy of the service', snapshot: cron(), findings: ['Cron/tick pauses after 70 attempts'] },
  ],
})

const withState = (bytes: number) => clusterBuilder().set(largestState, [{ service: 'Cart', bytes }])

checkTester(stateIsSmall, {
  passes: [{ name: 'a value at the limit', snapshot: withState(256_000) }],
  finds: [
    {
      name: 'a larger one',
      snapshot: withState(256_001),
      findings: ['Cart has a state value of 256001 bytes'],
    },
  ],
})
