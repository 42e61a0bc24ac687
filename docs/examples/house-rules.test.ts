import { facts, nodeSetting } from 'restate-preflight'
import { clusterBuilder, handler, service, step } from 'restate-preflight/testkit'
import { checkTester } from 'restate-preflight/testkit/vitest'
import {
  cronNeverPauses,
  fsyncIsOn,
  hasOwner,
  largestState,
  noFreeze,
  requestsSigned,
  retentionFits,
  retriesEnd,
  stateIsSmall,
  unsignedRequests,
} from './house-rules.ts'

const answering = (status: number | null) =>
  clusterBuilder().set(unsignedRequests, [{ service: 'Cart', status }])

checkTester(requestsSigned, {
  passes: [{ name: 'a service that refuses', snapshot: answering(401) }],
  finds: [
    {
      name: 'a service that accepts',
      snapshot: answering(200),
      findings: ['Cart accepts requests that are not signed'],
    },
  ],
  unknown: [{ name: 'a service that is out of reach', snapshot: answering(null), targets: ['cluster'] }],
})

const replicated = nodeSetting('log-server.rocksdb-disable-wal-fsync')
const local = nodeSetting('bifrost.local.rocksdb-disable-wal-fsync')
const withFsync = () => clusterBuilder().set(replicated, 'false').set(local, 'false')

checkTester(fsyncIsOn, {
  passes: [{ name: 'the defaults', snapshot: withFsync() }],
  finds: [
    {
      name: 'a log server without fsync',
      snapshot: withFsync().set(replicated, 'true', 'N2'),
      findings: ['n2 (N2) has disabled fsync'],
    },
    {
      name: 'local logs without fsync',
      snapshot: withFsync().set(local, 'true', 'N1'),
      findings: ['n1 (N1) has disabled fsync'],
    },
  ],
  unknown: [{ name: 'a node that is down', snapshot: withFsync().down('N3'), targets: ['N3'] }],
})

const withCart = (fields: Parameters<typeof service>[0]) =>
  clusterBuilder().set(facts.services, [service(fields)])

checkTester(hasOwner, {
  passes: [{ name: 'an owner', snapshot: withCart({ metadata: { owner: 'shop' } }) }],
  finds: [
    {
      name: 'no owner',
      snapshot: withCart({}),
      findings: [{ message: 'Cart has no owner', service: 'Cart' }],
    },
  ],
})

checkTester(retriesEnd, {
  passes: [
    { name: 'a limit of the service', snapshot: withCart({ retryPolicy: { maxAttempts: 70 } }) },
    {
      name: 'a limit of each handler',
      snapshot: withCart({ handlers: [handler({ retryPolicy: { maxAttempts: 5 } })] }),
    },
  ],
  finds: [
    {
      name: 'no limit',
      snapshot: withCart({ retryPolicy: {} }),
      findings: ['Cart retries failing calls without a limit'],
    },
  ],
})

checkTester(retentionFits, {
  passes: [{ name: 'one day', snapshot: withCart({ journalRetention: '1d' }) }],
  finds: [
    {
      name: 'no journals',
      snapshot: withCart({ journalRetention: null }),
      findings: ['Cart keeps journals for 0s'],
    },
    {
      name: 'a handler that keeps them for long',
      snapshot: withCart({ handlers: [handler({ journalRetention: '90d' })] }),
      findings: ['Cart keeps journals for 90d'],
    },
  ],
  unknown: [
    { name: 'a misspelled limit', snapshot: withCart({}), options: { max: 'long' }, targets: ['cluster'] },
  ],
})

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
