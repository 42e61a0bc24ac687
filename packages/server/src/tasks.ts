import { elapsed } from '@restate-preflight/core/host'
import { deliver, deliveryTimeoutMs, sendTo } from './alerts/delivery.ts'
import { stableId } from './alerts/state.ts'
import type { Outbox } from './alerts/outbox.ts'
import { type Receiver, wants } from './alerts/receivers.ts'
import { send } from './alerts/send.ts'
import { clockToleranceMs } from './clock.ts'
import { clustersIn } from './fleet/outline.ts'
import type { Setup } from './setup.ts'
import { checkKey, type Task } from './task.ts'
import { checkOnce } from './watcher/check-once.ts'
import type { TaskContext } from './watcher/task-context.ts'
import { reportOutdated } from './watcher/unchecked-clusters.ts'

/** Changes within this time are sent in one message. */
const deliveryIntervalMs = 2_000
/** Alertmanager forgets its alerts when it restarts, so it expects them again and again. */
const repeatIntervalMs = 60_000
/** For what a check does after its own timeout, such as recording the run. */
const graceMs = 30_000

/** All recurring work of a setup, except for the delivery of alerts. `activeMs` is the time since it was applied, or since an outage of the database. */
export const watchTasks = (
  context: TaskContext,
  { clusters, settings }: Setup,
  activeMs: () => number,
): readonly Task[] => {
  const shortestMs = Math.min(...clusters.map(({ schedules }) => schedules[0].intervalMs))
  const tickMs = Math.min(shortestMs / 2, 10_000)
  // Serve workers with other clusters have tasks of their own.
  const clustersId = stableId(...clusters.map(({ key }) => key))
  return [
    ...clusters.flatMap((cluster) =>
      cluster.schedules.map((schedule, index): Task => ({
        key: checkKey(cluster.key, schedule.profile),
        kind: 'check',
        intervalMs: schedule.intervalMs,
        cron: schedule.cron,
        startsAtOnce: index === 0,
        timeoutMs: schedule.timeoutMs + graceMs,
        label: cluster.label,
        variant: schedule.variant,
        run: (turn) => checkOnce(context, cluster, schedule, turn),
      })),
    ),
    service(`outdated ${clustersId}`, tickMs, () => reportOutdated(context, clusters, activeMs())),
    ...(settings.heartbeat === null
      ? []
      : [
          service(
            `heartbeat ${stableId(settings.heartbeat)}`,
            tickMs,
            heartbeat(context, new URL(settings.heartbeat)),
          ),
        ]),
    ...(context.isShared ? [] : [service('clock', tickMs, clockWatcher(context))]),
  ]
}

/** One task for each receiver, so that one that fails does not delay the others. With `repeats`, Alertmanager also gets the open incidents again. */
export const deliveryTasks = (
  context: TaskContext,
  outbox: Outbox,
  { repeats }: { readonly repeats: boolean },
): readonly Task[] =>
  context.receivers.map((receiver) => {
    let repeatedAt = -Infinity
    const task = service(`deliver ${receiver.id}`, deliveryIntervalMs, async () => {
      await deliver({ receiver, outbox, self: context.self, log: context.log, now: context.clock.steady })
      const isDue = receiver.format === 'alertmanager' && performance.now() - repeatedAt >= repeatIntervalMs
      if (!isDue || !repeats || (await outbox.waiting(receiver.id)).length > 0) return
      repeatedAt = performance.now()
      await repeatFiring(context, receiver)
    })
    return { ...task, variant: stableId(receiver.format, JSON.stringify(receiver.headers)) }
  })

const service = (key: string, intervalMs: number, run: () => Promise<void>): Task => ({
  key,
  kind: 'service',
  intervalMs,
  timeoutMs: deliveryTimeoutMs + graceMs,
  label: null,
  variant: '',
  run,
})

const repeatFiring = async (context: TaskContext, receiver: Receiver): Promise<void> => {
  const states = await context.states()
  const firing = [...clustersIn(context.outlines())]
    .flatMap((key) => states.get(key)?.incidents ?? [])
    .filter(({ last, peak }) => last.status === 'firing' && wants(receiver, last.cluster, peak))
    .map(({ last }) => ({ ...last, previousSeverity: null }))
  const refusal =
    firing.length === 0
      ? null
      : await sendTo(receiver, firing, { self: context.self, now: context.clock.now })
  if (refusal !== null)
    context.log(`open alerts could not be sent to ${receiver.host} again: ${refusal.reason}`)
}

/** Calls the URL if each cluster has been checked since the last call. */
const heartbeat = ({ live, self, log }: TaskContext, url: URL): (() => Promise<void>) => {
  let roundStartedAt = performance.now()
  return async () => {
    if (live.all().some(({ name }) => live.ageOf(name) >= performance.now() - roundStartedAt)) return
    roundStartedAt = performance.now()
    const refusal = await send({ url })
    if (refusal !== null) self.count('heartbeat_failures')
    const problem = refusal && `The heartbeat could not be sent to ${url.host}: ${refusal.reason}`
    if (self.set('heartbeat', problem)) log(problem ?? `the heartbeat is sent to ${url.host} again`)
  }
}

/** A single process has no other clock to compare with, but it notices when its own is set. */
const clockWatcher = ({ clock, log }: TaskContext): (() => Promise<void>) => {
  let aheadMs = clock.aheadMs()
  return async () => {
    const stepMs = clock.aheadMs() - aheadMs
    aheadMs += stepMs
    if (Math.abs(stepMs) > clockToleranceMs)
      log(
        `the clock of this machine has jumped ${stepMs > 0 ? 'ahead' : 'back'} by ${elapsed(Math.abs(stepMs))}`,
      )
  }
}
