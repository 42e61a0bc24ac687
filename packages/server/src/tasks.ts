import { deliver, deliveryTimeoutMs, sendTo } from './alerts/delivery.ts'
import type { Outbox } from './alerts/outbox.ts'
import { type Receiver, wants } from './alerts/receivers.ts'
import { send } from './alerts/send.ts'
import type { Probe, Setup } from './setup.ts'
import type { Task } from './task.ts'
import { checkOnce, reportOutdated, type Watching } from './watcher.ts'

/** Changes within this time are sent in one message. */
const deliveryIntervalMs = 2_000
/** Alertmanager forgets its alerts when it restarts, so it expects them again and again. */
const repeatIntervalMs = 60_000
/** For what a check does after its own timeout, such as recording the run. */
const graceMs = 30_000

/** All recurring work of a setup, except for the delivery of alerts. `watchedSince` is the start of the process, or the end of an outage of its database. */
export const watchTasks = (
  watching: Watching,
  { probes, settings }: Setup,
  watchedSince: () => number,
): readonly Task[] => {
  const shortestMs = Math.min(settings.intervalMs, ...probes.map(({ schedules }) => schedules[0].intervalMs))
  const tickMs = Math.min(shortestMs / 2, 10_000)
  return [
    ...probes.flatMap((probe) =>
      probe.schedules.map((schedule): Task => ({
        key: `check ${probe.key} ${schedule.profile}`,
        kind: 'check',
        intervalMs: schedule.intervalMs,
        timeoutMs: schedule.timeoutMs + graceMs,
        label: probe.label,
        run: (turn) => checkOnce(watching, probe, schedule, turn),
      })),
    ),
    service('outdated', tickMs, () => reportOutdated(watching, probes, watchedSince())),
    ...(settings.heartbeat === null
      ? []
      : [service('heartbeat', tickMs, heartbeat(watching, new URL(settings.heartbeat)))]),
  ]
}

/** One task for each receiver, so that one that fails does not delay the others. With `probes`, Alertmanager also gets their open incidents again. */
export const deliveryTasks = (
  watching: Watching,
  outbox: Outbox,
  probes: readonly Probe[] = [],
): readonly Task[] =>
  watching.receivers.map((receiver) => {
    let repeatedAt = -Infinity
    return service(`deliver ${receiver.id}`, deliveryIntervalMs, async () => {
      await deliver({ receiver, outbox, self: watching.self, log: watching.log })
      const isDue = receiver.format === 'alertmanager' && performance.now() - repeatedAt >= repeatIntervalMs
      if (!isDue || probes.length === 0 || (await outbox.waiting(receiver.id)).length > 0) return
      repeatedAt = performance.now()
      await repeatFiring(watching, receiver, probes)
    })
  })

const service = (key: string, intervalMs: number, run: () => Promise<void>): Task => ({
  key,
  kind: 'service',
  intervalMs,
  timeoutMs: deliveryTimeoutMs + graceMs,
  label: null,
  run,
})

const repeatFiring = async (
  watching: Watching,
  receiver: Receiver,
  probes: readonly Probe[],
): Promise<void> => {
  const states = await watching.states()
  const firing = probes
    .flatMap(({ key }) => states.get(key)?.incidents ?? [])
    .filter(({ last, peak }) => last.status === 'firing' && wants(receiver, last.cluster, peak))
    .map(({ last }) => ({ ...last, previousSeverity: null }))
  const refusal = firing.length === 0 ? null : await sendTo(receiver, firing, watching.self)
  if (refusal !== null)
    watching.log(`open alerts could not be sent to ${receiver.host} again: ${refusal.reason}`)
}

/** Calls the URL if each cluster has been checked since the last call. */
const heartbeat = ({ live, self, log }: Watching, url: URL): (() => Promise<void>) => {
  let roundStartedAt = Date.now()
  return async () => {
    const ends = live.all().map(({ report }) => (report === null ? 0 : Date.parse(report.run.endedAt)))
    // The clock may have been set back.
    roundStartedAt = Math.min(roundStartedAt, Date.now())
    if (ends.some((endedAt) => endedAt <= roundStartedAt)) return
    roundStartedAt = Date.now()
    const refusal = await send({ url })
    if (refusal !== null) self.count('heartbeat_failures')
    const problem = refusal && `The heartbeat could not be sent to ${url.host}: ${refusal.reason}`
    if (self.set('heartbeat', problem)) log(problem ?? `the heartbeat is sent to ${url.host} again`)
  }
}
