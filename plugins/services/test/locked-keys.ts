import { facts } from '@restate-preflight/core'
import type { FailingCalls } from '@restate-preflight/core/model'
import { type ClusterBuilder, failingCalls, invocations, openCalls } from '@restate-preflight/testkit'
import { at, type Behavior, type Call, released } from '@restate-preflight/testkit/traffic'

/** An outage of Cart/add, which gets a call each second on five keys. Its times are in seconds. */
export interface Incident {
  /** When it begins, after the registration of dp_2. */
  readonly begins: number
  readonly lasts: number
}

export const withRelease: Incident = { begins: 0, lasts: 90 }

/** The first five calls behave like `holder`, and the others wait for their keys. */
const lockKeys = ({ begins, lasts }: Incident, holder: Behavior, queue: Behavior['open']): ClusterBuilder => {
  const calls: Call[] = []
  for (let second = -300; second < lasts; second++) {
    const start = begins + second + 0.5
    if (second < 0) calls.push({ at: start })
    else if (second < 5) calls.push({ at: start, takes: Infinity, ...holder })
    else calls.push({ at: start, takes: Infinity, open: queue ?? 'behind-call', deployment: null })
  }
  return released({ calls: [calls], ageSeconds: begins + lasts })
}

/** Failing calls hold the keys. By default, they are retried before their first step. */
export const failOnKeys = (incident: Incident, fields: Partial<FailingCalls> = {}): ClusterBuilder => {
  const { lasts } = incident
  const holders = failingCalls({
    deployment: null,
    count: 5,
    oldestSeconds: lasts,
    queued: lasts - 5,
    ...fields,
  })
  const holder = { open: holders.status, deployment: holders.deployment, handler: holders.handler }
  return lockKeys(incident, holder, 'behind-failure').set(facts.failingCalls, [holders])
}

/** Calls that wait for their own keys hold them. */
export const deadlockKeys = (incident: Incident): ClusterBuilder =>
  lockKeys(incident, { open: 'waiting' }, 'behind-call').set(facts.deadlockedCalls, [
    { ...openCalls({ deployment: 'dp_2', count: 5, oldestSeconds: incident.lasts }), queued: 85 },
  ])

/** Calls of this service hang in all slots, and those of Cart wait for one. */
export const fillSlots = (incident: Incident, service = 'Cart'): ClusterBuilder => {
  const hanging = openCalls({ service, status: 'running', count: 5, deployment: null })
  return lockKeys(incident, { service, open: 'running' }, 'unstarted')
    .set(facts.invocations, invocations([hanging], { now: at(incident.begins + incident.lasts) }))
    .set(facts.callsWithoutSlot, [{ service: 'Cart', count: 85, oldestSeconds: 85 }])
}

/** The latest revision lacks Cart/add. */
export const removeHandler = (incident: Incident): ClusterBuilder =>
  failOnKeys(incident, { code: 'RT0012' })
    .change(facts.services, (all) => all.map((one) => ({ ...one, handlers: [] })))
    .set(facts.invocations, invocations([openCalls({ deployment: null, status: 'backing-off', count: 5 })]))

/** The beginning of the details of a finding about an outage `withRelease`. */
export const beginning = 'It began with revision 8, which was registered 1 min ago. '
