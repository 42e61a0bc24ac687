import { clusterSubject, type Fact, facts, type Snapshot } from '@restate-preflight/core'
import { withFacts } from '@restate-preflight/core/host'
import type { FailingCalls } from '@restate-preflight/core/model'

/** A value of the fact that the services plugin collected before it was built in. */
interface FormerDeployment {
  readonly id: string
  readonly uri: string
  readonly isUp: boolean | null
  readonly waiting: readonly { readonly service: string; readonly invocations: number }[]
}

/** Gives a snapshot that did not pass with the former services plugin the facts for the same verdict. Other snapshots are not changed. */
export const withFormerServices = <S extends Snapshot>(snapshot: S): S => {
  const former = snapshot.facts['services.deployments']?.[clusterSubject]
  if (former === undefined) return snapshot
  const adding = (added: readonly (readonly [{ readonly id: string }, Fact<unknown>])[]): S =>
    withFacts(snapshot, Object.fromEntries(added.map(([{ id }, fact]) => [id, { [clusterSubject]: fact }])))
  if (former.status === 'unavailable') return adding([[facts.adminApi, former]])
  const all = (Array.isArray(former.value) ? former.value : []) as readonly Partial<FormerDeployment>[]
  const silent = all.filter(
    (one): one is FormerDeployment => one?.isUp === false && (one.waiting?.length ?? 0) > 0,
  )
  if (silent.length === 0) return snapshot
  const calls = silent.flatMap(({ id, waiting }) => waiting.map((one) => failingCalls(id, one)))
  const having = (value: unknown): Fact<unknown> => ({ ...former, value })
  return adding([
    [facts.adminApi, having({ address: '', version: '' })],
    [
      facts.deployments,
      having(silent.map(({ id, uri }) => ({ id, address: uri, createdAt: longAgo, services: [] }))),
    ],
    [
      facts.services,
      having(calls.map(({ service, deployment }) => ({ name: service, deployment, handlers: [] }))),
    ],
    [facts.invocations, having({ open: [], succeeded: [], delivering: [] })],
    [facts.failingCalls, having(calls)],
  ])
}

const longAgo = '1970-01-01T00:00:00.000Z'

const failingCalls = (
  deployment: string,
  { service, invocations }: FormerDeployment['waiting'][number],
): FailingCalls => ({
  service,
  handler: '*',
  deployment,
  count: invocations,
  example: '',
  status: 'retrying',
  code: 'RT0010',
  reason: 'it did not answer when the snapshot was taken',
  // The age was not recorded.
  oldestSeconds: Infinity,
  newestSeconds: [Infinity],
  queued: 0,
})
