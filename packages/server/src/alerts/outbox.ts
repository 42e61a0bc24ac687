import type { Watch } from '@restate-preflight/history'
import type { Alert } from './alert.ts'

/** The alerts that receivers have not accepted yet. */
export interface Outbox {
  /** The oldest first. */
  waiting(receiver: string): Promise<readonly Waiting[]>
  /** Notes the result of an attempt: null if the alerts were accepted. Alerts of other outboxes are ignored. */
  settle(receiver: string, alerts: readonly Waiting[], failure: DeliveryFailure | null): Promise<void>
}

export interface Waiting {
  readonly alert: Alert
  /** Its position in the history; null if it is only in memory. */
  readonly position: number | null
  /** Number of failed attempts. */
  readonly attempts: number
  readonly failure: DeliveryFailure | null
}

interface DeliveryFailure {
  readonly error: string
  readonly retryAt: number
}

/** Chat services limit the size of a message. */
const maxAlertsPerMessage = 20

const maxInMemory = 1_000

interface MemoryOutbox extends Outbox {
  add(receiver: string, alert: Alert): void
  /** The latest alerts, also those that were delivered. Their links must work without the history. */
  latest(): readonly Alert[]
}

/** For alerts that cannot be stored, because the history is not available. */
export const memoryOutbox = (): MemoryOutbox => {
  const added = new Map<string, Alert>()
  const queues = new Map<string, readonly Waiting[]>()
  const queueOf = (receiver: string) => queues.get(receiver) ?? []
  return {
    latest: () => [...added.values()],
    add: (receiver, alert) => {
      added.set(alert.id, alert)
      const [oldest = ''] = added.keys()
      if (added.size > maxInMemory) added.delete(oldest)
      const waiting = { alert, position: null, attempts: 0, failure: null }
      queues.set(receiver, [...queueOf(receiver), waiting].slice(-maxInMemory))
    },
    waiting: async (receiver) => queueOf(receiver).slice(0, maxAlertsPerMessage),
    settle: async (receiver, alerts, failure) => {
      const settled = queueOf(receiver).flatMap((one) => {
        if (!alerts.includes(one)) return [one]
        return failure === null ? [] : [{ ...one, attempts: one.attempts + 1, failure }]
      })
      queues.set(receiver, settled)
    },
  }
}

/**
 * The outbox in the history. A full disk can be read but not written, so results that cannot be saved are kept in memory. Otherwise, the same
 * message would be sent in each turn.
 */
export const storedOutbox = (watch: Watch): Outbox => {
  const unsaved = new Map<string, Pick<Waiting, 'attempts' | 'failure'>>()
  const settle: Outbox['settle'] = async (receiver, alerts, failure) => {
    const positions = alerts.flatMap(({ position }) => position ?? [])
    if (positions.length === 0) return
    try {
      await (failure === null
        ? watch.delivered(receiver, positions)
        : watch.failed(receiver, positions, failure))
      for (const position of positions) unsaved.delete(`${receiver} ${position}`)
    } catch {
      for (const { position, attempts } of alerts)
        if (position !== null) unsaved.set(`${receiver} ${position}`, { attempts: attempts + 1, failure })
    }
  }
  return {
    settle,
    waiting: async (receiver) => {
      // The next run reports that the history is not available.
      const pending = await watch.pending(receiver, maxAlertsPerMessage).catch(() => [])
      const waiting = pending.map(({ body, position, attempts, failure }) => ({
        alert: body as Alert,
        position,
        ...(unsaved.get(`${receiver} ${position}`) ?? { attempts, failure }),
      }))
      const accepted = waiting.filter(({ attempts, failure }) => attempts > 0 && failure === null)
      await settle(receiver, accepted, null)
      return waiting.filter((one) => !accepted.includes(one))
    },
  }
}

/** Two outboxes as one. Each keeps its order, because the times of alerts can be wrong. */
export const joinedOutbox = (stored: Outbox, memory: Outbox): Outbox => ({
  waiting: async (receiver) =>
    merged(await stored.waiting(receiver), await memory.waiting(receiver)).slice(0, maxAlertsPerMessage),
  settle: async (receiver, alerts, failure) => {
    for (const outbox of [stored, memory]) await outbox.settle(receiver, alerts, failure)
  },
})

const merged = (one: readonly Waiting[], other: readonly Waiting[]): readonly Waiting[] => {
  const [[a], [b]] = [one, other]
  if (a === undefined || b === undefined) return [...one, ...other]
  const isFirst = !precedes(other, a) && (precedes(one, b) || a.alert.changedAt <= b.alert.changedAt)
  return isFirst ? [a, ...merged(one.slice(1), other)] : [b, ...merged(one, other.slice(1))]
}

/** Whether a queue has an earlier alert of the same incident. */
const precedes = (queue: readonly Waiting[], { alert }: Waiting): boolean =>
  queue.some((one) => one.alert.incident === alert.incident && one.alert.revision < alert.revision)
