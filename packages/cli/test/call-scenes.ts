import { facts } from '@restate-preflight/core'
import type { Ages, CallGroup } from '@restate-preflight/core/model'
import {
  type ClusterBuilder,
  clusterBuilder,
  deployment,
  failingCalls,
  handler,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
} from '@restate-preflight/testkit'

/** IDs of their real length. The second deployment was registered a minute ago. */
export const [old, latest] = ['dp_14LsBBiXbNN32dWIRCzvVf7', 'dp_17cWoBiXbNN32dWIRCzvVf8']
const example = 'inv_14hKm7RZMZdl4VbdcYrjHkKX9sn9Yn9raF'
export const adminUrl = 'http://restate.shop:9070'

const nowMs = Date.parse(clusterBuilder().build().takenAt)
const ago = (seconds: number): string => new Date(nowMs - seconds * 1_000).toISOString()

/** Calls of Checkout/submit that began at these ages, on the deployment of that time. */
export const group = (
  count: number,
  state: CallGroup['state'],
  ages: Ages,
  fields: Partial<CallGroup> = {},
): CallGroup => ({
  service: 'Checkout',
  handler: 'submit',
  deployment: ages[1] > 60 ? old : latest,
  state,
  count,
  example,
  started: ages,
  changed: ages,
  seconds: state === 'succeeded' || state === 'failed' ? 0.04 : (ages[0] + ages[1]) / 2,
  ...(state === 'failed' && { error: { status: 500, reason: `[500] ${reason}`, kind: 0 } }),
  ...((state === 'retrying' || state === 'paused') && {
    erredSeconds: ages[0],
    error: { status: 500, code: 'RT0007', reason, kind: 1 },
  }),
  ...fields,
})

const reason = "TypeError: Cannot read properties of undefined (reading 'price')"

const statuses = {
  retrying: 'backing-off',
  paused: 'paused',
  running: 'running',
  'in-step': 'running',
  waiting: 'suspended',
  'behind-call': 'pending',
  'behind-failure': 'pending',
  unstarted: 'ready',
} as const

/** A cluster whose facts all describe these calls. */
export const scene = (...groups: readonly CallGroup[]): ClusterBuilder => {
  const callsOf = (one: CallGroup) => ({
    service: one.service,
    handler: one.handler,
    deployment: one.deployment,
    count: one.count,
    example,
    oldestSeconds: one.started[0],
  })
  const open = groups.flatMap((one) =>
    one.state === 'succeeded' || one.state === 'failed'
      ? []
      : openCalls({ ...callsOf(one), status: statuses[one.state] }),
  )
  const successes = groups.filter(({ state }) => state === 'succeeded')
  const sums = successes.map((one) => {
    const ended = { succeeded: one.count, failed: 0, cancelled: 0 }
    return handlerOutcomes({ ...callsOf(one), recent: ended, retained: ended })
  })
  const services = [...new Set(['Checkout', ...groups.map((one) => one.service)])].sort()
  return clusterBuilder()
    .set(facts.adminApi, { address: adminUrl, version: '1.8.1' })
    .set(
      facts.deployments,
      [old, latest].map((id, index) =>
        deployment({
          id,
          address: `http://checkout-v${7 + index}.shop:9080/`,
          createdAt: ago(index === 0 ? 9_000 : 60),
          services,
          revisions: services.map(() => 7 + index),
        }),
      ),
    )
    .set(
      facts.services,
      services.map((name) =>
        service({
          name,
          deployment: latest,
          revision: 8,
          handlers: ['submit', 'expire', 'view'].map((own) => handler({ name: own })),
        }),
      ),
    )
    .set(facts.invocations, invocations(open, { now: ago(0) }))
    .set(
      facts.failingCalls,
      groups.flatMap((one) =>
        one.state === 'retrying' || one.state === 'paused'
          ? failingCalls({
              ...callsOf(one),
              status: one.state,
              code: one.error?.code ?? null,
              reason: one.error?.reason ?? null,
            })
          : [],
      ),
    )
    .set(facts.outcomes, { ...outcomes(sums), now: ago(0), groups })
}
