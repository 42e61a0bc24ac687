import type { Outbox } from './alerts/outbox.ts'
import type { Receiver } from './alerts/receivers.ts'
import type { Patience } from './http/patience.ts'
import type { SelfReport } from './self-report.ts'

interface NoticeSources {
  readonly self: SelfReport
  readonly receivers: readonly Receiver[]
  /** All alerts that wait. Their failures are stored with them, so all processes show them. */
  readonly outbox: Outbox
  /** Those of them that can be read without the database. */
  readonly memory: Outbox
  readonly patience: Patience
}

/** The problems of `serve` itself. Waiting for a database that is down would make open pages take the server for gone. */
export const noticesOf = async (sources: NoticeSources): Promise<readonly string[]> => {
  const { self, receivers, outbox, memory, patience } = sources
  const failures = await patience(() => failuresIn(self.has('queue') ? memory : outbox, receivers), null)
  if (failures !== null) return [...self.problems(), ...failures]
  return [
    ...self.problems(),
    ...(self.has('queue') ? [] : ['The database does not answer, so the history is not shown.']),
    ...(await failuresIn(memory, receivers)),
  ]
}

const failuresIn = async (outbox: Outbox, receivers: readonly Receiver[]): Promise<readonly string[]> => {
  const problems = receivers.map(async ({ id, host }) => {
    const failure = (await outbox.waiting(id))[0]?.failure ?? null
    return failure === null ? [] : [`Alerts cannot be sent to ${host}: ${failure.error}`]
  })
  return (await Promise.all(problems)).flat()
}
